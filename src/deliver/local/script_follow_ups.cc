#include "deliver/local/script_follow_ups.h"

#include <algorithm>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "accounts/footers.h"
#include "accounts/sending_rule.h"
#include "base/log.h"
#include "base/random.h"
#include "deliver/courier.h"
#include "deliver/local/archive_copies.h"
#include "deliver/local/script_sending.h"
#include "mail/ascii.h"
#include "mail/delivery_status.h"
#include "mail/envelope/personal_verdict.h"
#include "mail/footer/footer.h"
#include "mail/header/header.h"
#include "routing/outside.h"
#include "sieve/reply_rules.h"
#include "smtp/submission/submission.h"

namespace deliver {
namespace {

using async::Task;
using base::Result;

// Redirects have the first slots.
constexpr std::uint8_t kLastRedirectSlot = sieve::kRedirectedMailsMax - 1;
constexpr std::uint8_t kFirstNotificationSlot = kLastRedirectSlot + 1;
constexpr std::uint8_t kVacationSlot = kFirstNotificationSlot + sieve::kNotificationsMax;
constexpr std::uint8_t kReportSlot = kVacationSlot + 1;
static_assert(kReportSlot < queue::MailQueue::kFollowUpSlots);
// The copies for a hold have the delivery ids of groups that no script's actions reach, one for each slot.
constexpr std::uint32_t kFirstHoldGroup = UINT32_MAX / CopyGroup::kIdsEach - queue::MailQueue::kFollowUpSlots;

// No sender or script can write this field, so mail clients can tell the report by it.
constexpr std::string_view kReportField = "X-Sieve-Report: failure\r\n";
constexpr std::string_view kListTooLarge = "a script cannot send to so large a list";
constexpr std::chrono::hours kBetweenReports{24};
constexpr std::chrono::hours kRedirectsRemembered{1};

mail::Address StoredAddress(const std::string& text) {
  return mail::Address::Parse(text, mail::kStoredAddress).value_or(mail::Address{.local = text});
}

bool NeedsSmtpUtf8(const std::vector<mail::Recipient>& recipients) {
  return std::ranges::any_of(recipients, [](const mail::Recipient& one) { return !mail::IsAscii(one.address); });
}

bool IsAdded(const mail::Recipient& recipient) {
  return mail::RulesOf(recipient.role).is_hidden_from_sender;
}

void AddOnce(mail::Recipient recipient, std::vector<mail::Recipient>* recipients) {
  const auto is_same = [&recipient](const mail::Recipient& other) {
    return other.address == recipient.address && IsAdded(other) == IsAdded(recipient);
  };
  if (std::ranges::none_of(*recipients, is_same)) recipients->push_back(std::move(recipient));
}

std::vector<mail::Address> AddressesOf(const sieve::Action& action) {
  if (const auto* const redirect = std::get_if<sieve::Redirect>(&action.what)) return {redirect->to};
  const auto* const notify = std::get_if<sieve::Notify>(&action.what);
  if (notify == nullptr) return {};
  std::vector<mail::Address> addresses = notify->mailto.to;
  addresses.insert(addresses.end(), notify->mailto.cc.begin(), notify->mailto.cc.end());
  return addresses;
}

}  // namespace

Task<Result<std::string>> ScriptFollowUps::ResolveRecipients(const sieve::Action* action) {
  const std::vector<mail::Address> addresses = AddressesOf(*action);
  if (addresses.empty()) co_return std::string();
  smtp::Submission submission({world_->submission_settings, world_->submission_services, mail_->account, {}},
                              {.null_path = true, .smtputf8 = true});
  submission.recipients()->IgnoreSenderRules();
  const bool is_redirect = std::holds_alternative<sieve::Redirect>(action->what);
  if (action->header != nullptr) {
    ASSIGN_OR_CO_RETURN(std::string refusal, co_await WhyAuthorsAreRefused(action->header.get()));
    if (!refusal.empty()) co_return refusal;
  }
  const mail::Recipient& before = mail_->claim->envelope.recipients[mail_->recipient];
  const std::string original = is_redirect ? before.original : "";
  for (const mail::Address& address : addresses) {
    const smtp::RcptTo rcpt{.recipient = address, .original = original};
    const smtp::Recipients::Added added = co_await submission.recipients()->Add(&rcpt);
    if (added) continue;
    // Only a failed lookup passes by itself. For any other reason the mail should not wait.
    if (added.error().IsTransientSystemError())
      co_return base::Error(base::Errc::kBusy, "look up " + address.ToString());
    co_return fmt::format("{} is refused: {}", address.ToString(), added.error().text);
  }
  if (!submission.transaction().FitsOneEntry()) co_return std::string(kListTooLarge);
  if (submission.transaction().outside_subscriber_count() > 0) leads_outside_.insert(action);
  std::vector<mail::Recipient>& recipients = recipients_of_[action];
  for (const smtp::Accepted& accepted : submission.transaction().recipients()) {
    const auto address = StoredAddress(accepted.recipient.address);
    if (routing::IsOutside(*world_->tables(), address)) leads_outside_.insert(action);
    // A report must not tell the sender the name of the alias that the script has named.
    mail::Recipient recipient{.address = accepted.recipient.address,
                              .original = original.empty() ? "" : accepted.recipient.original,
                              .sent_to = accepted.recipient.sent_to,
                              .role = accepted.recipient.role};
    AddOnce(std::move(recipient), &recipients);
  }
  if (!action->origin.is_site)
    CO_RETURN_IF_ERROR(co_await AddSentCopy(world_->runner->client(), &evaluation_->job(), &recipients));
  if (recipients.size() > smtp::Transaction::kRecipientsPerEntryMax) co_return std::string(kListTooLarge);
  const bool may_share_slot = is_redirect && resolved_redirects_++ >= kLastRedirectSlot;
  co_return !may_share_slot || ReserveRoomInLastSlot(recipients) ? "" : "a script cannot send to so many lists";
}

// The first has been found to fit by itself.
bool ScriptFollowUps::ReserveRoomInLastSlot(const std::vector<mail::Recipient>& recipients) {
  constexpr std::size_t kBytesOfLengths = 8;
  const bool is_first = further_count_ == 0;
  further_count_ += recipients.size();
  if (!recipients.empty()) further_bytes_ += recipients.front().sent_to.size();
  for (const mail::Recipient& one : recipients)
    further_bytes_ += one.address.size() + one.original.size() + kBytesOfLengths;
  return is_first || (further_count_ <= smtp::Transaction::kRecipientsPerEntryMax &&
                      further_bytes_ <= smtp::Transaction::kRecipientBytesMax);
}

// The mail leaves with our signature or our SPF, and reaches colleagues with the verdict of the original.
Task<Result<std::string>> ScriptFollowUps::WhyAuthorsAreRefused(const sieve::EditedHeader* header) const {
  for (const std::string& author : header->authors) {
    const auto mailbox = sieve::ParseMailbox(author);
    if (!mailbox) co_return mailbox.error().message();
    const std::optional<smtp::Refusal> refusal = co_await CheckSender(mailbox->address);
    if (!refusal) continue;
    if (refusal->IsTransientSystemError())
      co_return base::Error(base::Errc::kBusy, "look up " + mailbox->address.ToString());
    co_return fmt::format("{} may not send as {}", mail_->account, mailbox->address.ToString());
  }
  co_return std::string();
}

Task<std::optional<smtp::Refusal>> ScriptFollowUps::CheckSender(mail::Address sender) const {
  smtp::Submission submission({world_->submission_settings, world_->submission_services, mail_->account, {}},
                              {.sender = std::move(sender)});
  co_return co_await submission.CheckSender(/*needs_right=*/true);
}

// "Outside" goes by the final recipients, so an alias or a list here is no way around a policy.
Task<Result<std::string>> ScriptFollowUps::WhyNotForwarded(const sieve::Action* action) const {
  if (action->origin.is_site) co_return std::string();
  const mail::Envelope& envelope = mail_->claim->envelope;
  const std::vector<mail::Address> addresses = AddressesOf(*action);
  const bool sends = !addresses.empty() || std::holds_alternative<sieve::Vacation>(action->what);
  if (sends && mail::RulesOf(envelope.recipients[mail_->recipient].role).scripts != mail::RoleRules::Scripts::kAll)
    co_return "a copy of sent mail";
  if (leads_outside_.contains(action)) {
    ASSIGN_OR_CO_RETURN(const auto rule, co_await accounts::SendingRule::Find(world_->runner->client(), &envelope));
    if (!rule.AllowsAll()) co_return "its sender may write only to colleagues";
  }
  for (const mail::Address& address : addresses) {
    ASSIGN_OR_CO_RETURN(std::string why, co_await world_->why_no_forwarding(&evaluation_->job(), address.CanonicalKey(),
                                                                            leads_outside_.contains(action)));
    if (!why.empty()) co_return why;
  }
  co_return std::string();
}

Task<Result<std::string>> ScriptFollowUps::Send(const sieve::Action* action) {
  if (const auto* const vacation = std::get_if<sieve::Vacation>(&action->what))
    co_return co_await Reply(action, vacation);
  if (const auto* const notify = std::get_if<sieve::Notify>(&action->what)) {
    const auto named = std::ranges::count_if(recipients_of_.at(action), std::not_fn(IsAdded));
    if (std::string refusal = co_await Admit(action, static_cast<std::size_t>(named)); !refusal.empty()) {
      notifications_ += 1;  // The next one must have the same slot in each attempt.
      co_return refusal;
    }
    CO_RETURN_IF_ERROR(co_await Notify(notify, recipients_of_.at(action)));
  }
  if (std::holds_alternative<sieve::Redirect>(action->what)) co_return co_await RedirectOnce(action);
  co_return std::string();
}

Task<std::string> ScriptFollowUps::Admit(const sieve::Action* action, std::size_t recipients) const {
  if (action->origin.is_site) co_return "";
  co_return co_await AdmitScriptMail(world_->submission_services, &evaluation_->job(), recipients);
}

Task<Result<>> ScriptFollowUps::SendFurtherRedirects() {
  if (further_recipients_.empty()) co_return Result<>();
  co_return co_await Redirect(kLastRedirectSlot, std::move(further_recipients_), further_header_);
}

Task<Result<>> ScriptFollowUps::ReportFailure(const sieve::Failure* failure) {
  world_->metrics.failures->Add();
  const sieve::Job& job = evaluation_->job();
  base::LogWarning("sieve_failed", {{"id", job.envelope->id},
                                    {"account", job.address},
                                    {"owner", failure->origin.is_site ? "site" : "user"},
                                    {"error", sieve::Describe(*failure)}});
  if (failure->origin.is_site) co_return Result<>();
  const sieve::TrackedId report{.id = fmt::format("report {}", job.account.script_revision), .period = kBetweenReports};
  ASSIGN_OR_CO_RETURN(const bool is_due, co_await evaluation_->seen().Insert(sieve::SeenIds::Kind::kReplies, report));
  if (!is_due) co_return Result<>();
  sieve::Letterhead head = co_await LetterheadFor("");
  head.from = {"Mail system", {.local = "postmaster", .domain = StoredAddress(job.address).domain}};
  queue::OwnMail own{.origin = mail::Origin::kRuleReport,
                     .id = head.id,
                     .recipients = {{.address = job.address}},
                     .fields = std::string(kReportField),
                     .text = sieve::ComposeFailureReport(head, *failure, job.address, evaluation_->message())};
  co_return co_await Queue(kReportSlot, std::move(own));
}

// An account can get a mail several times, by two addresses or by the redirects of others. Passing on each of them
// would multiply it among accounts that redirect to each other.
Task<Result<std::string>> ScriptFollowUps::RedirectOnce(const sieve::Action* action) {
  const mail::Address& to = std::get<sieve::Redirect>(action->what).to;
  const mail::Envelope& envelope = mail_->claim->envelope;
  const auto slot = static_cast<std::uint8_t>(std::min<std::size_t>(redirects_++, kLastRedirectSlot));
  const bool may_repeat = envelope.recipients.size() > 1 || !envelope.redirectors.empty();
  const sieve::TrackedId sent{.id = "redirect " + envelope.id + " " + to.CanonicalKey(),
                              .period = kRedirectsRemembered};
  if (may_repeat) {
    const sieve::SeenIds& seen = evaluation_->seen();
    ASSIGN_OR_CO_RETURN(const bool is_first, co_await seen.Insert(sieve::SeenIds::Kind::kReplies, sent));
    // Insert() also says no if the account has no room to remember it.
    if (!is_first) {
      ASSIGN_OR_CO_RETURN(const bool is_sent, co_await seen.Contains(sieve::SeenIds::Kind::kReplies, sent.id));
      if (is_sent) co_return "not sent: already redirected";
    }
  }
  if (needs_way_back_ && !action->origin.is_site) {
    std::vector<mail::Recipient>& targets = recipients_of_.at(action);
    const auto first = std::ranges::find(targets, mail::Role::kAddressee, &mail::Recipient::role);
    needs_way_back_ = first == targets.end();
    if (!needs_way_back_) first->role = mail::Role::kForwarded;
  }
  if (slot < kLastRedirectSlot) {
    CO_RETURN_IF_ERROR(co_await Redirect(slot, recipients_of_.at(action), action->header.get()));
    co_return std::string();
  }
  further_header_ = action->header.get();
  for (const mail::Recipient& recipient : recipients_of_.at(action)) AddOnce(recipient, &further_recipients_);
  co_return std::string();
}

// The envelope stays as it came, as for an alias, so that the mail gets SRS and ARC when it leaves.
Task<Result<>> ScriptFollowUps::Redirect(std::uint8_t slot, std::vector<mail::Recipient> recipients,
                                         const sieve::EditedHeader* header) {
  const queue::Claim& claim = *mail_->claim;
  const mail::Recipient& before = claim.envelope.recipients[mail_->recipient];
  queue::Notice notice{.envelope = claim.envelope};
  mail::Envelope& envelope = notice.envelope;
  envelope.cls = ClassOfOnwardMail(claim);
  mail::DropPersonalVerdict(&envelope);
  envelope.fields += fmt::format("{}: {}\r\n", sieve::kRedirectedField, mail_->account);
  envelope.redirectors.push_back(mail_->account);
  envelope.owner = {evaluation_->job().account.id, mail_->account};
  envelope.aliases = {before.address};
  envelope.recipients = std::move(recipients);
  envelope.smtputf8 = envelope.smtputf8 || NeedsSmtpUtf8(envelope.recipients);
  for (mail::Recipient& recipient : envelope.recipients) {
    if (IsAdded(recipient)) continue;
    // The sender hears of the success from this delivery, and must not learn the address from a second report.
    recipient.notify =
        before.notify == mail::kNotifySuccess ? mail::kNotifyNever : before.notify & ~mail::kNotifySuccess;
  }
  const auto copy = [&](replog::BodyWriter writer) { return mail_->bytes->Copy(claim.cls, std::move(writer), header); };
  CO_RETURN_IF_ERROR(co_await KeepSent(slot, &envelope, copy));
  has_kept_original_ = has_kept_original_ || header == nullptr;
  ASSIGN_OR_CO_RETURN(notice.body, co_await copy(world_->queue->NewNoticeBody()));
  CO_RETURN_IF_ERROR(co_await world_->queue->FollowUp(claim.id, mail_->recipient, slot, std::move(notice)));
  world_->metrics.redirects->Add();
  co_return Result<>();
}

Task<Result<std::string>> ScriptFollowUps::Reply(const sieve::Action* action, const sieve::Vacation* vacation) {
  const mail::Address to = StoredAddress(mail_->claim->envelope.sender);
  std::vector<mail::Recipient> recipients = co_await world_->recipients_of(to.ToString());
  ASSIGN_OR_CO_RETURN(std::string why,
                      co_await WhyNoReplyTo(world_->submission_services, &evaluation_->job(), recipients));
  if (!why.empty()) co_return why;
  const sieve::Letterhead head = co_await LetterheadFor(vacation->from);
  // These can fail, so they come before the sender counts as answered.
  if (!action->origin.is_site)
    CO_RETURN_IF_ERROR(co_await AddSentCopy(world_->runner->client(), &evaluation_->job(), &recipients));
  const auto author = accounts::Author::Of(*world_->tables(), head.from.address.ToString(), mail_->account);
  ASSIGN_OR_CO_RETURN(const mail::Footer footer,
                      co_await accounts::FindFooter(world_->runner->client(), accounts::kFooterSettings, author));
  if (vacation->period.count() > 0) {
    // Before the reply is queued, so that of two mails that arrive together only one gets it.
    const sieve::TrackedId reply{.id = to.CanonicalKey() + "\n" + vacation->handle, .period = vacation->period};
    ASSIGN_OR_CO_RETURN(const bool is_due, co_await evaluation_->seen().Insert(sieve::SeenIds::Kind::kReplies, reply));
    if (!is_due) co_return "not sent: already answered";
  }
  if (std::string refusal = co_await Admit(action, 1); !refusal.empty()) co_return refusal;
  queue::OwnMail own{.origin = mail::Origin::kRule, .id = head.id, .recipients = std::move(recipients)};
  own.text = sieve::ComposeVacation(head, *vacation, to, evaluation_->message());
  if (!footer.empty()) own.fields = mail::AddFooter(footer, &own.text).EnvelopeField();
  CO_RETURN_IF_ERROR(co_await Queue(kVacationSlot, std::move(own)));
  world_->metrics.vacation_replies->Add();
  co_return std::string();
}

Task<Result<>> ScriptFollowUps::Notify(const sieve::Notify* notify, std::vector<mail::Recipient> recipients) {
  const sieve::Letterhead head = co_await LetterheadFor(notify->from);
  queue::OwnMail own{.origin = mail::Origin::kRule,
                     .id = head.id,
                     .recipients = std::move(recipients),
                     .text = sieve::ComposeNotification(head, *notify, mail_->account, evaluation_->message())};
  // RFC 5436 §2.7.
  if (!mail_->claim->envelope.sender.empty()) own.sender = head.from.address.ToString();
  CO_RETURN_IF_ERROR(co_await Queue(kFirstNotificationSlot + notifications_++, std::move(own)));
  world_->metrics.notifications->Add();
  co_return Result<>();
}

Task<Result<>> ScriptFollowUps::Queue(std::uint8_t slot, queue::OwnMail own) {
  own.now = evaluation_->job().now;
  const bool is_of_rule = own.origin == mail::Origin::kRule;
  if (is_of_rule) own.owner = {evaluation_->job().account.id, mail_->account};
  ASSIGN_OR_CO_RETURN(queue::Notice notice, co_await queue::Originate(own, world_->queue->NewNoticeBody()));
  if (is_of_rule)
    CO_RETURN_IF_ERROR(
        co_await KeepSent(slot, &notice.envelope, std::bind_front(accounts::WriteText, std::move(own.text))));
  co_return co_await world_->queue->FollowUp(mail_->claim->id, mail_->recipient, slot, std::move(notice));
}

Task<Result<>> ScriptFollowUps::KeepReceived() const {
  if (has_kept_original_) co_return Result<>();
  accounts::HoldCopy copy = HoldCopyFor(queue::MailQueue::kFollowUpSlots);
  copy.direction = accounts::HoldCopy::Direction::kReceived;
  copy.fields = mail_->prefix;
  copy.write_body = [this](replog::BodyWriter writer) {
    return mail_->bytes->Copy(mail_->claim->cls, std::move(writer));
  };
  co_return co_await accounts::KeepCopyIfHeld(world_->runner->client(), std::move(copy));
}

Task<Result<>> ScriptFollowUps::KeepSent(std::uint8_t slot, const mail::Envelope* envelope,
                                         accounts::HoldCopy::WriteBody write_body) const {
  if (!accounts::MayHaveHolds(*world_->runner->client())) co_return Result<>();
  accounts::HoldCopy copy = HoldCopyFor(slot);
  copy.fields = smtp::RecordForSender(*world_->tables(), EnvelopeToRecord(*envelope, {}, /*is_ours=*/false));
  if (!envelope->redirectors.empty()) copy.fields += mail_->prefix;
  copy.write_body = std::move(write_body);
  co_return co_await accounts::KeepCopyIfHeld(world_->runner->client(), std::move(copy));
}

accounts::HoldCopy ScriptFollowUps::HoldCopyFor(std::uint32_t slot) const {
  const sieve::Job& job = evaluation_->job();
  return {.account = {.id = job.account.id, .address = job.address},
          .time = job.now,
          .delivery_id = mail_->claim->DeliveryIdOf(mail_->recipient + (kFirstHoldGroup + slot) * CopyGroup::kIdsEach),
          .need = mffs::Need::kAccepted};
}

// We sign these mails, so the author can only be an address that the account could also send as.
Task<sieve::Letterhead> ScriptFollowUps::LetterheadFor(std::string from) const {
  const sieve::Job& job = evaluation_->job();
  sieve::Letterhead head{.from = {"", StoredAddress(job.address)}, .id = base::RandomHex(8), .now = job.now};
  // Who wrote to an alias of the user hears from that, and does not learn the name of the account.
  const std::string& original = job.envelope->recipients[job.recipient].original;
  const auto alias = sieve::ParseMailbox(mail::FromXtext(original.substr(original.find(';') + 1)));
  if (alias && evaluation_->IsOwn(alias->address)) head.from.address = alias->address;
  if (const auto wanted = sieve::ParseMailbox(from)) {
    head.from.name = wanted->name;
    if (!co_await CheckSender(wanted->address)) head.from.address = wanted->address;
  }
  co_return head;
}

}  // namespace deliver
