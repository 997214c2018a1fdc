#include "admin/commands/learn_command.h"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/commands/mailbox_json.h"
#include "filter/training/learn_sample.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kMailsMax = 256;  // Of one request.
constexpr std::string_view kSpam = "spam";
constexpr std::string_view kGood = "good";

Result<std::vector<std::size_t>> SizesIn(const Arguments& arguments) {
  const json::value* const list = arguments.members().if_contains("sizes");
  if (list == nullptr || !list->is_array() || list->get_array().size() > kMailsMax) {
    return Error(Errc::kInvalid, fmt::format("\"sizes\" must be a list of at most {} sizes", kMailsMax));
  }
  std::vector<std::size_t> sizes;
  std::uint64_t sum = 0;
  for (const json::value& value : list->get_array()) {
    const std::int64_t* const size = value.if_int64();
    if (size == nullptr || *size < 1 || *size > static_cast<std::int64_t>(filter::kKeptBytesRead)) {
      return Error(Errc::kInvalid,
                   fmt::format("each of \"sizes\" must be from 1 to {}: the filter reads no more of a mail than that",
                               filter::kKeptBytesRead));
    }
    sizes.push_back(static_cast<std::size_t>(*size));
    sum += sizes.back();
  }
  ASSIGN_OR_RETURN(const std::uint64_t announced,
                   NumberIn(arguments.members(), kBodyBytesArgument, kRequestBodyBytesMax));
  if (announced != sum) return Error(Errc::kInvalid, "the sizes of the mails are not those of the body");
  return sizes;
}

struct ImportedLabel {
  store::MailboxId mailbox;
  std::uint32_t uid = 0;
  bool is_spam = false;
};

Result<std::vector<ImportedLabel>> ImportedLabelsIn(const Arguments& arguments) {
  const Error malformed(Errc::kInvalid, fmt::format("\"mails\" must be a list of at most {} objects", kMailsMax));
  const json::value* const list = arguments.members().if_contains("mails");
  if (list == nullptr || !list->is_array() || list->get_array().size() > kMailsMax) return Error(malformed);
  std::vector<ImportedLabel> labels;
  for (const json::value& value : list->get_array()) {
    if (!value.is_object()) return Error(malformed);
    const Arguments members(value.get_object());
    ImportedLabel& label = labels.emplace_back();
    ASSIGN_OR_RETURN(label.mailbox, MailboxIdOf(members));
    ASSIGN_OR_RETURN(label.uid, members.Count("uid", 0, UINT32_MAX));
    ASSIGN_OR_RETURN(label.is_spam, members.Flag("spam"));
  }
  return labels;
}

std::string LabelArgument(const Arguments& arguments) {
  return arguments.OptionalText("label", kSpam.size()).value_or("");
}

}  // namespace

void LearnCommand::AddTo(CommandTable* table) {
  table->Add("filter.learn", {.effect = Effect::kChanges,
                              .arguments = {"label", "sizes", "last", kBodyBytesArgument},
                              .handler = {},
                              .body_handler = std::bind_front(&LearnCommand::Learn, this),
                              .target = LabelArgument});
  table->Add("filter.learn_imported", {.effect = Effect::kChanges,
                                       .arguments = {"address", "mails", "last"},
                                       .handler = std::bind_front(&LearnCommand::LearnImported, this)});
}

async::Task<Result<json::object>> LearnCommand::Learn(Arguments arguments, RequestBody* body) {
  ASSIGN_OR_CO_RETURN(const std::string label, arguments.Text("label", kSpam.size()));
  if (label != kSpam && label != kGood) co_return Error(Errc::kInvalid, "\"label\" must be spam or good");
  ASSIGN_OR_CO_RETURN(const bool is_last, arguments.Flag("last"));
  ASSIGN_OR_CO_RETURN(const std::vector<std::size_t> sizes, SizesIn(arguments));
  const bool is_spam = label == kSpam;
  std::uint64_t learned = 0;
  std::uint64_t surprising = 0;
  for (const std::size_t size : sizes) {
    ASSIGN_OR_CO_RETURN(std::string mail, co_await ReadFromBody(body, size));
    const filter::learn::Lesson lesson =
        co_await teacher_->Learn(std::move(mail), is_spam ? filter::Label::kSpam : filter::Label::kGood);
    if (!lesson.is_new) continue;
    learned += 1;
    surprising += (lesson.before.score > 0) != is_spam ? 1 : 0;
  }
  // What the command says to be learned survives whatever comes.
  if (is_last) CO_RETURN_IF_ERROR(co_await teacher_->Save());
  co_return json::object{{"learned", learned},
                         {"known", sizes.size() - learned},
                         {"surprising", surprising},
                         {"spam", teacher_->classifier().spam_count()},
                         {"good", teacher_->classifier().good_count()}};
}

async::Task<Result<json::object>> LearnCommand::LearnImported(Arguments arguments) {
  using Source = filter::ImplicitLesson::Source;
  constexpr std::size_t kAccountBytesMax = 1024;
  ASSIGN_OR_CO_RETURN(const std::string account, arguments.SoughtAddress("address", kAccountBytesMax));
  ASSIGN_OR_CO_RETURN(const bool is_last, arguments.Flag("last"));
  ASSIGN_OR_CO_RETURN(const std::vector<ImportedLabel> labels, ImportedLabelsIn(arguments));
  std::uint64_t spam = 0;
  std::uint64_t good = 0;
  for (const ImportedLabel& label : labels) {
    const auto bytes = co_await mail_->ReadMessage(label.mailbox, label.uid, 0, filter::kKeptBytesRead);
    if (!bytes && bytes.error().code() == Errc::kNotFound) continue;  // Its user has moved or deleted it meanwhile.
    if (!bytes) co_return Error(bytes.error());
    // Many sites only tag spam, and leave it in the INBOX.
    if (!label.is_spam && filter::IsTaggedAsSpam(*bytes)) continue;
    filter::KeptMail mail = filter::ReadKeptMail(*bytes);
    filter::ImplicitLesson lesson{.source = label.is_spam ? Source::kImportedSpam : Source::kImportedGood,
                                  .text = std::string(mail.text),
                                  .facts = std::move(mail.facts),
                                  .account = account};
    if (co_await teacher_->LearnImplicit(std::move(lesson))) (label.is_spam ? spam : good) += 1;
  }
  if (is_last) CO_RETURN_IF_ERROR(co_await teacher_->Save());
  co_return json::object{{"learned_spam", spam},
                         {"learned_good", good},
                         {"spam", teacher_->classifier().spam_count()},
                         {"good", teacher_->classifier().good_count()}};
}

}  // namespace admin
