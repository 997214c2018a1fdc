// Training the filter: by an operator, and by an import on the mail that it has stored.
#include <cstdint>
#include <string>
#include <vector>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/commands.h"
#include "admin/commands/filter_model_commands.h"
#include "admin/commands/mailbox_json.h"
#include "admin/control/json_values.h"
#include "admin/operations/queue.h"
#include "filter/training/kept_excerpt.h"
#include "filter/training/learn_sample.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kLearnedMailsMax = 256;  // Of one request.
constexpr std::string_view kSpam = "spam";
constexpr std::string_view kGood = "good";

Result<std::vector<std::size_t>> SizesIn(const op::FilterLearn& request) {
  const json::array* const list = request.sizes.if_array();
  if (list == nullptr || list->size() > kLearnedMailsMax) {
    return Error(Errc::kInvalid, fmt::format("\"sizes\" must be a list of at most {} sizes", kLearnedMailsMax));
  }
  std::vector<std::size_t> sizes;
  std::uint64_t sum = 0;
  for (const json::value& value : *list) {
    const std::int64_t* const size = value.if_int64();
    if (size == nullptr || *size < 1 || *size > static_cast<std::int64_t>(filter::kKeptExcerptBytesMax)) {
      return Error(Errc::kInvalid, fmt::format("each of \"sizes\" must be from 1 to {}", filter::kKeptExcerptBytesMax));
    }
    sizes.push_back(static_cast<std::size_t>(*size));
    sum += sizes.back();
  }
  if (request.body_bytes != sum) return Error(Errc::kInvalid, "the sizes of the mails are not those of the body");
  return sizes;
}

struct ImportedLabel {
  store::MailboxId mailbox;
  std::uint32_t uid = 0;
  bool is_spam = false;
};

Result<std::vector<ImportedLabel>> ImportedLabelsIn(const json::array* list) {
  const Error malformed(Errc::kInvalid,
                        fmt::format("\"mails\" must be a list of at most {} objects", kLearnedMailsMax));
  if (list == nullptr || list->size() > kLearnedMailsMax) return Error(malformed);
  std::vector<ImportedLabel> labels;
  for (const json::value& value : *list) {
    if (!value.is_object()) return Error(malformed);
    const Arguments members(value.get_object());
    ImportedLabel& label = labels.emplace_back();
    ASSIGN_OR_RETURN(label.mailbox, MailboxIdOf(StringIn(value.get_object(), "id")));
    ASSIGN_OR_RETURN(label.uid, members.Count("uid", 0, UINT32_MAX));
    ASSIGN_OR_RETURN(label.is_spam, members.Flag("spam"));
  }
  return labels;
}

async::Task<Result<json::object>> LearnMails(const NodeParts* parts, op::FilterLearn request) {
  if (request.label != kSpam && request.label != kGood)
    co_return Error(Errc::kInvalid, "\"label\" must be spam or good");
  ASSIGN_OR_CO_RETURN(const std::vector<std::size_t> sizes, SizesIn(request));
  const bool is_spam = request.label == kSpam;
  std::uint64_t learned = 0;
  std::uint64_t surprising = 0;
  for (const std::size_t size : sizes) {
    ASSIGN_OR_CO_RETURN(std::string mail, co_await ReadFromBody(request.given().body(), size));
    const filter::learn::Lesson lesson =
        co_await parts->teacher->Learn(std::move(mail), is_spam ? filter::Label::kSpam : filter::Label::kGood);
    if (!lesson.is_new) continue;
    learned += 1;
    surprising += (lesson.score_before > 0) != is_spam ? 1 : 0;
  }
  // What the command says to be learned survives whatever comes.
  if (request.last) CO_RETURN_IF_ERROR(co_await parts->teacher->ProveAndSave());
  json::object result{{"learned", learned},
                      {"known", sizes.size() - learned},
                      {"surprising", surprising},
                      {"spam", parts->teacher->classifier().spam_count()},
                      {"good", parts->teacher->classifier().good_count()}};
  if (request.last) result["model"] = FilterModelJson(*parts->teacher);
  co_return result;
}

async::Task<Result<json::object>> LearnImported(const NodeParts* parts, op::FilterLearnImported request) {
  using Source = filter::ImplicitLesson::Source;
  ASSIGN_OR_CO_RETURN(const std::vector<ImportedLabel> labels, ImportedLabelsIn(request.mails.if_array()));
  std::uint64_t spam = 0;
  std::uint64_t good = 0;
  for (const ImportedLabel& label : labels) {
    const auto bytes = co_await filter::ReadExcerptOfKept(
        std::bind_front(&gateway::Client::ReadMessage, parts->mail, label.mailbox, label.uid));
    if (!bytes && bytes.error().code() == Errc::kNotFound) continue;  // Its user has moved or deleted it meanwhile.
    if (!bytes) co_return Error(bytes.error());
    // Many sites only tag spam, and leave it in the INBOX.
    if (!label.is_spam && filter::IsTaggedAsSpam(*bytes)) continue;
    filter::KeptMail mail = filter::ReadKeptMail(*bytes);
    filter::ImplicitLesson lesson{.source = label.is_spam ? Source::kImportedSpam : Source::kImportedGood,
                                  .text = std::string(mail.excerpt),
                                  .facts = std::move(mail.facts),
                                  .account = request.address.text()};
    if (co_await parts->teacher->LearnImplicit(std::move(lesson))) (label.is_spam ? spam : good) += 1;
  }
  if (request.last) CO_RETURN_IF_ERROR(co_await parts->teacher->ProveAndSave());
  co_return json::object{{"learned_spam", spam},
                         {"learned_good", good},
                         {"spam", parts->teacher->classifier().spam_count()},
                         {"good", parts->teacher->classifier().good_count()}};
}

}  // namespace

void AddLearnCommands(const NodeParts* parts, CommandTable* table) {
  table->Add<op::FilterLearn>(LearnMails, parts);
  table->Add<op::FilterLearnImported>(LearnImported, parts);
  AddFilterModelCommands(parts, table);
}

}  // namespace admin
