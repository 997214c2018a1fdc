#include "jmap/query/search_snippets.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "jmap/api/standard_methods.h"
#include "jmap/email/email_bytes.h"
#include "jmap/email/email_content.h"
#include "jmap/mime/header_forms.h"
#include "jmap/query/filter_tree.h"
#include "jmap/query/snippet_text.h"
#include "mail/html/html.h"
#include "mail/text/search_text.h"
#include "mail/text/text.h"
#include "mailboxes/read/email_messages.h"

namespace jmap {
namespace {

using base::Result;

// A match further on in a message gets no preview.
constexpr std::uint64_t kSnippetPartBytesMax = 256u << 10;
constexpr std::uint64_t kSnippetMessageBytesMax = 1u << 20;
constexpr std::size_t kMarkedSubjectBytesMax = 4096;

class TextOfPage final : public mail::HtmlVisitor {
 public:
  void OnStart(const mail::HtmlElement& /*element*/) override {}
  void OnEnd(std::string_view /*name*/) override {}
  void OnText(std::string_view piece, bool /*is_visible*/) override { text += piece; }

  std::string text;
};

std::string PlainTextOfPart(const mail::MimePart& part, std::string_view body) {
  mail::PartTextDecoder decoder(part);
  std::string text = decoder.Add(body);
  if (body.size() == part.body.size) text += decoder.Finish();
  if (!mail::IsHtml(part)) return text;
  TextOfPage page;
  mail::ReadHtml(text, &page);
  return std::move(page.text);
}

void CollectTextParts(const mail::MimePart& part, std::vector<const mail::MimePart*>* parts) {
  if (mail::HasSearchText(part)) parts->push_back(&part);
  for (const mail::MimePart& child : part.children) CollectTextParts(child, parts);
}

async::Task<Result<std::optional<std::string>>> FindMarkedPreview(mailboxes::MessageReader* reader,
                                                                  std::span<const SearchTerm> terms) {
  ASSIGN_OR_CO_RETURN(const mail::MimePart* const root, co_await reader->UnpackedStructureInTurn());
  std::vector<const mail::MimePart*> parts;
  CollectTextParts(*root, &parts);
  std::uint64_t bytes_left = kSnippetMessageBytesMax;
  for (const mail::MimePart* const part : parts) {
    const std::uint64_t size = std::min({std::uint64_t{part->body.size}, kSnippetPartBytesMax, bytes_left});
    if (size == 0) continue;
    bytes_left -= size;
    ASSIGN_OR_CO_RETURN(const std::string body, co_await reader->Bytes({.offset = part->body.offset, .size = size}));
    if (auto preview = MarkPreview(PlainTextOfPart(*part, body), terms)) co_return preview;
    if (reader->turn()->IsOver()) co_await reader->turn()->Pass();
  }
  co_return std::nullopt;
}

async::Task<Result<>> FillSnippet(const FilterTree* filter, TextRules rules, json::array* snippets,
                                  std::size_t position, mailboxes::MessageReader* reader) {
  std::optional<std::string> preview;
  if (!filter->body_terms.empty()) {
    ASSIGN_OR_CO_RETURN(preview, co_await FindMarkedPreview(reader, filter->body_terms));
  }
  ASSIGN_OR_CO_RETURN(const std::string_view header, co_await reader->Header());
  json::object& snippet = (*snippets)[position].as_object();
  if (preview.has_value()) snippet["preview"] = *preview;
  const json::value subject = HeaderValue(header, {.field = "Subject", .form = HeaderForm::kText}, rules);
  if (!subject.is_string() || subject.get_string().size() > kMarkedSubjectBytesMax) co_return Result<>();
  if (const auto marked = MarkSubject(subject.get_string(), filter->subject_terms)) snippet["subject"] = *marked;
  co_return Result<>();
}

}  // namespace

async::Task<Reply> GetSearchSnippets(QueryServices services, Call* call) {
  const json::value* const filter_value = call->arguments.Value("filter");
  call->arguments.Require("emailIds");
  const std::vector<std::string> ids = call->arguments.Ids("emailIds").value_or(std::vector<std::string>());
  CO_RETURN_IF_ERROR(call->arguments.Finish());
  CO_RETURN_IF_ERROR(CheckGetSize(*call, ids.size()));
  ASSIGN_OR_CO_RETURN(const Filter filter, ParseFilter(filter_value));
  ASSIGN_OR_CO_RETURN(const mailboxes::AccountView* const view, co_await call->View());
  const QueryScope scope{services, call->context, view};
  ASSIGN_OR_CO_RETURN(const FilterTree tree, ParseFilterTree(scope, filter));

  std::vector<mailboxes::Email> emails;
  json::array snippets;
  json::array not_found;
  std::set<std::string> seen;
  for (const std::string& given : ids) {
    const std::string id = call->context->ResolveId(given).value_or(given);
    if (!seen.insert(id).second) continue;
    const auto email = store::ParseEmailId(id).and_then([view](const store::EmailId& one) { return view->Find(one); });
    if (email.has_value()) {
      emails.push_back(*email);
      snippets.emplace_back(json::object{{"emailId", id}, {"subject", nullptr}, {"preview", nullptr}});
    } else {
      not_found.emplace_back(id);
    }
  }
  if (!tree.subject_terms.empty() || !tree.body_terms.empty()) {
    const store::MailPart part = tree.body_terms.empty() ? store::MailPart::kListFields : store::MailPart::kWhole;
    if (part == store::MailPart::kWhole)
      CO_RETURN_IF_ERROR(co_await call->context->Reserve(MemoryOfReadingEach(emails)));
    const auto fill = std::bind_front(FillSnippet, &tree, TextRulesOf(*call->context), &snippets);
    CO_RETURN_IF_ERROR(co_await ReadEach(view, emails, part, scope.turn(), fill));
  }
  json::object response;
  response["accountId"] = call->account->id;
  response["list"] = std::move(snippets);
  response["notFound"] = not_found.empty() ? json::value() : json::value(std::move(not_found));
  co_return response;
}

}  // namespace jmap
