#include "admin/console/mail_commands.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <iterator>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "admin/operations/mail.h"
#include "admin/operations/queue.h"
#include "admin/trace/queued_traces.h"
#include "admin/trace/visible_traces.h"
#include "console/folder_search.h"
#include "console/mail_preview.h"
#include "mailboxes/destination.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::size_t kFoundMailsMax = 50;
constexpr std::size_t kSearchesOfAccountMax = 3;
constexpr int kPagesReadMax = 10;
constexpr std::size_t kQuarantinedReadMax = 500;

bool IsWhereaboutsGroup(std::string_view word) {
  return !word.contains('|') && fmt::format("|{}|", op::kWhereaboutsGroups).contains(fmt::format("|{}|", word));
}

}  // namespace

void MailCommands::AddTo(CommandTable* table) {
  table->Add<op::MailFind>(&MailCommands::Find, this);
  table->Add<op::MailMoveToInbox>(&MailCommands::MoveToInbox, this);
  table->Add<op::TraceQueued>(TraceQueuedMails, site_, table, /*viewer=*/nullptr);
  table_ = table;
}

Answer MailCommands::Find(op::MailFind request) {
  const std::string text = console::SingleSpaced(request.text);
  const std::string& group = request.state;
  if (!group.empty() && !IsWhereaboutsGroup(group))
    co_return Error(Errc::kInvalid, fmt::format("the state must be one of {}", op::kWhereaboutsGroups));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await users_->FindNamedAccount(request.address));
  if (searching_.count(account.id) >= kSearchesOfAccountMax)
    co_return Error(Errc::kBusy, "other searches of this account are still running; try again");
  const auto end_search = [place = searching_.insert(account.id)](std::multiset<store::AccountId>* all) {
    all->erase(place);
  };
  const std::unique_ptr<std::multiset<store::AccountId>, decltype(end_search)> running(&searching_, end_search);

  Whereabouts found(text);
  const auto is_searched = [&group](filter::FolderRole role) { return group.empty() || IsFolderOfGroup(group, role); };
  const bool is_narrowed = !text.empty() || !group.empty();
  mailboxes::Mailboxes user(&mail_, {account.address, account.id});
  ASSIGN_OR_CO_RETURN(const console::StoredMails stored,
                      co_await console::SearchFolders(&user, text, kFoundMailsMax, is_searched));
  found.AddStored(stored.mails);
  const json::object of_deleted{
      {"address", account.address}, {"text", text}, {"limit", text.empty() ? 2 * kFoundMailsMax : 1000}};
  ASSIGN_OR_CO_RETURN(const Listing deleted,
                      co_await ReadPages("undelete.list", of_deleted, "items", 2 * kFoundMailsMax));
  const json::object of_held{{"address", account.address}, {"limit", 200}};
  ASSIGN_OR_CO_RETURN(const Listing held, co_await ReadPages("quarantine.list", of_held, "mails", kQuarantinedReadMax));
  ASSIGN_OR_CO_RETURN(const console::RecentActivity recent, co_await activity_->Read(account));
  CO_RETURN_IF_ERROR(co_await site_->worker->Run([&] {
    found.AddDeleted(deleted.rows);
    found.AddQuarantined(held.rows);
    found.AddRefused(recent.refused);
  }));
  ASSIGN_OR_CO_RETURN(const bool has_all_nodes, co_await AddTraces(account.address, text, is_narrowed, &found));
  if (!group.empty()) found.KeepGroup(group);
  // The history has mails that were found nowhere else. That says that they are gone only if all was searched.
  const bool was_all_searched = !stored.has_more && deleted.is_whole;
  const bool lacks_deleted = !deleted.is_whole && (group.empty() || group == "deleted");
  const bool has_more = stored.has_more || lacks_deleted || found.size() > kFoundMailsMax;
  json::array mails = std::move(found).Take(kFoundMailsMax);
  for (json::value& row : mails) {
    if (!was_all_searched && row.at("state") == "gone") row.at("state") = "not_found";
  }
  co_return json::object{{"mails", std::move(mails)},
                         {"more", has_more},
                         {"incomplete", !has_all_nodes || !held.is_whole || held.lacks_partitions}};
}

// The history has no index for a part of a sender's address, so that is looked for in the account's newest mails.
Task<Result<bool>> MailCommands::AddTraces(std::string account, std::string text, bool is_narrowed,
                                           Whereabouts* found) const {
  api::MailViewer viewer(site_, account, {});
  constexpr int kLimit = kFoundMailsMax;  // Arguments reads only signed numbers.
  constexpr int kOnePage = 999;           // The search asks the history for one more.
  std::vector<json::object> questions{{{"address", account}, {"limit", is_narrowed ? kOnePage : 2 * kLimit}}};
  if (!text.empty()) questions.push_back({{"address", account}, {"subject", text}, {"limit", kLimit}});
  bool has_all_nodes = true;
  for (const json::object& question : questions) {
    const Result<api::VisibleTraces> traced = co_await api::FindVisibleTraces(table_, &viewer, question);
    if (!traced && traced.error().code() == Errc::kUnsupported) break;  // No history is kept.
    CO_RETURN_IF_ERROR(traced);
    has_all_nodes = has_all_nodes && traced->silent_nodes.empty();
    CO_RETURN_IF_ERROR(co_await site_->worker->Run([&] { found->AddTraced(traced->mails); }));
    if (!traced->has_more) break;
  }
  co_return has_all_nodes;
}

Task<Result<MailCommands::Listing>> MailCommands::ReadPages(std::string command, json::object arguments,
                                                            std::string rows, std::size_t wanted) const {
  Listing listing;
  for (int page = 0; page < kPagesReadMax && listing.rows.size() < wanted && !listing.is_whole; ++page) {
    ASSIGN_OR_CO_RETURN(const json::object answer, co_await table_->Run(command, arguments, {}));
    std::ranges::copy(answer.at(rows).as_array(), std::back_inserter(listing.rows));
    listing.is_whole = !answer.contains("next");
    listing.lacks_partitions = listing.lacks_partitions || answer.contains("missing");
    arguments["after"] = StringIn(answer, "next");
  }
  co_return listing;
}

Answer MailCommands::MoveToInbox(op::MailMoveToInbox request) const {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await users_->FindNamedAccount(request.address));
  mailboxes::Mailboxes user(&mail_, {account.address, account.id});
  ASSIGN_OR_CO_RETURN(const mailboxes::FoundFolder from,
                      co_await user.Find(request.folder, store::MailboxDetail::kName));
  ASSIGN_OR_CO_RETURN(auto inbox, co_await mailboxes::Destination::Open(&user, "INBOX"));
  // The caller may manage this account, which gives no right to the folders that others share with it.
  if (!from.folder.is_owner()) co_return Error(Errc::kNotFound, "there is no such mailbox");
  if (from.folder.id() == inbox.folder().id())
    co_return Error(Errc::kInvalid, "give the UID of a mail in another folder than INBOX");
  ASSIGN_OR_CO_RETURN(const store::Copied moved, co_await inbox.Move(&from.folder, {request.uid}));
  if (moved.uids.empty()) co_return Error(Errc::kNotFound, fmt::format("that mail is no longer in {}", request.folder));
  co_return json::object{{"address", JsonText(account.address)}};
}

}  // namespace admin
