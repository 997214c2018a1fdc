#include "admin/commands/undelete_commands.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <functional>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/commands/mailbox_json.h"
#include "admin/control/json_values.h"
#include "mail/ascii.h"
#include "mail/header.h"
#include "mail/text.h"
#include "retention/undeleter.h"
#include "store/names.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kUndeleteTextBytesMax = 1024;
constexpr std::uint32_t kDeletedPerPageMax = 1000;
constexpr std::uint64_t kUndeletedPerCall = 100'000;
constexpr std::uint64_t kSecondsSinceEpochMax = 1ull << 40;

// By store::DeletedKind.
constexpr std::array<std::string_view, 6> kDeletedKindNames{
    "expunged", "in_deleted_folder", "discarded", "expired", "staged", "folder"};

Result<base::WallTime> MomentIn(const Arguments& arguments, std::string_view name) {
  ASSIGN_OR_RETURN(const std::uint64_t seconds, NumberIn(arguments.members(), name, kSecondsSinceEpochMax));
  return base::WallTime(std::chrono::seconds(seconds));
}

// Nothing: the argument is absent.
Result<std::optional<std::string>> FolderNameIn(const Arguments& arguments, std::string_view name) {
  ASSIGN_OR_RETURN(const std::string text, arguments.OptionalText(name, kUndeleteTextBytesMax));
  if (text.empty()) return std::nullopt;
  ASSIGN_OR_RETURN(std::string canonical, store::CanonicalMailboxName(text, kUndeleteTextBytesMax));
  return canonical;
}

Result<store::DeletedQuery> DeletedQueryIn(const Arguments& arguments) {
  store::DeletedQuery query;
  ASSIGN_OR_RETURN(const auto folder, FolderNameIn(arguments, "folder"));
  query.mailbox_name = folder.value_or("");
  ASSIGN_OR_RETURN(query.since, MomentIn(arguments, "since"));
  ASSIGN_OR_RETURN(query.limit, arguments.Count("limit", kDeletedPerPageMax, kDeletedPerPageMax));
  ASSIGN_OR_RETURN(const std::string after, arguments.OptionalText("after", kUndeleteTextBytesMax));
  if (!after.empty() && std::from_chars(after.data(), after.data() + after.size(), query.below).ec != std::errc()) {
    return Error(Errc::kInvalid, R"("after" must be the "next" of the page before)");
  }
  return query;
}

Result<std::set<std::uint32_t>> DeletedIdsIn(const Arguments& arguments) {
  const json::value* const ids = arguments.members().if_contains("ids");
  const auto is_id = [](const json::value& id) {
    return id.is_int64() && id.get_int64() > 0 && id.get_int64() < UINT32_MAX;
  };
  if (ids == nullptr || !ids->is_array() || ids->get_array().size() > kDeletedPerPageMax ||
      !std::ranges::all_of(ids->get_array(), is_id)) {
    return Error(Errc::kInvalid,
                 fmt::format("give at most {} ids as `posthorn undelete list` shows them", kDeletedPerPageMax));
  }
  std::set<std::uint32_t> numbers;
  for (const json::value& id : ids->get_array()) numbers.insert(static_cast<std::uint32_t>(id.get_int64()));
  return numbers;
}

std::string DecodedField(std::string_view fields, std::string_view name) {
  return std::string(mail::Trim(mail::DecodeHeaderText(mail::FindHeader(fields, name).value_or(""))));
}

json::object DescribeDeleted(store::DeletedItem item, std::string_view fields) {
  json::object row{{"id", item.number},
                   {"what", kDeletedKindNames.at(static_cast<std::size_t>(item.kind))},
                   {"deleted", JsonTime(item.deleted_at)},
                   {"folder", JsonText(item.mailbox_name)}};
  if (!IsMessage(item.kind)) return row;
  std::erase_if(item.flags.keywords, store::IsSeenMark);
  row["uid"] = item.uid;
  row["date"] = JsonTime(item.internal_date);
  row["bytes"] = item.size_bytes;
  row["flags"] = admin::ToJson(item.flags);
  row["from"] = JsonText(DecodedField(fields, "From"));
  row["subject"] = JsonText(DecodedField(fields, "Subject"));
  return row;
}

Result<retention::Undeleter> UndeleterFor(gateway::Client* mail, const store::Account& account,
                                          const Arguments& arguments) {
  ASSIGN_OR_RETURN(const bool is_dry_run, arguments.Flag("dry_run"));
  return retention::Undeleter(mail, account.id, {.is_dry_run = is_dry_run, .mails_max = kUndeletedPerCall});
}

async::Task<Result<json::object>> CarryOut(retention::Undeleter* undeleter, retention::UndeletePlan plan,
                                           std::string address) {
  const Result<retention::UndeleteReport> report = co_await undeleter->Run(std::move(plan));
  if (!report && report.error().code() == Errc::kDenied) {
    co_return Error(Errc::kDenied,
                    fmt::format("the mail does not fit the quota of {0}; raise it with `posthorn user quota {0}` and "
                                "repeat the command, which goes on with what is left",
                                address));
  }
  CO_RETURN_IF_ERROR(report);
  json::array folders;
  for (const auto& [name, folder] : report->folders) {
    folders.push_back(json::object{{"folder", JsonText(name)},
                                   {"restored", folder.restored},
                                   {"moved_back", folder.moved_back},
                                   {"created", folder.is_made}});
  }
  json::object answer{{"address", JsonText(address)}, {"folders", std::move(folders)}, {"left", report->left}};
  co_return answer;
}

}  // namespace

void UndeleteCommands::AddTo(CommandTable* table) {
  table->Add("undelete.list",
             {.effect = Effect::kReads,
              .arguments = {"address", "folder", "since", "from", "subject", "text", "only_folders", "after", "limit"},
              .handler = std::bind_front(&UndeleteCommands::List, this)});
  table->Add("undelete.mail", {.effect = Effect::kChanges,
                               .arguments = {"address", "ids", "into", "dry_run"},
                               .handler = std::bind_front(&UndeleteCommands::RestoreMail, this)});
  table->Add("undelete.folder", {.effect = Effect::kChanges,
                                 .arguments = {"address", "folder", "since", "expunged", "into", "dry_run"},
                                 .handler = std::bind_front(&UndeleteCommands::RestoreFolder, this)});
  table->Add("undelete.account", {.effect = Effect::kChanges,
                                  .arguments = {"address", "at", "dry_run"},
                                  .handler = std::bind_front(&UndeleteCommands::RestoreAccount, this)});
}

// A page has the matches among `limit` items, so it may be empty although more follow.
UndeleteCommands::Answer UndeleteCommands::List(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(store::DeletedQuery query, DeletedQueryIn(arguments));
  ASSIGN_OR_CO_RETURN(const std::string from, arguments.OptionalText("from", kUndeleteTextBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string subject, arguments.OptionalText("subject", kUndeleteTextBytesMax));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await users_->FindNamedAccount(arguments));
  ASSIGN_OR_CO_RETURN(store::DeletedPage page, co_await mail_->ListDeleted(account.id, std::move(query)));
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.OptionalText("text", kUndeleteTextBytesMax));
  ASSIGN_OR_CO_RETURN(const bool is_only_folders, arguments.Flag("only_folders"));
  if (is_only_folders)
    std::erase_if(page.items, [](const store::DeletedItem& item) { return item.kind != store::DeletedKind::kMailbox; });
  std::vector<std::uint32_t> numbers;
  for (const store::DeletedItem& item : page.items) numbers.push_back(item.number);
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> fields,
                      co_await mail_->ReadDeletedFields(account.id, std::move(numbers)));
  const mail::TextSearch sought_from(from);
  const mail::TextSearch sought_subject(subject);
  const mail::TextSearch sought_text(text);
  json::array rows;
  for (std::size_t i = 0; i < page.items.size(); ++i) {
    const auto has = [&](const mail::TextSearch& sought, std::string_view name) {
      return sought.size_bytes() == 0 || sought.Matches(DecodedField(fields.at(i), name));
    };
    const bool matches = has(sought_from, "From") && has(sought_subject, "Subject") &&
                         (has(sought_text, "From") || has(sought_text, "Subject"));
    if (matches) rows.push_back(DescribeDeleted(std::move(page.items[i]), fields.at(i)));
  }
  json::object answer{{"items", std::move(rows)}, {"mails", page.total.mails}, {"bytes", page.total.bytes}};
  if (page.next != 0) answer["next"] = std::to_string(page.next);
  co_return answer;
}

UndeleteCommands::Answer UndeleteCommands::RestoreMail(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::set<std::uint32_t> numbers, DeletedIdsIn(arguments));
  ASSIGN_OR_CO_RETURN(const auto into, FolderNameIn(arguments, "into"));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await users_->FindNamedAccount(arguments));
  ASSIGN_OR_CO_RETURN(retention::Undeleter undeleter, UndeleterFor(mail_, account, arguments));
  retention::DeletedItems items;
  for (const std::uint32_t number : numbers) {
    ASSIGN_OR_CO_RETURN(store::DeletedPage page,
                        co_await mail_->ListDeleted(account.id, {.below = number + 1, .limit = 1}));
    if (page.items.empty() || page.items.front().number != number || !IsMessage(page.items.front().kind)) {
      co_return Error(Errc::kNotFound,
                      fmt::format("{0} has no deleted message {1}; `posthorn undelete list {0}` shows those it has",
                                  account.address, number));
    }
    items.push_back(std::move(page.items.front()));
  }
  co_return co_await CarryOut(&undeleter, retention::PlanMessages(items, into), account.address);
}

UndeleteCommands::Answer UndeleteCommands::RestoreFolder(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(store::DeletedQuery query, DeletedQueryIn(arguments));
  if (query.mailbox_name.empty()) co_return Error(Errc::kInvalid, "the folder's name is missing");
  retention::FolderChoice choice{.name = query.mailbox_name};
  ASSIGN_OR_CO_RETURN(choice.with_expunged, arguments.Flag("expunged"));
  ASSIGN_OR_CO_RETURN(choice.into, FolderNameIn(arguments, "into"));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await users_->FindNamedAccount(arguments));
  ASSIGN_OR_CO_RETURN(retention::Undeleter undeleter, UndeleterFor(mail_, account, arguments));
  ASSIGN_OR_CO_RETURN(retention::DeletedItems items, co_await undeleter.List(std::move(query)));
  const std::size_t item_count = items.size();
  const auto make_plan = [&] { return retention::PlanFolder(std::exchange(items, {}), choice); };
  ASSIGN_OR_CO_RETURN(retention::UndeletePlan plan, co_await worker_->Run(make_plan));
  if (plan.restores.empty() && item_count > 0) {
    co_return Error(Errc::kNotFound,
                    fmt::format("the folder {} was not deleted; --expunged brings back the {} messages that were "
                                "expunged from it",
                                choice.name, item_count));
  }
  if (plan.restores.empty()) {
    co_return Error(Errc::kNotFound,
                    fmt::format("nothing of a folder {} is kept; `posthorn undelete list {}` shows what is. Many mail "
                                "clients move a folder below Trash before they delete it",
                                choice.name, account.address));
  }
  co_return co_await CarryOut(&undeleter, std::move(plan), account.address);
}

UndeleteCommands::Answer UndeleteCommands::RestoreAccount(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const base::WallTime time, MomentIn(arguments, "at"));
  if (time == base::WallTime()) co_return Error(Errc::kInvalid, "the time to go back to is missing");
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await users_->FindNamedAccount(arguments));
  ASSIGN_OR_CO_RETURN(retention::Undeleter undeleter, UndeleterFor(mail_, account, arguments));
  ASSIGN_OR_CO_RETURN(retention::DeletedItems items, co_await undeleter.List({.since = time, .with_moves = true}));
  const auto make_plan = [&] { return retention::PlanPointInTime(std::exchange(items, {}), time); };
  ASSIGN_OR_CO_RETURN(retention::UndeletePlan plan, co_await worker_->Run(make_plan));
  ASSIGN_OR_CO_RETURN(json::object answer, co_await CarryOut(&undeleter, std::move(plan), account.address));
  answer["keep_days"] = *keep_days_;
  co_return answer;
}

}  // namespace admin
