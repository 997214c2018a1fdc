#include "jmap/submission/hand_over.h"

#include <algorithm>
#include <utility>

#include "accounts/policy.h"
#include "accounts/sending_rule.h"
#include "async/hop.h"
#include "base/checked_clock.h"
#include "base/log.h"
#include "base/random.h"
#include "gateway/blob_access.h"
#include "gateway/email_log.h"
#include "jmap/submission/delivery_status.h"
#include "jmap/submission/envelope.h"
#include "smtp/submission/stored_mail.h"

namespace jmap {

using accounts::CloseTicket;
using accounts::HoldReason;
using accounts::SubmittedMail;
using accounts::SubmittedRecipient;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using queue::TicketMark;

namespace {

// As long as the queue tries (RFC 5321 §4.5.4.1).
constexpr std::chrono::days kDeferredMax{5};

}  // namespace

Task<Result<bool>> HandOver::Review() {
  ASSIGN_OR_CO_RETURN(const HoldReason reason, co_await FindHold());
  if (reason == HoldReason::kNone) co_return true;
  CO_RETURN_IF_ERROR(co_await outbox_->Hold(&entry_, reason));
  co_return false;
}

// Also sets `user_`.
Task<Result<HoldReason>> HandOver::FindHold() {
  SubmittedMail& mail = entry_.mail;
  ASSIGN_OR_CO_RETURN(const std::uint64_t era, co_await gateway::EmailLog(world_->mail, outbox_->account()).Era());
  if (era != mail.era) co_return HoldReason::kRestored;
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await world_->mail->FindAccount(outbox_->account()));
  user_ = account.address;
  ASSIGN_OR_CO_RETURN(const HoldReason of_account, co_await accounts::FindHoldOfAccount(world_->mail, account));
  const bool is_by_administrator = mail.origin == SubmittedMail::Origin::kLeaversCalendar;
  if (of_account != HoldReason::kNone && !(of_account == HoldReason::kLocked && is_by_administrator))
    co_return of_account;
  const accounts::Policy policy = accounts::PolicyOf(world_->mail->site_table(), user_, account.id);
  if (mail.is_from_client() ? policy.IsOn(accounts::Setting::kJmap) : !accounts::MaySendMail(policy)) {
    mail.refusal = mail.is_from_client() ? "550 5.7.1 Its policy forbids JMAP" : "550 5.7.1 Its policy forbids sending";
    co_return HoldReason::kSender;
  }
  for (const std::string* const address : {&mail.author, &mail.sender.email}) {
    if (address->empty()) continue;
    const std::optional<smtp::Refusal> refusal = co_await world_->CheckRight(user_, *address);
    if (!refusal) continue;
    if (!IsPermanent(*refusal)) co_return Error(Errc::kBusy, refusal->text);
    mail.refusal = ReplyOf(*refusal);
    co_return HoldReason::kSender;
  }
  co_return HoldReason::kNone;
}

Task<Result<>> HandOver::Attempt() {
  ASSIGN_OR_CO_RETURN(const bool may_go, co_await Review());
  if (!may_go) co_return Result<>();
  ticket_ = {.ticket = base::SecureRandom64(), .mail = entry_.number()};
  ASSIGN_OR_CO_RETURN(std::optional<smtp::Refusal> refusal, co_await Submit());
  // Without a commitment, earlier attempts have queued the mail for all who are still its recipients.
  if (!refusal) co_return commitment_ == Commitment::kNone ? co_await Commit(0) : Result<>();
  if (commitment_ == Commitment::kInDoubt) co_return Error(Errc::kBusy, refusal->text);
  NoteRefusal(*refusal);
  co_return co_await (commitment_ == Commitment::kDone ? Settle() : DeferOrHold());
}

Task<Result<std::optional<smtp::Refusal>>> HandOver::Submit() {
  const SubmittedMail& mail = entry_.mail;
  const gateway::BlobAccess blobs(world_->mail, outbox_->account(), store::BlobUse::kOutgoing);
  const Result<std::uint64_t> size_bytes = co_await blobs.SizeOf(entry_.number());
  if (accounts::IsNotFound(size_bytes)) co_return smtp::Refusal{554, "5.3.0 The content of the mail is lost"};
  CO_RETURN_IF_ERROR(size_bytes);
  smtp::StoredMail::Source source{.size_bytes = *size_bytes,
                                  .read = std::bind_front(&gateway::BlobAccess::Read, &blobs, entry_.number()),
                                  .ticket = ticket_,
                                  .commit = std::bind_front(&HandOver::Commit, this)};
  if (!mail.entries.empty()) {
    ASSIGN_OR_CO_RETURN(const auto marks, co_await ListMarks());
    for (const auto& [index, mark] : marks)
      source.queued.insert(source.queued.end(), mark.recipients.begin(), mark.recipients.end());
    std::ranges::sort(source.queued);
  }
  smtp::KeptMail kept{.id = entry_.id, .is_counted = true};
  if (mail.is_filed_by_client) {
    const Result<store::Account> team = co_await world_->mail->FindAccount(mail.shared_account);
    if (!accounts::IsNotFound(team)) CO_RETURN_IF_ERROR(team);
    if (team) kept.filed_in = team->address;
  }
  ASSIGN_OR_CO_RETURN(smtp::MailFrom from, MailFromOf(mail));
  smtp::Submission submission(world_->ContextOf(user_, mail.client_ip), std::move(from), std::move(kept));
  if (mail.copy_to != store::AccountId()) submission.recipients()->AlsoCopyTo(mail.copy_to);
  std::optional<smtp::Refusal> refusal = co_await submission.CheckSender(/*needs_right=*/true);
  if (!refusal) refusal = submission.CheckSize();
  if (!refusal) refusal = co_await AddRecipients(&submission);
  if (!refusal && !mail.is_counted) refusal = co_await submission.CountAhead();
  if (refusal) co_return refusal;
  // A deferral stores this, or our own retries would use up the user's allowance.
  entry_.mail.is_counted = true;
  smtp::ClientFacts client{.ip = mail.client_ip,
                           .helo = {},
                           .account = user_,
                           .is_trusted = true,
                           .protocol = mail.is_from_client() ? "JMAP" : "CalDAV",
                           .origin = mail.is_from_client() ? mail::Origin::kJmap : mail::Origin::kCalendar,
                           .account_id = outbox_->account(),
                           .era = world_->mail->era()};
  smtp::StoredMail stored(&submission, std::move(source));
  refusal = co_await stored.Send(std::move(client));
  if (!refusal && world_->on_accepted) world_->on_accepted(user_, submission.transaction().recipients());
  co_return refusal;
}

// All that are refused for good are marked, so that a release can send the mail to the others. An invitation goes to
// the others at once, because no client shows it or could release it.
Task<std::optional<smtp::Refusal>> HandOver::AddRecipients(smtp::Submission* submission) {
  constexpr std::size_t kRecipientsMarkedMax = 50;
  std::optional<smtp::Refusal> first;
  std::size_t marked = 0;
  for (SubmittedRecipient& recipient : entry_.mail.recipients) {
    if (recipient.status == SubmittedRecipient::Status::kFailed) continue;
    const Result<smtp::RcptTo> rcpt = RcptToOf(recipient.address);
    if (!rcpt) co_return smtp::Refusal{553, "5.1.3 " + rcpt.error().message()};
    const smtp::Recipients::Added added = co_await submission->recipients()->Add(&*rcpt);
    if (added) {
      NoteDestinations(rcpt->recipient, *added, &recipient);
      continue;
    }
    if (!IsPermanent(added.error()))
      co_return entry_.mail.is_from_client() ? first.value_or(added.error()) : added.error();
    recipient.status = SubmittedRecipient::Status::kFailed;
    recipient.reply = ReplyOf(added.error());
    if (!first) first = smtp::Refusal{added.error().code, added.error().text + ": " + recipient.address.email};
    if (entry_.mail.is_from_client() && ++marked == kRecipientsMarkedMax) break;
  }
  const bool goes_anyway = !entry_.mail.is_from_client() && !submission->transaction().recipients().empty();
  co_return goes_anyway ? std::nullopt : first;
}

Task<Result<>> HandOver::Commit(std::uint32_t entries) {
  commitment_ = Commitment::kInDoubt;
  const base::WallTime now = world_->clock->WallNow();
  CO_RETURN_IF_ERROR(co_await world_->mail->CloseAnswers(queue::kTicketPartition, ticket_.ToChange(now)));
  SubmittedMail& mail = entry_.mail;
  // A restored member of a cluster leads for a moment before it begins the new era.
  ASSIGN_OR_CO_RETURN(const std::uint64_t era, co_await gateway::EmailLog(world_->mail, outbox_->account()).Era());
  if (era != mail.era) co_return Error(Errc::kBusy, "the account has been restored");
  mail.state = SubmittedMail::State::kHandingOver;
  mail.ticket = ticket_.ticket;
  mail.entry_count = static_cast<std::uint32_t>(mail.entries.size()) + entries;
  // The work stays due, so whoever leads settles the attempt next.
  const Result<> claimed = co_await outbox_->Put(&entry_, base::WallTime::duration(0));
  if (claimed) {
    commitment_ = Commitment::kDone;
  } else {
    base::Ignore(co_await CloseTicket(world_->mail, ticket_.ticket, {}));
  }
  co_return claimed;
}

void HandOver::NoteRefusal(const smtp::Refusal& refusal) {
  SubmittedMail& mail = entry_.mail;
  if (const std::string reply = ReplyOf(refusal); std::exchange(mail.refusal, reply) != reply)
    base::LogInfo("mail_refused", {{"id", entry_.id},
                                   {"from", mail.sender.email},
                                   {"client", mail.client_ip},
                                   {"reply", reply},
                                   {"to", mail.recipients.front().address.email}});
  const base::WallTime due = std::max(mail.send_at, mail.changed);
  if (IsPermanent(refusal) || base::AgeOf(*world_->clock, due) > kDeferredMax) mail.hold = HoldReason::kRefused;
}

Task<Result<>> HandOver::DeferOrHold() {
  entry_.mail.state = SubmittedMail::State::kPending;
  const HoldReason reason = entry_.mail.hold;
  return reason == HoldReason::kNone ? outbox_->Put(&entry_, RetryDelay()) : outbox_->Hold(&entry_, reason);
}

base::WallTime::duration HandOver::RetryDelay() const {
  const auto overdue = base::AgeOf(*world_->clock, entry_.mail.send_at);
  return std::clamp<base::WallTime::duration>(overdue / 4, std::chrono::milliseconds(500), std::chrono::minutes(2));
}

Task<Result<>> HandOver::Settle() {
  SubmittedMail& mail = entry_.mail;
  const TicketMark voided{.kind = TicketMark::Kind::kVoid, .ticket = mail.ticket, .mail = entry_.number()};
  const base::WallTime now = world_->clock->WallNow();
  CO_RETURN_IF_ERROR(co_await world_->mail->CloseAnswers(queue::kTicketPartition, voided.ToChange(now)));
  ASSIGN_OR_CO_RETURN(const auto marks, co_await ListMarks());
  // A list with the void ticket is no older than it, whichever node has answered.
  const auto is_voided = [&voided](const auto& one) { return one.second.Encode() == voided.Encode(); };
  if (std::ranges::none_of(marks, is_voided)) co_return Error(Errc::kBusy, "the queue has changed its leader");
  for (const auto& [index, mark] : marks) {
    if (mark.kind == TicketMark::Kind::kMail && std::ranges::count(mail.entries, index) == 0)
      mail.entries.push_back(index);
  }
  if (mail.entries.size() >= mail.entry_count) {
    mail.state = SubmittedMail::State::kQueued;
    mail.changed = now;
    mail.hold = HoldReason::kNone;
    mail.refusal.clear();
    co_return co_await outbox_->Put(&entry_, base::WallTime::duration(0));
  }
  CO_RETURN_IF_ERROR(co_await DeferOrHold());
  co_return co_await CloseTicket(world_->mail, mail.ticket, {});
}

Task<Result<std::vector<std::pair<replog::Index, TicketMark>>>> HandOver::ListMarks() const {
  gateway::Client* const client = world_->mail;
  const auto list = [client] { return client->SettledOpenAnswersOf(queue::kTicketPartition); };
  ASSIGN_OR_CO_RETURN(const std::vector<replog::OpenAnswer> answers, co_await async::RunOn(client->home(), list));
  std::vector<std::pair<replog::Index, TicketMark>> marks;
  for (const replog::OpenAnswer& answer : answers) {
    std::optional<TicketMark> mark = TicketMark::Decode(answer.mark);
    if (mark && mark->mail == entry_.number()) marks.emplace_back(answer.index, *std::move(mark));
  }
  co_return marks;
}

}  // namespace jmap
