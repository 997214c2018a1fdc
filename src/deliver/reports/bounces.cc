#include "deliver/reports/bounces.h"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/check.h"
#include "base/checked_clock.h"
#include "base/log.h"
#include "base/random.h"
#include "filter/evidence.h"
#include "mail/address/address.h"
#include "mail/address/address_domain.h"
#include "mail/ascii.h"
#include "queue/decision.h"
#include "queue/own_mail.h"

namespace deliver {
namespace {

std::string KeyOf(const std::string& address) {
  const auto parsed = mail::Address::Parse(address, mail::kStoredAddress);
  return parsed ? parsed->CanonicalKey() : address;
}

std::uint8_t NotifyOf(const queue::Claim& claim, std::uint32_t recipient) {
  return claim.envelope.recipients[recipient].notify;
}

// Its sender is most often somebody who never sent it: to answer would make us the spammer. Who has logged in is
// known to have sent it.
bool IsSenderDoubtful(const queue::Claim& claim) {
  if (!claim.envelope.auth_account.empty()) return false;
  return claim.cls == mail::Class::kSuspect || claim.cls == mail::Class::kHeld;
}

// Whether a user who has logged in has named the recipients. The address of a redirect is another user's choice.
bool IsChoiceOfUser(const mail::Envelope& envelope) {
  return !envelope.auth_account.empty() && envelope.redirectors.empty();
}

bool HasFailed(const queue::RecipientOutcome& outcome) {
  return outcome.outcome == queue::Outcome::kRetryLater || outcome.outcome == queue::Outcome::kRejected;
}

// RFC 3463 §3.2.
bool IsUnknownRecipient(const queue::RecipientOutcome& outcome) {
  return outcome.outcome == queue::Outcome::kRejected && outcome.status == "5.1.1";
}

std::optional<mail::DsnAction> ActionOf(queue::Handover handover) {
  switch (handover) {
    case queue::Handover::kDelivered:
      return mail::DsnAction::kDelivered;
    case queue::Handover::kRelayed:
      return mail::DsnAction::kRelayed;
    case queue::Handover::kRelayedWithDsn:
      break;
  }
  return std::nullopt;
}

// The address of ours that the sender has written to. A redirect keeps the ORCPT that an alias has left.
std::string NameAtSender(const mail::Recipient& recipient, const std::vector<std::string>& redirectors) {
  if (redirectors.empty()) return mail::SentTo(recipient);
  if (recipient.original.empty()) return redirectors.front();
  return mail::FromXtext(recipient.original.substr(recipient.original.find(';') + 1));
}

// Our own words about a mailbox beside the named one, or the answer of a mailbox or its script. Others may name a host
// or an address.
bool IsDiscreet(const mail::DsnRecipient& told, const std::string& name, bool is_of_mailbox) {
  if (!told.remote_mta.empty()) return false;
  if (is_of_mailbox) return true;
  return mail::EqualsIgnoreCase(mail::DomainOf(told.address), mail::DomainOf(name)) && !told.answer.contains('@');
}

// RFC 3463 §3.2. The two exceptions are about the sender's address.
bool IsOfBadDestination(std::string_view status) {
  const std::string_view rest = status.substr(1);
  return rest.starts_with(".1.") && rest != ".1.7" && rest != ".1.8";
}

// Senders read the answer in traces and bounces, so an internal error keeps only the last part of each path.
void HideFolders(queue::RecipientOutcome& outcome) {
  std::string& answer = outcome.answer;
  const bool is_internal = outcome.remote_mta.empty() && outcome.status == "4.3.0";
  if (!is_internal && !queue::LacksSpace(outcome)) return;
  for (std::size_t at = answer.find('/', 1); at != std::string::npos; at = answer.find('/', at + 1)) {
    if (!std::string_view(" '\"(").contains(answer[at - 1])) continue;
    answer.erase(at, answer.rfind('/', answer.find(' ', at)) + 1 - at);
  }
}

bool SaysTheSame(const mail::DsnRecipient& a, const mail::DsnRecipient& b) {
  return std::tie(a.address, a.original, a.action, a.status, a.answer) ==
         std::tie(b.address, b.original, b.action, b.status, b.answer);
}

}  // namespace

Bounces::Bounces(queue::MailQueue* queue, const base::Clock* clock, NoticesOptions options)
    : queue_(queue), clock_(clock), options_(std::move(options)), postmaster_key_(KeyOf(options_.postmaster)) {}

void Bounces::SetPostmaster(std::string postmaster) {
  postmaster_key_ = KeyOf(postmaster);
  options_.postmaster = std::move(postmaster);
}

async::Task<base::Result<>> Bounces::Record(queue::Claim claim, std::vector<queue::RecipientOutcome> outcomes) {
  std::ranges::for_each(outcomes, HideFolders);
  std::vector<queue::Decision> decisions = queue_->Decide(claim, outcomes);
  if (options_.on_unknown_recipient && IsChoiceOfUser(claim.envelope)) {
    const auto unknown = std::ranges::count_if(outcomes, IsUnknownRecipient);
    for (std::ptrdiff_t i = 0; i < unknown; ++i) options_.on_unknown_recipient(claim.envelope.auth_account);
  }
  std::vector<mail::DsnRecipient> told;
  for (std::size_t i = 0; i < decisions.size(); ++i) {
    const mail::Recipient& recipient = claim.envelope.recipients[outcomes[i].recipient];
    if (HoldFailedCopy(recipient.role, outcomes[i], &decisions[i])) continue;
    if (HasFailed(outcomes[i]) && co_await KeepsForwarded(&claim, &decisions[i])) continue;
    if (mail::RulesOf(recipient.role).is_hidden_from_sender) continue;
    const std::optional<mail::DsnAction> action = Settle(claim, outcomes[i], &decisions[i]);
    if (!action.has_value()) continue;
    decisions[i].told = true;
    mail::DsnRecipient report{
        .address = recipient.address,
        .original = recipient.original,
        .action = *action,
        .status = decisions[i].gave_up ? std::string(queue::kDeliveryTimeExpired) : outcomes[i].status,
        .remote_mta = outcomes[i].remote_mta,
        .answer = Render(outcomes[i].ToAttempt(), queue::Reader::kSender)};
    co_await HideTarget(&claim.envelope, &outcomes[i], &report);
    if (std::ranges::none_of(told, std::bind_front(SaysTheSame, std::cref(report)))) told.push_back(std::move(report));
  }
  std::optional<queue::Notice> notice;
  if (!told.empty()) notice = co_await Write(&claim, std::move(told));
  co_return co_await queue_->Record(std::move(claim), std::move(decisions), std::move(notice));
}

std::vector<queue::RecipientOutcome> Bounces::HoldCopiesOfFormerArchives(const queue::Claim& claim) const {
  std::vector<queue::RecipientOutcome> outcomes;
  if (!claim.was_released || !options_.is_still_archive) return outcomes;
  for (const std::uint32_t recipient : claim.recipients) {
    const mail::Recipient& copy = claim.envelope.recipients[recipient];
    if (copy.role != mail::Role::kArchive || options_.is_still_archive(claim.envelope, copy)) continue;
    outcomes.push_back({.recipient = recipient,
                        .outcome = queue::Outcome::kQuarantined,
                        .answer = "this address is no longer an archive",
                        .hold = queue::Hold::kFailedArchiveCopy});
  }
  return outcomes;
}

bool Bounces::HoldFailedCopy(mail::Role role, const queue::RecipientOutcome& outcome, queue::Decision* decision) const {
  if (!HasFailed(outcome) || !mail::RulesOf(role).is_held_on_failure) return false;
  const bool is_archive = mail::IsArchive(role);
  // A deferral notes it too, because an old envelope does not tell the copy once its archive is unset.
  if (role == mail::Role::kArchive) decision->attempt.failed_copy = queue::FailedCopy::kArchive;
  if (decision->state != queue::RecipientState::kHeld) return false;
  decision->attempt.failed_copy = is_archive ? queue::FailedCopy::kArchive : queue::FailedCopy::kSentMail;
  decision->attempt.hold = is_archive ? queue::Hold::kFailedArchiveCopy : queue::Hold::kFailedCopy;
  if (is_archive && options_.metrics.failed_archive_copies != nullptr) options_.metrics.failed_archive_copies->Add();
  return true;
}

async::Task<bool> Bounces::KeepsForwarded(const queue::Claim* claim, queue::Decision* decision) const {
  constexpr std::chrono::minutes kRetryAfter{5};
  if (decision->state != queue::RecipientState::kHeld || !options_.return_to_forwarder) co_return false;
  const base::Result<bool> is_kept = co_await options_.return_to_forwarder(claim, decision->recipient);
  if (is_kept && !*is_kept) co_return false;
  decision->state = is_kept ? queue::RecipientState::kBounced : queue::RecipientState::kWaiting;
  decision->attempt.hold.reset();
  if (is_kept) {
    decision->attempt.answer += "; the mail stays with the account that forwards it";
  } else {
    decision->next_attempt = clock_->WallNow() + kRetryAfter;
  }
  co_return true;
}

std::optional<mail::DsnAction> Bounces::Settle(const queue::Claim& claim, const queue::RecipientOutcome& outcome,
                                               queue::Decision* decision) const {
  if (IsSenderDoubtful(claim) || outcome.outcome == queue::Outcome::kQuarantined) return std::nullopt;
  // Asked last, because most outcomes need no notice anyway.
  const auto is_forged = [&claim] {
    return filter::sender::IsSenderForged(filter::ChecksOf(claim.envelope), claim.envelope.sender);
  };
  if (decision->state == queue::RecipientState::kHeld) {
    if (!is_forged()) return SettleFailure(claim, decision);
    decision->attempt.cause = queue::Cause::kForgedSender;
    return std::nullopt;
  }
  if (claim.envelope.sender.empty()) return std::nullopt;
  const std::uint8_t notify = NotifyOf(claim, outcome.recipient);
  if (decision->state == queue::RecipientState::kDelivered) {
    return (notify & mail::kNotifySuccess) != 0 && !is_forged() ? ActionOf(outcome.handover) : std::nullopt;
  }
  const bool is_late =
      options_.delay_notice_after.count() > 0 && base::AgeOf(*clock_, claim.queued_at) >= options_.delay_notice_after;
  // RFC 3461 §4.1 leaves it to us where nothing was asked. People who write here want to know; the world's mailing
  // programs do not.
  const bool is_wanted = (notify & mail::kNotifyDelay) != 0 || (notify == 0 && IsChoiceOfUser(claim.envelope));
  if (!is_late || !is_wanted || decision->was_told_of_delay || is_forged()) return std::nullopt;
  return mail::DsnAction::kDelayed;
}

std::optional<mail::DsnAction> Bounces::SettleFailure(const queue::Claim& claim, queue::Decision* decision) const {
  const mail::Recipient& recipient = claim.envelope.recipients[decision->recipient];
  const std::uint8_t notify = NotifyOf(claim, decision->recipient);
  if (notify != 0 && (notify & mail::kNotifyFailure) == 0) {
    // RFC 3461 §4.1: the sender wants no word of it, and nobody else waits for it.
    decision->state = queue::RecipientState::kBounced;
    base::LogWarning("mail_dropped", {{"id", claim.envelope.id},
                                      {"queue_id", claim.id.ToString()},
                                      {"from", claim.envelope.sender},
                                      {"to", recipient.address},
                                      {"reason", queue::Render(decision->attempt, queue::Reader::kAdministrator)},
                                      {"why", "its sender asked for no bounce"}});
    return std::nullopt;
  }
  // RFC 5321 §6.1: nobody is told of a notice that fails, but the postmaster; and nobody of his.
  if (claim.envelope.sender.empty() && IsPostmaster(claim.envelope, recipient)) return std::nullopt;
  decision->state = queue::RecipientState::kBounced;
  return mail::DsnAction::kFailed;
}

async::Task<void> Bounces::HideTarget(const mail::Envelope* envelope, const queue::RecipientOutcome* outcome,
                                      mail::DsnRecipient* told) const {
  const std::vector<std::string>& redirectors = envelope->redirectors;
  std::string name = NameAtSender(envelope->recipients[outcome->recipient], redirectors);
  if (envelope->sender.empty() || KeyOf(name) == KeyOf(told->address)) co_return;
  std::string owner;
  if (options_.owner_of) owner = co_await options_.owner_of(name);
  if (KeyOf(owner) == KeyOf(envelope->sender)) {
    if (redirectors.empty()) co_return;
    name = redirectors.front();
  }
  told->status = mail::StatusCodeOf(*told);
  const bool is_of_mailbox = outcome->filing != queue::Filing::kNone || !outcome->actions.empty();
  if (!IsDiscreet(*told, name, is_of_mailbox)) {
    const bool is_bad = told->action == mail::DsnAction::kFailed || told->action == mail::DsnAction::kDelayed;
    told->answer = is_bad ? "this address passes its mail on, and one of its targets has not taken it" : "";
    // The named address is right, so nobody shall look for a typing mistake in it, or take it off a list.
    if (IsOfBadDestination(told->status)) told->status.replace(1, std::string::npos, ".0.0");
  }
  told->remote_mta.clear();
  told->address = std::move(name);
}

// A postmaster may be an alias, which may lead elsewhere by now: then only the origin tells that a notice was his.
bool Bounces::IsPostmaster(const mail::Envelope& envelope, const mail::Recipient& recipient) const {
  return envelope.origin == mail::Origin::kPostmasterNotice || KeyOf(recipient.address) == postmaster_key_;
}

async::Task<std::vector<mail::Recipient>> Bounces::RecipientsOf(std::string address, bool is_postmaster) {
  std::vector<mail::Recipient> recipients;
  if (options_.recipients_of) {
    recipients = co_await options_.recipients_of(std::move(address));
  } else {
    recipients.push_back({.address = std::move(address)});
  }
  if (is_postmaster) {
    for (mail::Recipient& recipient : recipients) recipient.original = "rfc822;postmaster@" + options_.hostname;
  }
  co_return recipients;
}

async::Task<std::optional<queue::Notice>> Bounces::Write(const queue::Claim* claim,
                                                         std::vector<mail::DsnRecipient> recipients) {
  const bool to_postmaster = claim->envelope.sender.empty();
  base::Result<std::optional<std::string>> sender = claim->envelope.sender;
  if (!to_postmaster && options_.follow_sender)
    sender = co_await options_.follow_sender(claim->envelope.sender, claim->queued_at);
  if (!sender) co_return std::nullopt;
  const std::optional<std::string> told = to_postmaster ? std::nullopt : *std::move(sender);
  // RFC 3461 §4.3: RET is for failures.
  const bool has_failure =
      std::ranges::any_of(recipients, [](const auto& one) { return one.action == mail::DsnAction::kFailed; });
  const bool whole = has_failure && claim->envelope.dsn_return == mail::DsnReturn::kFull &&
                     claim->envelope.body != mail::BodyType::kBinary &&
                     claim->body.size_bytes <= options_.whole_mail_bytes_max;
  const std::string original = co_await ReadOriginal(claim, whole);
  const base::WallTime now = clock_->WallNow();
  mail::DeliveryStatus status{.hostname = options_.hostname,
                              .to = to_postmaster ? options_.postmaster : claim->envelope.sender,
                              .id = base::RandomHex(8),
                              .now = now,
                              .arrival = claim->queued_at,
                              .retry_until = queue_->GivesUpAt(*claim),
                              .mail_id = claim->envelope.id,
                              .envelope_id = claim->envelope.envelope_id,
                              .to_postmaster = to_postmaster,
                              .recipients = std::move(recipients),
                              .original = original,
                              .is_whole = whole};
  queue::OwnMail own{.origin = told ? mail::Origin::kNotice : mail::Origin::kPostmasterNotice,
                     .id = status.id,
                     .now = now,
                     .text = mail::ComposeNotice(status)};
  own.recipients = co_await RecipientsOf(told.value_or(options_.postmaster), !told);
  base::Result<queue::Notice> notice = co_await queue::Originate(std::move(own), queue_->NewNoticeBody());
  if (!notice) co_return std::nullopt;
  for (const mail::DsnRecipient& recipient : status.recipients) {
    base::Counter* const counter = options_.metrics.Of(recipient.action);
    if (counter != nullptr) counter->Add();
  }
  co_return *std::move(notice);
}

async::Task<std::string> Bounces::ReadOriginal(const queue::Claim* claim, bool whole) {
  const std::uint64_t size = whole ? claim->body.size_bytes : options_.header_bytes_max;
  auto read = co_await queue_->ReadBody(*claim, 0, size);
  if (read) co_return *std::move(read);
  base::LogError("notice_without_mail", {{"queue_id", claim->id.ToString()}, {"reason", read.error().message()}});
  co_return std::string();
}

}  // namespace deliver
