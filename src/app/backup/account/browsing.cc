#include "app/backup/account/browsing.h"

#include <algorithm>
#include <deque>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "accounts/site.h"
#include "admin/control/json_values.h"
#include "app/backup/account/current_account.h"
#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "app/program_clock.h"
#include "base/text.h"
#include "console/mail_preview.h"
#include "mail/address/archive_shard.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "store/names.h"

namespace app {

namespace json = boost::json;
using admin::JsonText;
using base::Errc;
using base::Error;
using base::Result;

namespace {

// A removed account and its successor can have the same address.
std::string CursorOfAccount(const backup::RunAccount& account) {
  return account.address + " " + accounts::KeyOf(account.id);
}

Result<json::object> DescribeRunAccount(backup::RunAccounts* run, backup::RunAccount account, TransferNode* node) {
  const Result<> described = run->Describe(&account);
  if (!described && described.error().code() != Errc::kCorrupt) return Error(described.error());
  json::object row{{"id", accounts::KeyOf(account.id)},
                   {"address", JsonText(account.address)},
                   {"mails", account.quota.usage.mails},
                   {"bytes", account.quota.usage.bytes},
                   {"state", "unknown"}};
  if (node == nullptr) return row;
  const auto fate = node->Call("user.fate", IdentityArguments(account.id, account.inbox_uid_validity, account.address));
  if (fate) row["state"] = TextOf(*fate, "state");
  if (fate && fate->contains("address")) row["current_address"] = TextOf(*fate, "address");
  return row;
}

Result<json::object> DescribeRunMessage(backup::AccountReader* reader, const BackupSource::Message& message) {
  const Result<std::string> start = reader->Read(message, kSavedHeaderBytesMax);
  if (!start && start.error().code() != Errc::kCorrupt) return Error(start.error());
  const std::string_view header = start ? std::string_view(*start).substr(0, mail::HeaderSize(*start)) : "";
  json::object row{{"uid", message.uid},
                   {"date", admin::JsonTime(message.internal_date)},
                   {"from", JsonText(console::ReadableField(header, "From"))},
                   {"subject", JsonText(console::ReadableField(header, "Subject"))},
                   {"bytes", message.size_bytes}};
  if (!start) row["damaged"] = true;
  return row;
}

std::string WithHintOfNextPage(const TextTable& table, const json::object& page) {
  if (!page.contains("next")) return table.ToString();
  return fmt::format("{}there are more; add --after '{}'\n", table.ToString(), Printable(TextOf(page, "next")));
}

}  // namespace

Result<json::object> ListRunAccounts(const backup::ListedRun& run, const RestoreOptions& options, TransferNode* node) {
  if (run.is_segments())
    return Error(Errc::kUnsupported, "the accounts in a backup of an older release cannot be listed");
  ASSIGN_OR_RETURN(const auto opened, backup::RunAccounts::Open(run.repository, run.stored, ProgramClock().WallNow()));
  ASSIGN_OR_RETURN(backup::RunAccountList list, opened->List());
  const std::string search = mail::LowerAscii(options.search);
  std::erase_if(list.accounts, [&](const backup::RunAccount& account) {
    const bool matches = account.address.contains(search) || accounts::KeyOf(account.id) == search;
    return !matches || mail::IsShardAddress(account.address) || CursorOfAccount(account) <= options.after;
  });
  const auto end = std::ranges::next(list.accounts.begin(), options.limit, list.accounts.end());
  std::ranges::partial_sort(list.accounts, end, {}, CursorOfAccount);
  if (node != nullptr && !IsOwnSite(node, run.stored.header.site).value_or(false)) node = nullptr;
  json::array rows;
  for (auto account = list.accounts.begin(); account != end; ++account) {
    ASSIGN_OR_RETURN(json::object row, DescribeRunAccount(opened.get(), *account, node));
    rows.push_back(std::move(row));
  }
  json::object page{{"run", JsonText(run.name)}, {"accounts", std::move(rows)}, {"damaged", !list.is_complete}};
  if (end != list.accounts.end()) page["next"] = JsonText(CursorOfAccount(*std::prev(end)));
  return page;
}

std::string TableOfAccounts(const json::object& page) {
  constexpr TextTable::Align kRight = TextTable::Align::kRight;
  TextTable table({{"ADDRESS"}, {"ID"}, {"MAILS", kRight}, {"SIZE", kRight}, {"NOW"}});
  for (const json::object& row : RowsOf(page, "accounts")) {
    const std::string now = TextOf(row, "current_address");
    const bool is_renamed = !now.empty() && now != TextOf(row, "address");
    table.AddRow({TextOf(row, "address"), TextOf(row, "id"), std::to_string(NumberOf(row, "mails")),
                  ReadableBytes(NumberOf(row, "bytes")), TextOf(row, "state") + (is_renamed ? " as " + now : "")});
  }
  return WithHintOfNextPage(table, page) +
         (FlagOf(page, "damaged") ? "the backup is incomplete, and may lack accounts\n" : "");
}

Result<json::object> ListRunMessages(const BackupSource::Options& selection, const RestoreOptions& options) {
  const auto before = options.after.empty() ? UINT32_MAX : base::ParseNumber<std::uint32_t>(options.after);
  if (!before) return Error(Errc::kInvalid, "--after must be a UID");
  ASSIGN_OR_RETURN(const std::string name, store::CanonicalMailboxName(selection.mailboxes.front(), UINT32_MAX));
  ASSIGN_OR_RETURN(const BackupSource::Opened opened, BackupSource::OpenAccount(selection));
  const std::vector<store::Mailbox>& mailboxes = opened.reader->account().mailboxes;
  const auto mailbox = std::ranges::find(mailboxes, name, &store::Mailbox::name);
  if (mailbox == mailboxes.end() || !mailbox->exists) return Error(Errc::kNotFound, "there is no mailbox " + name);
  std::deque<BackupSource::Message> newest;
  bool has_more = false;
  RETURN_IF_ERROR(opened.reader->VisitMessages(*mailbox, {}, [&](BackupSource::Message message) {
    if (message.uid >= *before) return;
    newest.push_front(std::move(message));
    has_more = has_more || newest.size() > options.limit;
    if (has_more) newest.pop_back();
  }));
  std::vector<const BackupSource::Message*> wanted;
  for (const BackupSource::Message& message : newest) wanted.push_back(&message);
  RETURN_IF_ERROR(opened.reader->ReadAhead(wanted, kSavedHeaderBytesMax));
  json::array rows;
  for (const BackupSource::Message& message : newest) {
    ASSIGN_OR_RETURN(json::object row, DescribeRunMessage(opened.reader.get(), message));
    rows.push_back(std::move(row));
  }
  json::object page{{"run", JsonText(selection.run->name)}, {"mailbox", JsonText(name)}, {"messages", std::move(rows)}};
  if (has_more) page["next"] = std::to_string(newest.back().uid);
  return page;
}

std::string TableOfMessages(const json::object& page) {
  constexpr TextTable::Align kRight = TextTable::Align::kRight;
  TextTable table({{"UID", kRight}, {"DATE"}, {"SIZE", kRight}, {"FROM"}, {"SUBJECT"}});
  for (const json::object& row : RowsOf(page, "messages")) {
    table.AddRow({std::to_string(NumberOf(row, "uid")), LocalTimeOf(row, "date", "%Y-%m-%d %H:%M"),
                  ReadableBytes(NumberOf(row, "bytes")), TextOf(row, "from"),
                  FlagOf(row, "damaged") ? "(damaged in the backup)" : TextOf(row, "subject")});
  }
  return WithHintOfNextPage(table, page);
}

}  // namespace app
