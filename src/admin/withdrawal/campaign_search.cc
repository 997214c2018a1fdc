#include "admin/withdrawal/campaign_search.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>

#include "admin/control/json_values.h"
#include "admin/trace/trace_query.h"
#include "async/turn.h"
#include "campaign/resemblance.h"
#include "campaign/withdrawal.h"
#include "campaign/withdrawn_copies.h"
#include "mail/ascii.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Result;

constexpr std::chrono::hours kCampaignReach{72};
constexpr int kCampaignPageMails = 1000;  // Of trace.find.
constexpr int kCampaignPagesMax = 20;

// The local part of the envelope sender often differs from one message of a mailing to the next.
bool HasSameSender(const TracedMessage& first, const json::object& entry) {
  if (StringIn(entry, "account") != first.account) return false;
  return !first.account.empty() ||
         (mail::EqualsIgnoreCase(StringIn(entry, "header_from"), first.from) &&
          mail::EqualsIgnoreCase(mail::DomainOf(StringIn(entry, "sender")), mail::DomainOf(first.sender)));
}

json::object QuestionForSenderOf(const TracedMessage& first) {
  const auto seconds_of = [](base::WallTime time) {
    return std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count();
  };
  json::object question{{"since", seconds_of(first.time - kCampaignReach)},
                        {"until", seconds_of(first.time + kCampaignReach)},
                        {"limit", kCampaignPageMails}};
  if (!first.account.empty()) {
    question["address"] = JsonText(first.account);
  } else {
    const std::string& address = first.from.empty() ? first.sender : first.from;
    question["from"] = JsonText(address.empty() ? "<>" : address);
  }
  return question;
}

bool IsWithdrawnForAll(const store::SiteTable& table, const TracedMessage& message) {
  mail::Envelope envelope{.id = message.mail_id};
  for (const std::string& address : message.recipients) envelope.recipients.push_back({.address = address});
  return campaign::WithdrawnRecipientsOf(table, envelope).size() == envelope.recipients.size();
}

class CampaignSearch {
 public:
  CampaignSearch(TracedMessages* traced, TracedMessage first) : traced_(traced), seen_{first.mail_id} {
    found_.messages.push_back(std::move(first));
  }

  Task<Result<TracedCampaign>> Run() {
    SampleReader reader(parts()->mail(), SoughtMailsOf(found_.messages));
    ASSIGN_OR_CO_RETURN(const auto sample, co_await reader.Read(&first()));
    if (!sample) co_return std::move(found_);
    traits_ = campaign::TraitsOf(*sample, parts()->sketch_of(*sample));
    json::object question = QuestionForSenderOf(first());
    // Giving up would tell a caller who is no administrator of mail that is hidden.
    for (int page = 0; page < kCampaignPagesMax || !traced_->sees_all(); ++page) {
      ASSIGN_OR_CO_RETURN(const json::object traced, co_await parts()->table->Run("trace.find", question, {}));
      const json::array& entries = ListIn(traced, "mails");
      ASSIGN_OR_CO_RETURN(std::vector<TracedMessage> candidates, co_await FindCandidates(&entries));
      CO_RETURN_IF_ERROR(co_await AddAlike(std::move(candidates)));
      if (found_.has_more || entries.empty() || traced.at("more") != true) co_return std::move(found_);
      AskForOlderMails(entries.back().as_object(), &question);
    }
    found_.has_more = true;
    co_return std::move(found_);
  }

 private:
  const WithdrawalParts* parts() const { return traced_->parts(); }
  const TracedMessage& first() const { return found_.messages.front(); }

  Task<Result<std::vector<TracedMessage>>> FindCandidates(const json::array* entries) {
    std::vector<TracedMessage> candidates;
    for (const json::value& row : *entries) {
      const json::object& entry = row.as_object();
      if (!HasSameSender(first(), entry) || !campaign::AreSubjectsAlike(first().subject, StringIn(entry, "subject")))
        continue;
      if (!seen_.insert(StringIn(entry, "mail_id")).second) continue;
      ASSIGN_OR_CO_RETURN(auto message, co_await traced_->Find(StringIn(entry, "mail_id")));
      // The entry of a redirect does not tell who has logged in to send the message.
      if (message && message->account == first().account && !IsWithdrawnForAll(parts()->mail()->site_table(), *message))
        candidates.push_back(*std::move(message));
    }
    co_return candidates;
  }

  Task<Result<>> AddAlike(std::vector<TracedMessage> candidates) {
    SampleReader reader(parts()->mail(), SoughtMailsOf(candidates));
    async::Turn turn;
    for (TracedMessage& candidate : candidates) {
      if (turn.IsOver()) co_await turn.Pass();
      ASSIGN_OR_CO_RETURN(const auto sample, co_await reader.Read(&candidate));
      if (!sample || !campaign::AreTextsAlike(traits_, campaign::TraitsOf(*sample, parts()->sketch_of(*sample))))
        continue;
      found_.has_more = found_.messages.size() == campaign::Withdrawal::kMailsMax;
      if (found_.has_more) break;
      found_.messages.push_back(std::move(candidate));
    }
    co_return Result<>();
  }

  TracedMessages* traced_;
  std::set<std::string> seen_;
  campaign::MailTraits traits_;
  TracedCampaign found_;
};

}  // namespace

Task<Result<TracedCampaign>> FindCampaign(TracedMessages* traced, TracedMessage first) {
  CampaignSearch search(traced, std::move(first));
  co_return co_await search.Run();
}

Task<Result<std::optional<std::string>>> SampleReader::Read(const TracedMessage* message) {
  for (const queue::QueueId id : message->queue_ids) {
    ASSIGN_OR_CO_RETURN(auto queued, co_await ReadQueuedSample(mail_->queues(), id));
    if (queued) co_return queued;
  }
  for (const store::AccountId account : message->accounts) {
    ASSIGN_OR_CO_RETURN(filter::ReadKeptBytes read, co_await Open(account, message->mail_id));
    if (!read) continue;
    Result<std::string> bytes = co_await filter::ReadExcerptOfKept(std::move(read));
    if (!accounts::IsNotFound(bytes)) CO_RETURN_IF_ERROR(bytes);
    if (bytes) co_return *std::move(bytes);
  }
  co_return std::nullopt;
}

Task<Result<filter::ReadKeptBytes>> SampleReader::Open(store::AccountId account, std::string mail_id) {
  if (!copies_.contains(account)) {
    Result<std::vector<campaign::Copy>> found = co_await Search(account);
    if (!accounts::IsNotFound(found)) CO_RETURN_IF_ERROR(found);
    copies_[account] = std::move(found).value_or(std::vector<campaign::Copy>());
  }
  const auto copy = std::ranges::find(copies_[account], mail_id, &campaign::Copy::mail_id);
  if (copy == copies_[account].end()) co_return filter::ReadKeptBytes();
  co_return filter::ReadKeptBytes(std::bind_front(&gateway::Client::ReadMessage, mail_, copy->mailbox, copy->number));
}

Task<Result<std::vector<campaign::Copy>>> SampleReader::Search(store::AccountId account) const {
  ASSIGN_OR_CO_RETURN(std::vector<store::Mailbox> folders, co_await mail_->ListMailboxes(account));
  ASSIGN_OR_CO_RETURN(const auto withdrawn, co_await campaign::ListWithdrawnFolders(mail_, account));
  folders.insert(folders.end(), withdrawn.begin(), withdrawn.end());
  campaign::CopySearch search(mail_, account, &sought_);
  co_return co_await search.InFolders(std::move(folders));
}

Task<Result<std::optional<std::string>>> ReadQueuedSample(gateway::Queues queues, queue::QueueId id) {
  const auto queued = co_await queues.Show(id);
  if (accounts::IsNotFound(queued) || (queued && !*queued)) co_return std::nullopt;
  CO_RETURN_IF_ERROR(queued);
  const Result<std::string> body =
      co_await filter::ReadExcerptOfKept(std::bind_front(&gateway::Queues::ReadBody, &queues, id));
  if (accounts::IsNotFound(body)) co_return std::nullopt;
  CO_RETURN_IF_ERROR(body);
  co_return (*queued)->envelope.fields + *body;
}

}  // namespace admin
