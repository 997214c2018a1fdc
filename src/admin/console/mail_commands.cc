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

#include "admin/api/trace_view.h"
#include "admin/control/json_values.h"
#include "admin/operations/mail.h"
#include "admin/operations/queue.h"
#include "admin/queue/queue_commands.h"
#include "admin/queue/queue_selection.h"
#include "admin/queue/queue_walk.h"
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

}  // namespace

void MailCommands::AddTo(CommandTable* table) {
  table->Add<op::MailFind>(&MailCommands::Find, this);
  table->Add<op::MailMoveToInbox>(&MailCommands::MoveToInbox, this);
  table->Add<op::TraceQueued>(&MailCommands::TraceQueued, this);
  table_ = table;
}

Answer MailCommands::Find(op::MailFind request) {
  const std::string text = console::SingleSpaced(request.text);
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await users_->FindNamedAccount(request.address));
  if (searching_.count(account.id) >= kSearchesOfAccountMax)
    co_return Error(Errc::kBusy, "other searches of this account are still running; try again");
  const auto end_search = [place = searching_.insert(account.id)](std::multiset<store::AccountId>* all) {
    all->erase(place);
  };
  const std::unique_ptr<std::multiset<store::AccountId>, decltype(end_search)> running(&searching_, end_search);

  Whereabouts found(account.address, text);
  mailboxes::Mailboxes user(&mail_, {account.address, account.id});
  ASSIGN_OR_CO_RETURN(const console::StoredMails stored, co_await console::SearchFolders(&user, text, kFoundMailsMax));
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
  ASSIGN_OR_CO_RETURN(const bool has_all_nodes, co_await AddTraces(account.address, text, &found));
  // The history has mails that were found nowhere else. That says that they are gone only if all was searched.
  const bool was_all_searched = !stored.has_more && deleted.is_whole;
  const bool has_more = !was_all_searched || found.size() > kFoundMailsMax;
  json::array mails = std::move(found).Take(kFoundMailsMax);
  for (json::value& row : mails) {
    if (!was_all_searched && row.at("state") == "gone") row.at("state") = "not_found";
  }
  co_return json::object{{"mails", std::move(mails)},
                         {"more", has_more},
                         {"incomplete", !has_all_nodes || !held.is_whole || held.lacks_partitions}};
}

// The history has no index for a part of a sender's address, so that is looked for in the account's newest mails.
Task<Result<bool>> MailCommands::AddTraces(std::string account, std::string text, Whereabouts* found) const {
  const api::TraceViewer viewer{.is_in_scope = [&account](std::string_view other) { return other == account; },
                                .addresses = site_->addresses()};
  std::vector<json::object> questions{{{"address", account}, {"limit", text.empty() ? 2 * kFoundMailsMax : 1000}}};
  if (!text.empty()) questions.push_back({{"address", account}, {"subject", text}, {"limit", kFoundMailsMax}});
  bool has_all_nodes = true;
  for (const json::object& question : questions) {
    Result<json::object> traced = co_await table_->Run("trace.find", question, {});
    if (!traced && traced.error().code() == Errc::kUnsupported) break;  // No history is kept.
    CO_RETURN_IF_ERROR(traced);
    const bool has_more = traced->at("more").as_bool();
    has_all_nodes = has_all_nodes && ListIn(*traced, "silent_nodes").empty();
    CO_RETURN_IF_ERROR(co_await site_->worker->Run([&] {
      found->AddTraced(api::CutTraceDown(*std::move(traced), viewer).at("mails").as_array(),
                       std::bind_front(&api::TraceViewer::Sees, &viewer));
    }));
    if (!has_more) break;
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

// The queue as a trace, which can be cut down to what the administrator of one domain may see.
Answer MailCommands::TraceQueued(op::TraceQueued request) const {
  ASSIGN_OR_CO_RETURN(const queue::QueueId after, PlaceIn(request.after));
  const QueueSelection from{.sender = request.address.text()};
  const QueueSelection to{.recipient = request.address.text()};
  const base::WallTime now = site_->clock->WallNow();
  QueueWalk walk(site_->mail->queues(), after);
  std::vector<std::string> ids;
  bool is_end = false;
  while (ids.size() < request.limit && walk.examined() < kExaminedMax && !is_end) {
    const auto mails = co_await walk.Next(request.limit - ids.size());
    is_end = mails.empty();
    for (const queue::QueuedMail& mail : mails) {
      if (mail.cls != mail::Class::kHeld && (from.Matches(mail, now) || to.Matches(mail, now)))
        ids.push_back(mail.id.ToString());
    }
  }
  json::array rows;
  for (const std::string& id : ids) {
    ASSIGN_OR_CO_RETURN(const json::object traced, co_await table_->Run("trace.find", {{"id", id}}, {}));
    std::ranges::copy(traced.at("mails").as_array(), std::back_inserter(rows));
  }
  json::object answer{{"mails", std::move(rows)}, {"more", !is_end}};
  if (!is_end) answer["next"] = walk.reached().ToString();
  co_return answer;
}

}  // namespace admin
