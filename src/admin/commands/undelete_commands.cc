// One call brings back a limited number of messages and says how many are left. docs/guide/undelete.md
#include "admin/commands/undelete_commands.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "accounts/archive/shards.h"
#include "accounts/legal_hold.h"
#include "admin/commands/mailbox_json.h"
#include "admin/compliance/deleted_reader.h"
#include "admin/control/json_values.h"
#include "admin/operations/mail.h"
#include "base/checked_clock.h"
#include "campaign/withdrawn_copies.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/text/text.h"
#include "retention/undeleter.h"
#include "store/deleted/replaced_drafts.h"
#include "store/hidden_folders.h"
#include "store/names.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::uint32_t kDeletedPerPageMax = 1000;
constexpr std::uint64_t kUndeletedPerCall = 100'000;

// By store::DeletedKind.
constexpr std::array<std::string_view, 6> kDeletedKindNames{
    "expunged", "in_deleted_folder", "discarded", "expired", "staged", "folder"};

// Nothing for an empty text.
Result<std::optional<std::string>> FolderNameOf(const std::string& text) {
  if (text.empty()) return std::nullopt;
  ASSIGN_OR_RETURN(std::string canonical, store::CanonicalMailboxName(text, kArgumentBytesMax));
  return canonical;
}

Result<store::DeletedQuery> DeletedSince(const std::string& folder, std::uint64_t seconds) {
  store::DeletedQuery query;
  ASSIGN_OR_RETURN(const auto name, FolderNameOf(folder));
  query.mailbox_name = name.value_or("");
  query.since = base::WallTime(std::chrono::seconds(seconds));
  query.limit = kDeletedPerPageMax;
  return query;
}

// What undelete shows of an account's deleted mail.
struct Undeletable {
  base::WallTime since{};
  store::Usage total{};  // Only if it was asked for.
  std::set<std::uint32_t> withdrawn{};

  bool Hides(const store::DeletedItem& item) const {
    return withdrawn.contains(item.number) || store::IsHiddenFolder(item.mailbox_name);
  }
  void RemoveHidden(auto* items) const {
    std::erase_if(*items, [this](const store::DeletedItem& item) { return Hides(item); });
  }
};

// What only a legal hold has kept is hidden, or undelete would tell a user of the hold. As in the expiry, an item's
// age follows base::AgeOf(). The store's own total is of no use, because it counts the copies that a lifted hold has
// left.
async::Task<Result<Undeletable>> FindUndeletable(const NodeParts* parts, store::Account account,
                                                 bool needs_total = false) {
  Undeletable shown;
  ASSIGN_OR_CO_RETURN(shown.withdrawn, co_await campaign::ListWithdrawnDeleted(parts->mail, account.id));
  const bool is_held = accounts::IsHeld(parts->mail->site_table(), account);
  if (!is_held && !needs_total) co_return shown;
  const std::chrono::days keep(*parts->undelete_keep_days);
  base::WallTime since = base::WallTime::max();
  for (store::DeletedQuery query{.with_moves = true}; query.below != 0 && (!is_held || keep.count() > 0);) {
    ASSIGN_OR_CO_RETURN(const store::DeletedPage page, co_await parts->mail->ListDeleted(account.id, query));
    query.below = page.next;
    for (const store::DeletedItem& item : page.items) {
      if (is_held && base::AgeOf(*parts->clock, item.deleted_at) >= keep) {
        query.below = 0;  // Later pages have older items.
        continue;
      }
      since = std::min(since, item.deleted_at);
      if (!shown.Hides(item)) shown.total += {item.size_bytes, IsMessage(item.kind) ? 1u : 0u};
    }
  }
  if (is_held) shown.since = since;
  co_return shown;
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

Result<json::object> DescribeUndelete(const Result<retention::UndeleteReport>& report, const std::string& address) {
  if (!report && report.error().code() == Errc::kOverQuota) {
    return Error(Errc::kOverQuota,
                 fmt::format("the mail does not fit the quota of {0}; raise it with `posthorn user quota {0}` and "
                             "repeat the command, which goes on with what is left",
                             address));
  }
  RETURN_IF_ERROR(report);
  json::array folders;
  for (const auto& [name, folder] : report->folders) {
    folders.push_back(json::object{{"folder", JsonText(name)},
                                   {"restored", folder.restored},
                                   {"moved_back", folder.moved_back},
                                   {"created", folder.is_made}});
  }
  json::object answer{{"address", JsonText(address)}, {"folders", std::move(folders)}, {"left", report->left}};
  return answer;
}

// Autosaved versions of drafts do not count for the limit, so that they cannot fill a page.
async::Task<Result<store::DeletedPage>> ListWithoutReplacedDrafts(gateway::Client* mail, store::AccountId account,
                                                                  store::DeletedQuery query) {
  const std::uint32_t limit = std::exchange(query.limit, kDeletedPerPageMax);
  ASSIGN_OR_CO_RETURN(store::DeletedPage page, co_await mail->ListDeleted(account, std::move(query)));
  store::ReplacedDrafts drafts;
  for (store::DeletedItem& item : std::exchange(page.items, {})) {
    if (drafts.IsReplaced(item)) continue;
    if (page.items.size() == limit) {
      page.next = item.number + 1;
      break;
    }
    page.items.push_back(std::move(item));
  }
  co_return page;
}

// Some clients expunge the old versions of a draft together, long after they saved them. `seen` gathers Message-IDs.
bool IsOlderVersion(const store::DeletedItem& item, std::string_view fields, std::set<std::string>* seen) {
  std::string id = store::IsDeletedDraft(item) ? DecodedField(fields, "Message-ID") : std::string();
  return !id.empty() && !seen->insert(std::move(id)).second;
}

// A page has the matches among `limit` items, so it may be empty although more follow.
Answer ListDeleted(const NodeParts* parts, op::UndeleteList request) {
  ASSIGN_OR_CO_RETURN(store::DeletedQuery query, DeletedSince(request.folder, request.since));
  query.limit = request.limit;
  const std::string& after = request.after;
  if (!after.empty() && std::from_chars(after.data(), after.data() + after.size(), query.below).ec != std::errc()) {
    co_return Error(Errc::kInvalid, R"("after" must be the "next" of the page before)");
  }
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const Undeletable shown, co_await FindUndeletable(parts, account, /*needs_total=*/true));
  query.since = std::max(query.since, shown.since);
  // Who names a folder, or searches, gets every version of a draft.
  const bool lists_all = !(request.folder + request.from + request.subject + request.text).empty();
  ASSIGN_OR_CO_RETURN(store::DeletedPage page,
                      co_await (lists_all ? parts->mail->ListDeleted(account.id, query)
                                          : ListWithoutReplacedDrafts(parts->mail, account.id, query)));
  shown.RemoveHidden(&page.items);
  if (request.only_folders)
    std::erase_if(page.items, [](const store::DeletedItem& item) { return item.kind != store::DeletedKind::kMailbox; });
  std::vector<std::uint32_t> numbers;
  for (const store::DeletedItem& item : page.items) numbers.push_back(item.number);
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> fields,
                      co_await parts->mail->ReadDeletedFields(account.id, std::move(numbers)));
  const mail::TextSearch sought_from(request.from);
  const mail::TextSearch sought_subject(request.subject);
  const mail::TextSearch sought_text(request.text);
  json::array rows;
  std::set<std::string> draft_ids;
  for (std::size_t i = 0; i < page.items.size(); ++i) {
    if (!lists_all && IsOlderVersion(page.items[i], fields.at(i), &draft_ids)) continue;
    const auto has = [&](const mail::TextSearch& sought, std::string_view name) {
      return sought.size_bytes() == 0 || sought.Matches(DecodedField(fields.at(i), name));
    };
    const bool matches = has(sought_from, "From") && has(sought_subject, "Subject") &&
                         (has(sought_text, "From") || has(sought_text, "Subject"));
    if (matches) rows.push_back(DescribeDeleted(std::move(page.items[i]), fields.at(i)));
  }
  json::object answer{{"items", std::move(rows)}, {"mails", shown.total.mails}, {"bytes", shown.total.bytes}};
  if (page.next != 0) answer["next"] = std::to_string(page.next);
  co_return answer;
}

async::Task<Result<std::string>> ReadDeletedPiece(const NodeParts* parts, store::AccountId account,
                                                  std::uint32_t number, std::uint64_t offset) {
  const DeletedReader reader{parts->mail, parts->store->deleted(), parts->every_node()};
  co_return co_await reader.Read(account, number, offset);
}

retention::Undeleter UndeleterOf(const NodeParts* parts, store::AccountId account,
                                 retention::Undeleter::Options options) {
  return {parts->mail, account, options, std::bind_front(ReadDeletedPiece, parts, account)};
}

Answer RestoreMail(const NodeParts* parts, op::UndeleteMail request) {
  ASSIGN_OR_CO_RETURN(const std::set<std::uint32_t> numbers, DeletedIdsIn(request.ids, "undelete list"));
  ASSIGN_OR_CO_RETURN(const auto into, FolderNameOf(request.into));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  retention::Undeleter undeleter =
      UndeleterOf(parts, account.id, {.is_dry_run = request.dry_run, .mails_max = kUndeletedPerCall});
  retention::DeletedItems items;
  ASSIGN_OR_CO_RETURN(const Undeletable shown, co_await FindUndeletable(parts, account));
  for (const std::uint32_t number : numbers) {
    ASSIGN_OR_CO_RETURN(
        store::DeletedPage page,
        co_await parts->mail->ListDeleted(account.id, {.below = number + 1, .since = shown.since, .limit = 1}));
    shown.RemoveHidden(&page.items);
    if (page.items.empty() || page.items.front().number != number || !IsMessage(page.items.front().kind)) {
      co_return Error(Errc::kNotFound,
                      fmt::format("{0} has no deleted message {1}; `posthorn undelete list {0}` shows those it has",
                                  account.address, number));
    }
    items.push_back(std::move(page.items.front()));
  }
  co_return DescribeUndelete(co_await undeleter.Run(retention::PlanMessages(items, into), parts->clock->WallNow()),
                             account.address);
}

Answer RestoreFolder(const NodeParts* parts, op::UndeleteFolder request) {
  ASSIGN_OR_CO_RETURN(store::DeletedQuery query, DeletedSince(request.folder, request.since));
  if (query.mailbox_name.empty()) co_return Error(Errc::kInvalid, "the folder's name is missing");
  retention::FolderChoice choice{.name = query.mailbox_name};
  choice.with_expunged = request.expunged;
  ASSIGN_OR_CO_RETURN(choice.into, FolderNameOf(request.into));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  retention::Undeleter undeleter =
      UndeleterOf(parts, account.id, {.is_dry_run = request.dry_run, .mails_max = kUndeletedPerCall});
  ASSIGN_OR_CO_RETURN(const Undeletable shown, co_await FindUndeletable(parts, account));
  query.since = std::max(query.since, shown.since);
  ASSIGN_OR_CO_RETURN(retention::DeletedItems items, co_await undeleter.List(std::move(query)));
  shown.RemoveHidden(&items);
  const std::size_t item_count = items.size();
  const auto make_plan = [&] { return retention::PlanFolder(std::exchange(items, {}), choice); };
  ASSIGN_OR_CO_RETURN(retention::UndeletePlan plan, co_await parts->site->worker->Run(make_plan));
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
  co_return DescribeUndelete(co_await undeleter.Run(std::move(plan), parts->clock->WallNow()), account.address);
}

async::Task<Result<retention::UndeleteReport>> GoBackTo(const NodeParts* parts, store::Account account,
                                                        base::WallTime time, retention::Undeleter::Options options) {
  retention::Undeleter undeleter = UndeleterOf(parts, account.id, options);
  ASSIGN_OR_CO_RETURN(const Undeletable shown, co_await FindUndeletable(parts, account));
  const base::WallTime since = std::max(time, shown.since);
  ASSIGN_OR_CO_RETURN(retention::DeletedItems items, co_await undeleter.List({.since = since, .with_moves = true}));
  shown.RemoveHidden(&items);
  const auto make_plan = [&] { return retention::PlanPointInTime(std::exchange(items, {}), time); };
  ASSIGN_OR_CO_RETURN(retention::UndeletePlan plan, co_await parts->site->worker->Run(make_plan));
  co_return co_await undeleter.Run(std::move(plan), parts->clock->WallNow());
}

Answer RestoreAccount(const NodeParts* parts, op::UndeleteAccount request) {
  const base::WallTime time{std::chrono::seconds(request.at)};
  if (time == base::WallTime()) co_return Error(Errc::kInvalid, "the time to go back to is missing");
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const auto shards, co_await accounts::ListShards(parts->mail, account.id));
  retention::Undeleter::Options options{.is_dry_run = request.dry_run, .mails_max = kUndeletedPerCall};
  Result<retention::UndeleteReport> report = co_await GoBackTo(parts, account, time, options);
  for (std::size_t i = 0; report && i < shards.size(); ++i) {
    options.mails_max = kUndeletedPerCall / shards.size();
    ASSIGN_OR_CO_RETURN(const retention::UndeleteReport more, co_await GoBackTo(parts, shards[i], time, options));
    for (const auto& [name, folder] : more.folders) report->folders[name].restored += folder.restored;
    report->left += more.left;
  }
  ASSIGN_OR_CO_RETURN(json::object answer, DescribeUndelete(report, account.address));
  answer["keep_days"] = *parts->undelete_keep_days;
  co_return answer;
}

}  // namespace

async::Task<Result<std::vector<store::DeletedItem>>> ListDeletedOfCollections(const NodeParts* parts,
                                                                              store::Account account,
                                                                              std::uint64_t since_seconds) {
  ASSIGN_OR_CO_RETURN(store::DeletedQuery query, DeletedSince({}, since_seconds));
  ASSIGN_OR_CO_RETURN(const Undeletable shown, co_await FindUndeletable(parts, account));
  query.since = std::max(query.since, shown.since);
  retention::Undeleter undeleter = UndeleterOf(parts, account.id, {});
  ASSIGN_OR_CO_RETURN(retention::DeletedItems items, co_await undeleter.List(std::move(query)));
  std::erase_if(items, [](const store::DeletedItem& item) {
    return item.kind == store::DeletedKind::kExpired || !store::IsCollectionFolder(item.mailbox_name);
  });
  co_return std::vector(items.rbegin(), items.rend());
}

Result<std::set<std::uint32_t>> DeletedIdsIn(const json::value& ids, std::string_view lister) {
  const auto is_id = [](const json::value& id) {
    return id.is_int64() && id.get_int64() > 0 && id.get_int64() < UINT32_MAX;
  };
  if (!ids.is_array() || ids.get_array().size() > kDeletedPerPageMax || !std::ranges::all_of(ids.get_array(), is_id)) {
    return Error(Errc::kInvalid,
                 fmt::format("give at most {} ids as `posthorn {}` shows them", kDeletedPerPageMax, lister));
  }
  std::set<std::uint32_t> numbers;
  for (const json::value& id : ids.get_array()) numbers.insert(static_cast<std::uint32_t>(id.get_int64()));
  return numbers;
}

void AddUndeleteCommands(const NodeParts* parts, CommandTable* table) {
  table->Add<op::UndeleteList>(ListDeleted, parts);
  table->Add<op::UndeleteMail>(RestoreMail, parts);
  table->Add<op::UndeleteFolder>(RestoreFolder, parts);
  table->Add<op::UndeleteAccount>(RestoreAccount, parts);
}

}  // namespace admin
