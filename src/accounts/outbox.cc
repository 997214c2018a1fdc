#include "accounts/outbox.h"

#include <algorithm>
#include <charconv>
#include <iterator>

#include <fmt/format.h>

#include "accounts/lifecycle/handlers.h"
#include "accounts/login/login_state.h"
#include "base/log.h"
#include "base/random.h"
#include "gateway/blob_access.h"
#include "gateway/email_log.h"
#include "mail/address/removed_address.h"
#include "queue/ticket.h"

namespace accounts {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

namespace {

using MailState = SubmittedMail::State;
using RecipientStatus = SubmittedRecipient::Status;

constexpr base::WallTime::duration kAtOnce{0};
// After this time, bytes that have got no record are removed.
constexpr std::chrono::hours kAddingTakesMax{1};

std::string NameOfSubmission(std::string_view id) {
  return fmt::format("{}{}", SubmittedMail::kName, id);
}

Result<OutboxEntry> DecodeOutboxEntry(const store::AccountValue& value) {
  ASSIGN_OR_RETURN(auto decoded, store::DecodeValue<SubmittedMail>(value));
  return OutboxEntry{.id = value.name.substr(SubmittedMail::kName.size()),
                     .mail = std::move(decoded.record),
                     .revision = value.revision,
                     .unknown_fields = std::move(decoded.unknown_fields)};
}

// The oldest first.
Result<std::vector<OutboxEntry>> DecodeOutbox(const store::ValueListing& listing) {
  std::vector<OutboxEntry> entries;
  for (const store::AccountValue& value : listing.values) {
    ASSIGN_OR_RETURN(entries.emplace_back(), DecodeOutboxEntry(value));
  }
  std::ranges::sort(entries, {}, [](const OutboxEntry& entry) { return entry.mail.created; });
  return entries;
}

std::size_t BytesOfOutbox(const store::ValueListing& listing) {
  std::size_t bytes = 0;
  for (const store::AccountValue& value : listing.values) bytes += value.bytes.size();
  return bytes;
}

store::ValueChange ChangeOfSubmission(const OutboxEntry& entry) {
  return {.name = NameOfSubmission(entry.id),
          .bytes = base::EncodeRecord(entry.mail, entry.unknown_fields),
          .expected_revision = entry.revision};
}

std::vector<store::ValueChange> RemovalsOfSubmission(std::string_view id) {
  return {{.name = NameOfSubmission(id)},
          gateway::CancelDue(Outbox::kSendWork, id),
          gateway::CancelDue(Outbox::kForgetWork, id)};
}

Result<std::vector<store::ValueChange>> EvictionsFor(const SubmittedMail& added, const store::ValueListing& others) {
  std::size_t count = others.values.size() + 1;
  std::size_t bytes = BytesOfOutbox(others) + base::EncodeRecord(added).size();
  const auto fits = [&count, &bytes] { return count <= Outbox::kRecordsMax && bytes <= Outbox::kRecordsBytesMax; };
  std::vector<store::ValueChange> removals;
  if (fits()) return removals;
  ASSIGN_OR_RETURN(const std::vector<OutboxEntry> entries, DecodeOutbox(others));
  for (const OutboxEntry& entry : entries) {
    if (fits()) break;
    if (entry.mail.has_blob) continue;
    std::ranges::move(RemovalsOfSubmission(entry.id), std::back_inserter(removals));
    count -= 1;
    bytes -= std::min(bytes, base::EncodeRecord(entry.mail, entry.unknown_fields).size());
  }
  return removals;
}

// A lock and a removal both lock the account first, so the sender may have held the mail before their handler runs.
bool IsHeldByLockOf(HoldReason event, const SubmittedMail& mail) {
  return !mail.is_final() && mail.hold == HoldReason::kLocked &&
         (event == HoldReason::kLocked || event == HoldReason::kRemoved);
}

Task<Result<>> HoldMailOfAccount(const Site* site, HoldReason reason, AccountChange* change) {
  const Outbox outbox(site->mail, site->clock, change->account.id);
  ASSIGN_OR_CO_RETURN(const std::uint64_t held, co_await outbox.HoldAll(reason));
  if (held > 0) {
    change->Warn(fmt::format("scheduled mails of {} that are now held: {}; see `posthorn scheduled list`",
                             change->account.address, held));
  }
  co_return Result<>();
}

// Of mail that was held when it was partly queued. What stays takes little room, so no error stops the purge.
Task<Result<>> CloseTicketsOfAccount(const Site* site, AccountChange* change) {
  const Outbox outbox(site->mail, site->clock, change->account.id);
  const Result<std::vector<OutboxEntry>> entries = co_await outbox.List();
  if (!entries) co_return Result<>();
  for (const OutboxEntry& entry : *entries) {
    if (entry.mail.has_blob && !entry.mail.entries.empty())
      base::Ignore(co_await CloseTicket(site->mail, entry.mail.ticket, entry.mail.entries));
  }
  co_return Result<>();
}

}  // namespace

bool SubmittedMail::IsFinished() const {
  const bool is_followed = state == State::kQueued && is_from_client() &&
                           std::ranges::count(recipients, RecipientStatus::kQueued, &SubmittedRecipient::status) > 0;
  return !has_blob && !is_followed;
}

std::string SubmittedMail::DescribeHold() const {
  switch (hold) {
    case HoldReason::kNone:
      break;
    case HoldReason::kLocked:
      return "the account was locked";
    case HoldReason::kRemoved:
      return "the account was removed";
    case HoldReason::kSender:
      return "the account has lost the right to send it (" + refusal + ")";
    case HoldReason::kRestored:
      return "the account was restored, or recovered after a server failure, so the mail may already have been sent or canceled";
    case HoldReason::kRefused:
      return "it was refused (" + refusal + ")";
    case HoldReason::kAdministrator:
      return "an administrator has stopped it";
  }
  return {};
}

std::string OutboxEntry::NewId() {
  return fmt::format("{:016x}", base::SecureRandom64());
}

std::uint64_t OutboxEntry::number() const {
  std::uint64_t number = 0;
  std::from_chars(id.data(), id.data() + id.size(), number, 16);
  return number;
}

Task<Result<std::vector<OutboxEntry>>> Outbox::List() const {
  ASSIGN_OR_CO_RETURN(const store::ValueListing listing, co_await client_->ListValues(account_, NameOfSubmission("")));
  co_return DecodeOutbox(listing);
}

Task<Result<std::optional<OutboxEntry>>> Outbox::Find(std::string id) const {
  ASSIGN_OR_CO_RETURN(const auto value, co_await client_->GetValue(account_, NameOfSubmission(id)));
  if (!value) co_return std::nullopt;
  ASSIGN_OR_CO_RETURN(OutboxEntry entry, DecodeOutboxEntry(*value));
  co_return entry;
}

Task<Result<>> Outbox::CheckRoom() const {
  ASSIGN_OR_CO_RETURN(const store::ValueListing listing, co_await client_->ListValues(account_, NameOfSubmission("")));
  // This runs for each new mail, so the records are decoded only if their states matter.
  if (listing.values.size() < kUnsentMax && BytesOfOutbox(listing) < kRecordsBytesMax) co_return Result<>();
  ASSIGN_OR_CO_RETURN(std::vector<OutboxEntry> entries, DecodeOutbox(listing));
  std::erase_if(entries, [](const OutboxEntry& entry) { return !entry.mail.has_blob || !entry.mail.is_from_client(); });
  std::size_t bytes = 0;
  for (const OutboxEntry& entry : entries) bytes += base::EncodeRecord(entry.mail).size();
  if (entries.size() < kUnsentMax && bytes < kRecordsBytesMax) co_return Result<>();
  co_return Error(Errc::kLimit, "too many mails of this account are waiting to be sent");
}

Task<Result<std::string>> Outbox::Add(SubmittedMail mail, replog::Body bytes) const {
  OutboxEntry entry{.id = OutboxEntry::NewId(), .mail = std::move(mail)};
  ASSIGN_OR_CO_RETURN(std::vector<store::ValueChange> changes, co_await Stage(&entry, std::move(bytes)));
  ASSIGN_OR_CO_RETURN(const store::ValueListing others, co_await client_->ListValues(account_, NameOfSubmission("")));
  ASSIGN_OR_CO_RETURN(std::vector<store::ValueChange> evictions, EvictionsFor(entry.mail, others));
  std::ranges::move(evictions, std::back_inserter(changes));
  CO_RETURN_IF_ERROR(co_await Commit(std::move(changes)));
  co_return std::move(entry.id);
}

Task<Result<std::vector<store::ValueChange>>> Outbox::Stage(OutboxEntry* entry, replog::Body bytes) const {
  ASSIGN_OR_CO_RETURN(entry->mail.era, co_await gateway::EmailLog(client_, account_).Era());
  // The due time comes first, so that no crash leaves bytes that nothing would ever remove.
  const base::WallTime now = clock_->WallNow();
  std::vector reminder{gateway::ScheduleDue(kSendWork, entry->id, now + kAddingTakesMax, now)};
  ASSIGN_OR_CO_RETURN(const std::uint64_t revision, co_await client_->ChangeValues(account_, std::move(reminder)));
  const gateway::BlobAccess blobs(client_, account_, store::BlobUse::kOutgoing);
  CO_RETURN_IF_ERROR(co_await blobs.Put(entry->number(), std::move(bytes)));
  store::ValueChange due = gateway::ScheduleDue(kSendWork, entry->id, entry->mail.send_at, entry->mail.created);
  due.expected_revision = revision;
  co_return std::vector{std::move(due), ChangeOfSubmission(*entry)};
}

// The sender takes due work without a record for an interrupted creation.
Task<Result<>> Outbox::Unstage(std::vector<std::string> ids) const {
  const base::WallTime now = clock_->WallNow();
  std::vector<store::ValueChange> changes;
  for (const std::string& id : ids) changes.push_back(gateway::ScheduleDue(kSendWork, id, now, now));
  CO_RETURN_IF_ERROR(co_await client_->ChangeValues(account_, std::move(changes)));
  co_return Result<>();
}

Task<Result<>> Outbox::Cancel(std::string id, bool may_be_partly_queued) const {
  return Edit(std::move(id), std::bind_front(&Outbox::CancelEntry, this, may_be_partly_queued));
}

Task<Result<>> Outbox::CancelEntry(bool may_be_partly_queued, OutboxEntry* entry) const {
  SubmittedMail& mail = entry->mail;
  if (!mail.entries.empty() && !may_be_partly_queued) co_return Error(Errc::kExists, "the mail has been sent");
  if (mail.state == MailState::kCanceled) co_return Result<>();
  if (!mail.is_waiting()) co_return Error(Errc::kExists, "the mail is being sent, or has been");
  mail.state = MailState::kCanceled;
  mail.changed = clock_->WallNow();
  co_return co_await Put(entry, kAtOnce);
}

Task<Result<>> Outbox::Release(std::string id) const {
  return Edit(std::move(id), std::bind_front(&Outbox::ReleaseEntry, this));
}

Task<Result<>> Outbox::ReleaseEntry(OutboxEntry* entry) const {
  SubmittedMail& mail = entry->mail;
  if (mail.state != MailState::kHeld) co_return Error(Errc::kInvalid, "the mail is not held");
  ASSIGN_OR_CO_RETURN(mail.era, co_await gateway::EmailLog(client_, account_).Era());
  // Recipients that were refused are left out from now on, unless there are no others.
  const auto has_failed = [](const SubmittedRecipient& one) { return one.status == RecipientStatus::kFailed; };
  if (std::ranges::all_of(mail.recipients, has_failed)) {
    for (SubmittedRecipient& recipient : mail.recipients) recipient = {.address = recipient.address};
  }
  mail.state = MailState::kPending;
  mail.hold = HoldReason::kNone;
  mail.refusal.clear();
  mail.is_counted = false;
  mail.changed = clock_->WallNow();
  co_return co_await Put(entry, mail.send_at - mail.changed);
}

Task<Result<>> Outbox::Destroy(std::string id) const {
  return Edit(std::move(id), std::bind_front(&Outbox::DestroyEntry, this));
}

Task<Result<>> Outbox::DestroyEntry(OutboxEntry* entry) const {
  if (!entry->mail.is_final()) co_return Error(Errc::kDenied, "the mail has not been sent yet; cancel it first");
  entry->mail.is_destroyed = true;
  co_return co_await Put(entry, kAtOnce);
}

Task<Result<std::uint64_t>> Outbox::HoldAll(HoldReason reason) const {
  ASSIGN_OR_CO_RETURN(const std::vector<OutboxEntry> entries, co_await List());
  std::uint64_t held = 0;
  for (const OutboxEntry& entry : entries) {
    // An offboarding that is repeated must not hold what its first attempt has sent.
    if (entry.mail.origin == SubmittedMail::Origin::kLeaversCalendar && reason != HoldReason::kRemoved) continue;
    if (!entry.mail.may_be_held() && !IsHeldByLockOf(reason, entry.mail)) continue;
    const Result<> changed = co_await Edit(entry.id, std::bind_front(&Outbox::HoldEntry, this, reason));
    if (IsNotFound(changed)) continue;
    CO_RETURN_IF_ERROR(changed);
    held += 1;
  }
  if (held > 0) CO_RETURN_IF_ERROR(co_await UpdateHeldRow());
  co_return held;
}

Task<Result<>> Outbox::HoldEntry(HoldReason reason, OutboxEntry* entry) const {
  if (entry->mail.state == MailState::kPending) co_return co_await Hold(entry, reason);
  if (entry->mail.state != MailState::kHandingOver && !IsHeldByLockOf(reason, entry->mail)) co_return Result<>();
  if (std::exchange(entry->mail.hold, reason) == reason) co_return Result<>();
  co_return co_await Put(entry, std::nullopt);
}

Task<Result<>> Outbox::Hold(OutboxEntry* entry, HoldReason reason) const {
  entry->mail.state = MailState::kHeld;
  entry->mail.hold = reason;
  entry->mail.holds += 1;
  CO_RETURN_IF_ERROR(co_await Put(entry, kAtOnce));
  base::LogWarning("scheduled_mail_held", {{"id", entry->id},
                                           {"from", entry->mail.sender.email},
                                           {"reason", entry->mail.DescribeHold()},
                                           {"do", "see `posthorn scheduled list`"}});
  co_return Result<>();
}

Task<Result<>> Outbox::Edit(std::string id, std::function<Task<Result<>>(OutboxEntry*)> change) const {
  for (int attempt = 0; attempt < gateway::kRecordUpdateAttemptsMax; ++attempt) {
    ASSIGN_OR_CO_RETURN(std::optional<OutboxEntry> entry, co_await Find(id));
    if (!entry || entry->mail.is_destroyed) co_return Error(Errc::kNotFound, "there is no such scheduled mail");
    const SubmittedMail before = entry->mail;
    Result<> changed = co_await change(&*entry);
    const bool is_conflict = !changed && changed.error().code() == Errc::kExists && entry->mail != before;
    if (!is_conflict) co_return changed;
  }
  co_return Error(Errc::kBusy, "the scheduled mail keeps changing; try again");
}

Task<Result<>> Outbox::Put(OutboxEntry* entry, std::optional<base::WallTime::duration> wait) const {
  const base::WallTime now = clock_->WallNow();
  std::vector<store::ValueChange> changes;
  if (entry->mail.IsFinished() || (entry->mail.is_destroyed && !entry->mail.has_blob)) {
    const bool is_shown = entry->mail.is_from_client() && !entry->mail.is_destroyed;
    const base::WallTime end = is_shown ? now + kFinishedKept : now;
    changes = {gateway::CancelDue(kSendWork, entry->id), gateway::ScheduleDue(kForgetWork, entry->id, end, now)};
  } else if (wait) {
    changes.push_back(gateway::ScheduleDue(kSendWork, entry->id, now + *wait, now));
  }
  return Write(entry, std::move(changes));
}

Task<Result<>> Outbox::Write(OutboxEntry* entry, std::vector<store::ValueChange> more) const {
  more.push_back(ChangeOfSubmission(*entry));
  ASSIGN_OR_CO_RETURN(entry->revision, co_await Commit(std::move(more)));
  co_return Result<>();
}

Task<Result<std::uint64_t>> Outbox::Commit(std::vector<store::ValueChange> changes) const {
  return writer_ ? writer_(std::move(changes)) : client_->ChangeValues(account_, std::move(changes));
}

Task<Result<>> Outbox::Forget(std::string id) const {
  CO_RETURN_IF_ERROR(co_await client_->ChangeValues(account_, RemovalsOfSubmission(id)));
  co_return Result<>();
}

Task<Result<>> Outbox::UpdateHeldRow() const {
  ASSIGN_OR_CO_RETURN(const std::vector<OutboxEntry> entries, co_await List());
  const bool has_held =
      std::ranges::any_of(entries, [](const OutboxEntry& entry) { return entry.mail.state == MailState::kHeld; });
  const std::string key = KeyOf(account_);
  ASSIGN_OR_CO_RETURN(const auto row, co_await ReadRow<HeldMailRow>(client_, key));
  if (row.has_value() == has_held) co_return Result<>();
  std::vector changes{has_held ? PutRow(key, HeldMailRow()) : RemoveRow<HeldMailRow>(key)};
  CO_RETURN_IF_ERROR(co_await client_->ChangeValues(store::kSiteTableAccount, std::move(changes)));
  co_return Result<>();
}

Task<Result<>> CloseTicket(gateway::Client* client, std::uint64_t ticket, std::vector<replog::Index> entries) {
  entries.push_back(queue::TicketMark{.ticket = ticket}.TicketIndex());
  std::ranges::sort(entries);
  return client->CloseAnswers(queue::kTicketPartition, {.indexes = std::move(entries), .changed = {}});
}

Task<Result<std::vector<store::AccountId>>> ListAccountsWithHeldMail(gateway::Client* client) {
  ASSIGN_OR_CO_RETURN(const auto rows, co_await ListRows<HeldMailRow>(client, {.limit = store::kSiteRowsMax}));
  std::vector<store::AccountId> accounts;
  accounts.reserve(rows.size());
  for (const auto& [key, row] : rows) accounts.push_back(AccountOfKey(key));
  co_return accounts;
}

Task<Result<HoldReason>> FindHoldOfAccount(gateway::Client* client, store::Account account) {
  if (mail::IsRemovedAddress(account.address)) co_return HoldReason::kRemoved;
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await client->FindCredentials(account.address));
  co_return LoginState::Of(credentials.password_hash).is_locked ? HoldReason::kLocked : HoldReason::kNone;
}

// The sender checks the account too, but would miss a lock that is lifted before the mail is due.
void AddOutboxHandlers(const Site* site) {
  site->events->On("scheduled mail", Event::kLock, std::bind_front(HoldMailOfAccount, site, HoldReason::kLocked));
  site->events->On("scheduled mail", Event::kRemoval, std::bind_front(HoldMailOfAccount, site, HoldReason::kRemoved));
  site->events->On("scheduled mail", Event::kPurge, std::bind_front(CloseTicketsOfAccount, site));
  site->events->On("list of held mail", Event::kPurge, std::bind_front(RemoveRowOfAccount<HeldMailRow>, site));
}

}  // namespace accounts
