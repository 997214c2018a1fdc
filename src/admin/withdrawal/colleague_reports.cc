#include "admin/withdrawal/colleague_reports.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "admin/withdrawal/campaign_search.h"
#include "async/deadline.h"
#include "base/log.h"
#include "campaign/junk_mailbox.h"
#include "campaign/resemblance.h"
#include "filter/training/learn_sample.h"
#include "gateway/account_records.h"
#include "history/headline.h"
#include "mail/header/header.h"
#include "mail/header/trace.h"
#include "mail/text/text.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Result;
using campaign::SenderReports;

constexpr std::size_t kWaitingLabelsMax = 256;
constexpr int kLabelAttemptsMax = 5;  // Enough to outlast a failover.
constexpr std::chrono::seconds kBetweenLabelAttempts{3};
constexpr int kSameHeadlineMailsMax = 100;

// RFC 3848: the protocol in our Received field ends with "A" after a login.
bool SaysItWasSubmitted(std::string_view stored) {
  const std::string received = mail::Unfold(mail::FindHeader(stored, "Received").value_or(""));
  return received.contains("SMTPA id ") || received.contains("SMTPSA id ");
}

// Returns the address of the account, or nothing if its INBOX has no unread copy.
Task<Result<std::string>> JunkUnreadCopies(gateway::Client* mail, store::AccountId id,
                                           const campaign::SoughtMails* sought) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await mail->FindAccount(id));
  ASSIGN_OR_CO_RETURN(const store::Mailbox inbox, co_await mail->FindMailbox(id, "INBOX"));
  campaign::CopySearch search(mail, id, sought);
  ASSIGN_OR_CO_RETURN(const auto copies, co_await search.InFolders({inbox}));
  std::vector<std::uint32_t> unread;
  for (const campaign::Copy& copy : copies) {
    if (copy.system_flags == 0) unread.push_back(copy.number);
  }
  if (unread.empty()) co_return std::string();
  ASSIGN_OR_CO_RETURN(const store::Mailbox junk, co_await campaign::FindJunk(mail, id));
  ASSIGN_OR_CO_RETURN(const store::Copied moved, co_await mail->Move(inbox.id, std::move(unread), junk.id));
  co_return moved.uids.empty() ? std::string() : account.address;
}

}  // namespace

ColleagueReports::ColleagueReports(World world)
    : world_(std::move(world)), added_(world_.executor), tasks_(world_.executor, "reports about colleagues") {}

void ColleagueReports::SeeLabel(std::string_view stored, bool is_spam, const std::string& account) {
  if ((account.empty() && !is_spam) || waiting_.size() >= kWaitingLabelsMax) return;
  // An administrator's file may lack our Received field, as the sender's own copy does.
  const bool may_be_ours =
      SaysItWasSubmitted(stored) || (account.empty() && world_.parts->site->addresses()->IsLocalDomain(
                                                            mail::DomainOf(history::HeadlineOf(stored).from)));
  if (!may_be_ours) return;
  waiting_.push_back({std::string(stored.substr(0, filter::kKeptBytesRead)), is_spam, account});
  added_.NotifyAll();
}

Task<void> ColleagueReports::Run() {
  for (;;) {
    while (waiting_.empty()) co_await added_.Wait();
    const Label label = std::move(waiting_.front());
    waiting_.pop_front();
    for (int attempt = 1;; ++attempt) {
      const Result<> handled = co_await Handle(&label);
      // An account is gone, or no history is kept.
      if (handled || accounts::IsNotFound(handled) || handled.error().code() == base::Errc::kUnsupported) break;
      if (attempt == kLabelAttemptsMax) {
        base::LogWarning("spam_report_not_counted",
                         {{"id", mail::MailIdOf(label.stored)},
                          {"error", handled.error().message()},
                          {"do", "look at the message with `posthorn trace`; `posthorn withdraw` removes it"}});
        break;
      }
      co_await async::Sleep(kBetweenLabelAttempts);
    }
  }
}

Task<Result<>> ColleagueReports::Handle(const Label* label) {
  TracedMessages traced(world_.parts, {.level = accounts::Level::kAdministrator});
  std::optional<TracedMessage> message;
  if (std::string id = mail::MailIdOf(label->stored); !id.empty()) {
    const auto found = co_await traced.Find(std::move(id));
    // The Received field of another server may have anything for an id.
    if (!found && found.error().code() != base::Errc::kInvalid) co_return base::Error(found.error());
    message = found.value_or(std::nullopt);
  }
  if (!message && label->account.empty()) {
    ASSIGN_OR_CO_RETURN(message, co_await FindByContent(&traced, label));
  }
  if (!message) co_return Result<>();
  ASSIGN_OR_CO_RETURN(auto sender, co_await traced.FindOwner(message->account, message->time));
  if (!sender) co_return Result<>();
  Case reported{&traced, *std::move(message), *std::move(sender)};
  if (!label->account.empty()) co_return co_await CountReport(&reported, label);
  // Scripts train on all Junk folders, so such a label may be no more than one reader's annoyance.
  ASSIGN_OR_CO_RETURN(reported.stops_sender, co_await ReadsLikeSpam(&reported.message));
  ASSIGN_OR_CO_RETURN(TracedCampaign found, co_await FindCampaign(&traced, reported.message));
  co_return co_await Act(&reported, std::move(found.messages), "an administrator has labelled it as spam");
}

// Anybody can write a colleague's address, subject and Message-ID into a message, so the body must be the same too.
Task<Result<std::optional<TracedMessage>>> ColleagueReports::FindByContent(TracedMessages* traced,
                                                                           const Label* label) const {
  const history::Headline headline = history::HeadlineOf(label->stored);
  const std::string subject = mail::DecodeHeaderText(headline.subject);
  json::object question{{"from", JsonText(headline.from)}, {"limit", kSameHeadlineMailsMax}};
  if (subject.size() < history::Headline::kFromBytesMax) question["subject"] = JsonText(subject);
  const Result<json::object> found = co_await world_.parts->table->Run("trace.find", std::move(question), {});
  if (!found && found.error().code() == base::Errc::kInvalid) co_return std::nullopt;
  CO_RETURN_IF_ERROR(found);
  for (const json::value& row : ListIn(*found, "mails")) {
    if (!row.as_object().contains("account")) continue;
    ASSIGN_OR_CO_RETURN(auto message, co_await traced->Find(StringIn(row.as_object(), "mail_id")));
    if (!message) continue;
    SampleReader reader(world_.parts->mail(), SoughtMailsOf({*message}));
    ASSIGN_OR_CO_RETURN(const auto sample, co_await reader.Read(&*message));
    if (sample && campaign::IsSameMessage(*sample, label->stored)) co_return message;
  }
  co_return std::nullopt;
}

Task<Result<>> ColleagueReports::CountReport(const Case* reported, const Label* label) const {
  gateway::Client* const mail = world_.parts->mail();
  const TracedMessage& message = reported->message;
  const base::WallTime now = world_.parts->site->clock->WallNow();
  ASSIGN_OR_CO_RETURN(const store::Account reporter, co_await mail->FindAccount(label->account));
  // Whoever has several accounts could otherwise redirect the message to all of them.
  const bool counts = message.addressed.contains(reporter.id) && reporter.id != reported->sender.id &&
                      message.time >= now - SenderReports::kMailAgeMax;
  if (!counts) co_return Result<>();
  std::uint8_t spam_percent = 0;
  if (label->is_spam) {
    ASSIGN_OR_CO_RETURN(spam_percent, co_await ScoreCopy(&message, reporter.id));
  }
  SenderReports all;
  CO_RETURN_IF_ERROR(co_await gateway::UpdateRecord<SenderReports>(mail, reported->sender.id, {}, [&](auto& stored) {
    if (label->is_spam)
      (stored ? *stored : stored.emplace()).Add({message.mail_id, message.time, reporter.id, spam_percent}, now);
    if (!label->is_spam && stored) stored->Retract(message.mail_id, reporter.id);
    all = stored.value_or(SenderReports());
    return Result<>();
  }));
  if (!label->is_spam) co_return Result<>();
  base::LogInfo("account_reported",
                {{"account", reported->sender.address}, {"id", message.mail_id}, {"by", reporter.address}});
  // The whole campaign cannot need fewer reporters than this message, so most reports end here.
  const std::uint8_t lowest = all.TallyOf({message.mail_id}).spam_percent;
  if (all.CountReporters() < campaign::ReportersNeeded(message.addressed.size(), lowest)) co_return Result<>();

  ASSIGN_OR_CO_RETURN(TracedCampaign found, co_await FindCampaign(reported->traced, message));
  std::set<std::string> mail_ids;
  std::set<store::AccountId> audience;
  for (const TracedMessage& one : found.messages) {
    mail_ids.insert(one.mail_id);
    audience.insert(one.addressed.begin(), one.addressed.end());
  }
  const SenderReports::Tally tally = all.TallyOf(mail_ids);
  if (tally.reporters < campaign::ReportersNeeded(audience.size(), tally.spam_percent)) co_return Result<>();
  co_return co_await Act(reported, std::move(found.messages),
                         fmt::format("{} of its {} recipients have reported it", tally.reporters, audience.size()));
}

Task<Result<bool>> ColleagueReports::ReadsLikeSpam(const TracedMessage* message) const {
  for (const store::AccountId account : message->accounts) {
    ASSIGN_OR_CO_RETURN(const std::uint8_t percent, co_await ScoreCopy(message, account));
    if (percent != SenderReports::kUnscored) co_return percent > 0;
  }
  co_return false;
}

// A label has only the start of the message, which a sender can fill with padding.
Task<Result<std::uint8_t>> ColleagueReports::ScoreCopy(const TracedMessage* message, store::AccountId reporter) const {
  SampleReader reader(world_.parts->mail(), SoughtMailsOf({*message}));
  ASSIGN_OR_CO_RETURN(filter::ReadKeptBytes read, co_await reader.Open(reporter, message->mail_id));
  Result<std::uint8_t> percent = base::Error(base::Errc::kNotFound, "the copy is gone");
  if (read) percent = co_await world_.spam_percent_of(std::move(read));
  co_return accounts::IsNotFound(percent) ? Result<std::uint8_t>(SenderReports::kUnscored) : std::move(percent);
}

// The reports are spent last, so that the next one completes what a crash has interrupted.
Task<Result<>> ColleagueReports::Act(const Case* reported, std::vector<TracedMessage> messages, std::string why) const {
  gateway::Client* const mail = world_.parts->mail();
  const store::Account& sender = reported->sender;
  ASSIGN_OR_CO_RETURN(const auto before, co_await gateway::ReadRecord<SenderReports>(mail, sender.id));
  const bool is_new = reported->stops_sender && (!before || reported->message.time > before->stopped);
  const base::WallTime now = world_.parts->site->clock->WallNow();
  base::LogInfo("account_spam_confirmed",
                {{"account", sender.address}, {"id", reported->message.mail_id}, {"why", why}});
  if (is_new) world_.stop_account(sender.address);
  Result<> outcome;
  for (const TracedMessage& message : messages) {
    if (!world_.moves_copies()) break;
    if (Result<> moved = co_await MoveUnreadToJunk(&message, why); !moved) outcome = std::move(moved);
  }
  CO_RETURN_IF_ERROR(outcome);
  co_return co_await gateway::UpdateRecord<SenderReports>(mail, sender.id, {}, [&](auto& stored) {
    SenderReports& all = stored ? *stored : stored.emplace();
    if (is_new) all.stopped = now;
    std::erase_if(all.reports, [&messages](const SenderReports::Report& report) {
      return std::ranges::count(messages, report.mail_id, &TracedMessage::mail_id) > 0;
    });
    return Result<>();
  });
}

Task<Result<>> ColleagueReports::MoveUnreadToJunk(const TracedMessage* message, std::string why) const {
  const campaign::SoughtMails sought = SoughtMailsOf({*message});
  history::Move move{.mail_id = message->mail_id, .reason = std::move(why)};
  Result<> outcome;
  for (const store::AccountId account : message->accounts) {
    const Result<std::string> address = co_await JunkUnreadCopies(world_.parts->mail(), account, &sought);
    if (!address && !accounts::IsNotFound(address)) outcome = base::Error(address.error());
    if (address && !address->empty()) move.accounts.push_back(*address);
  }
  if (!move.accounts.empty()) world_.on_moved(std::move(move));
  co_return outcome;
}

}  // namespace admin
