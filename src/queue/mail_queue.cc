#include "queue/mail_queue.h"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "async/turn.h"
#include "base/check.h"
#include "base/checked_clock.h"
#include "base/log.h"
#include "queue/decision.h"
#include "queue/delivery_log.h"
#include "queue/mail_queue_state.h"
#include "queue/ticket.h"
#include "replog/waiting_copies.h"

namespace queue {
namespace {

// The limit for the attempts, relays and ciphers of all recipients in one outcome. An entry takes 256 KiB, and also
// holds up to a thousand states and the envelope of a notice.
constexpr std::size_t kOutcomeWordsMax = 176u << 10;

constexpr std::chrono::microseconds kPutOffMin = std::chrono::milliseconds(250);
constexpr std::chrono::microseconds kPutOffMax = std::chrono::minutes(1);

std::size_t BytesOf(const OutcomeEntry::Recipient& recipient) {
  return recipient.attempt.Encode().size() + recipient.relay.size() + recipient.cipher.size();
}

// Returns entries that each fit the log. The last one has all recipients of whom the notice speaks, so it is the only
// one that may have to be shortened.
std::vector<OutcomeEntry> Divide(OutcomeEntry whole) {
  std::vector<OutcomeEntry::Recipient> recipients = std::exchange(whole.recipients, {});
  std::ranges::sort(recipients, {}, [](const auto& one) { return std::pair(one.told, one.recipient); });
  std::vector<OutcomeEntry> entries{whole};
  std::size_t bytes = 0;
  for (OutcomeEntry::Recipient& recipient : recipients) {
    const std::vector<OutcomeEntry::Recipient>& open = entries.back().recipients;
    if (!open.empty() && !open.back().told && (recipient.told || bytes + BytesOf(recipient) > kOutcomeWordsMax)) {
      entries.push_back(whole);
      bytes = 0;
    }
    bytes += BytesOf(recipient);
    entries.back().recipients.push_back(std::move(recipient));
  }
  if (bytes <= kOutcomeWordsMax) return entries;
  const std::size_t share = kOutcomeWordsMax / entries.back().recipients.size();
  for (OutcomeEntry::Recipient& recipient : entries.back().recipients) {
    recipient.cipher.resize(std::min(recipient.cipher.size(), share / 4));
    recipient.relay.resize(std::min(recipient.relay.size(), share / 4));
    recipient.attempt.FitInto(share - recipient.relay.size() - recipient.cipher.size());
  }
  return entries;
}

base::Error NoSuchMail(QueueId id) {
  return base::Error(base::Errc::kNotFound, "there is no mail " + id.ToString() + " in the queue");
}

}  // namespace

std::string QueueId::ToString() const {
  return fmt::format("{:x}-{:x}", partition.value(), index.value());
}

std::optional<QueueId> QueueId::Parse(std::string_view text) {
  std::uint32_t partition = 0;
  std::uint64_t index = 0;
  const char* const begin = text.data();
  const char* const end = begin + text.size();
  const auto first = std::from_chars(begin, end, partition, 16);
  if (first.ec != std::errc() || first.ptr == end || *first.ptr != '-') return std::nullopt;
  const auto second = std::from_chars(first.ptr + 1, end, index, 16);
  if (second.ec != std::errc() || second.ptr != end) return std::nullopt;
  return QueueId{replog::PartitionId(partition), replog::Index(index)};
}

MailQueue::MailQueue(async::Executor executor, replog::Log* log, const base::Clock* clock, Router router,
                     MailQueueOptions options)
    : state_(std::make_unique<State>(executor, log, clock, std::move(router), std::move(options))) {}
MailQueue::~MailQueue() = default;

// A node that has just started does not know the cluster's version yet, and its snapshot must not lose what is typed.
Form MailQueue::FormToWrite() const {
  return state_->has_seen_typed ? Form::kTyped : FormKnownTo(*state_->log, replog::kFirstQueuePartition);
}

async::Task<base::Result<QueueId>> MailQueue::Enqueue(mail::Envelope envelope, replog::Body body, std::string mark,
                                                      std::optional<base::WallTime> date) {
  const replog::PartitionId partition =
      TicketMark::Decode(mark) ? kTicketPartition : state_->PartitionFor(envelope.cls);
  return EnqueueInto(partition, std::move(envelope), std::move(body), std::move(mark), date);
}

async::Task<base::Result<QueueId>> MailQueue::EnqueueInto(replog::PartitionId partition, mail::Envelope envelope,
                                                          replog::Body body, std::string mark,
                                                          std::optional<base::WallTime> date) {
  // The date may be from a node whose clock has jumped since its last heartbeat.
  if (date) base::NotePeerTime(*state_->clock, *date);
  const mffs::Need need = mail::IsNotice(envelope.origin) ? mffs::Need::kAccepted : mffs::Need::kNew;
  const base::WallTime queued_at = date.value_or(state_->clock->WallNow());
  return Add(partition, {.queued_at = queued_at, .envelope = std::move(envelope), .mark = std::move(mark)},
             std::move(body), need);
}

async::Task<base::Result<QueueId>> MailQueue::EnqueueAccepted(replog::PartitionId partition, mail::Envelope envelope,
                                                              replog::Body body) {
  return Add(partition, {.queued_at = state_->clock->WallNow(), .envelope = std::move(envelope)}, std::move(body),
             mffs::Need::kAccepted);
}

async::Task<base::Result<QueueId>> MailQueue::Add(replog::PartitionId partition, EnqueueEntry entry, replog::Body body,
                                                  mffs::Need need) {
  mail::Envelope& envelope = entry.envelope;
  if (envelope.recipients.empty() || envelope.recipients.size() > state_->options.recipients_max) {
    co_return base::Error(base::Errc::kInvalid,
                          fmt::format("a queued mail has 1 to {} recipients, not {}", state_->options.recipients_max,
                                      envelope.recipients.size()));
  }
  if (state_->mail_count >= state_->options.mails_max) {
    co_return base::Error(base::Errc::kBusy, "the queue is full");
  }
  // An attempt that comes too late stays out of the log, where a mail without its ticket would be held.
  if (TicketMark::Decode(entry.mark)) {
    const QueuePartition::Ticket ticket = state_->Of(partition).state->CheckTicket(entry.mark);
    if (ticket == QueuePartition::Ticket::kVoid || ticket == QueuePartition::Ticket::kUnknown)
      co_return base::Error(base::Errc::kBusy, "the ticket of this mail is not open");
  }
  replog::Draft draft;
  draft.type = static_cast<std::uint8_t>(EntryType::kEnqueue);
  draft.cls = envelope.cls;
  draft.stream = StreamOf(envelope.cls);
  draft.need = need;
  if (need == mffs::Need::kNew && replog::WaitingCopies::Counts(body.size_bytes())) {
    const auto is_local = [this](const mail::Recipient& recipient) { return state_->IsLocal(recipient.address); };
    const auto copies = static_cast<std::size_t>(std::ranges::count_if(envelope.recipients, is_local));
    CO_RETURN_IF_ERROR(replog::WaitingCopies::Of(state_->log).AdmitCopies(body.size_bytes(), copies));
  }
  // Until a node that has just started knows the cluster's version, its log would refuse a typed enqueue entry.
  envelope = InForm(FormKnownTo(*state_->log, partition), std::move(envelope));
  draft.meta = entry.Encode();
  draft.body = std::move(body);
  ASSIGN_OR_CO_RETURN(const replog::Committed committed,
                      co_await state_->log->ProposeCommitted(partition, std::move(draft)));
  co_return QueueId{partition, committed.index};
}

replog::BodyWriter MailQueue::NewBody(mail::Class cls) {
  return replog::BodyWriter(state_->log, StreamOf(cls));
}

bool MailQueue::IsReadOnly(replog::PartitionId partition) const {
  return state_->IsReadOnly(partition);
}

replog::BodyWriter MailQueue::NewNoticeBody() {
  return replog::BodyWriter(state_->log, mffs::Stream::kTransit, mffs::Need::kAccepted);
}

async::Task<Claim> MailQueue::NextClaim(Lane lane) {
  std::optional<async::Turn> turn;
  for (;;) {
    const std::optional<ItemId> item = state_->TakeDue(lane);
    if (!item) {
      co_await state_->workers[static_cast<std::size_t>(lane)].Wait();
    } else if (state_->SetsAside(*item)) {
      if (!turn) turn.emplace();
      if (turn->IsOver()) co_await turn->Pass();
    } else {
      Claim claim = MakeClaim(*item);
      state_->Of(claim.id.partition).recipients_claimed += claim.recipients.size();
      // There may be more, and whoever was woken takes one only.
      state_->Poke();
      co_return claim;
    }
  }
}

Claim MailQueue::MakeClaim(std::uint32_t item) const {
  const base::WallTime now = state_->scheduler.now();
  const ItemOwner& owner = state_->scheduler.OwnerOf(item);
  const QueueId id{owner.partition, owner.mail};
  const MailState* mail = state_->FindMail(id);
  CHECK(mail != nullptr);
  Claim claim{.id = id,
              .destination = state_->strings.Text(state_->scheduler.DestinationOf(item)),
              .cls = mail->cls,
              .envelope = EnvelopeOf(*mail),
              .recipients = {},
              .queued_at = state_->QueuedAt(*mail),
              .body = state_->Find(id.partition)->mails().BodyOf(*mail)};
  const bool is_pressing = state_->scheduler.IsPressing(item);
  const StringId destination = state_->scheduler.DestinationOf(item);
  if (is_pressing && state_->scheduler.IsPaused(destination)) {
    claim.is_paused = true;
    claim.pause_reason = state_->scheduler.StatusOf(destination).reason;
  }
  // The item is due, and yet none of its recipients, where the clock was set back since they were put off.
  const bool is_any_due = std::ranges::any_of(mail->recipients(), [&](const RecipientSlot& slot) {
    return slot.item == item && slot.state == RecipientState::kWaiting && slot.next_attempt <= now;
  });
  const bool takes_all = is_pressing || !is_any_due;
  for (std::uint32_t i = 0; i < mail->recipients().size(); ++i) {
    const RecipientSlot& slot = mail->recipients()[i];
    if (slot.item != item || slot.state != RecipientState::kWaiting) continue;
    if (slot.next_attempt > now && !takes_all) continue;
    claim.recipients.push_back(i);
    claim.attempts = std::max<std::uint32_t>(claim.attempts, slot.attempts);
    claim.was_released = claim.was_released || slot.was_released;
  }
  CHECK(!claim.recipients.empty());
  return claim;
}

std::vector<Decision> MailQueue::Decide(const Claim& claim, const std::vector<RecipientOutcome>& outcomes) {
  const MailState* mail = state_->FindMail(claim.id);
  // Removed by an operator meanwhile.
  if (mail == nullptr) return {};
  const base::WallTime now = state_->clock->WallNow();
  // One draw for all: recipients that fail together are due together, and one claim takes them again.
  const base::Random draw(state_->random.Next());
  std::vector<Decision> decisions;
  for (const RecipientOutcome& outcome : outcomes) {
    CHECK(outcome.recipient < mail->recipients().size());
    const RecipientSlot& slot = mail->recipients()[outcome.recipient];
    const std::uint32_t attempts = std::uint32_t{slot.attempts} + 1;
    const bool begins_anew = state_->BeginsAnew(slot, attempts);
    const Trial trial{state_->options.retry, attempts, begins_anew ? now : now - state_->AgeOf(*mail), now};
    base::Random random = draw;
    decisions.push_back(queue::Decide(outcome, trial, &random));
    decisions.back().was_told_of_delay = slot.told_of_delay;
    // The old form of an outcome must repeat a release, or older nodes forget it.
    if (slot.was_released)
      decisions.back().attempt.released_from = state_->Find(claim.id.partition)->mails().AttemptOf(slot).released_from;
  }
  return decisions;
}

base::WallTime MailQueue::GivesUpAt(const Claim& claim) const {
  const RetrySchedule& retry = state_->options.retry;
  // At an attempt; and what was released may be older by now.
  return std::max(claim.queued_at + retry.give_up_after, state_->clock->WallNow() + retry.delay_max);
}

async::Task<base::Result<>> MailQueue::Record(Claim claim, std::vector<RecipientOutcome> outcomes) {
  std::vector<Decision> decisions = Decide(claim, outcomes);
  co_return co_await Record(std::move(claim), std::move(decisions), std::nullopt);
}

async::Task<base::Result<>> MailQueue::Record(Claim claim, std::vector<Decision> decisions,
                                              std::optional<Notice> notice) {
  const bool tells = std::ranges::any_of(decisions, &Decision::told);
  base::Result<> written = base::Error(base::Errc::kBusy, "the bounce could not be generated");
  if (!tells || notice.has_value()) written = co_await Write(&claim, &decisions, std::move(notice));
  const bool lacks_room = !written.has_value() && (written.error().code() == base::Errc::kNoSpace ||
                                                   written.error().code() == base::Errc::kBusy);
  if (tells && lacks_room) {
    // Nothing was written. What was delivered must not be delivered again because of it.
    base::LogWarning("notice_not_queued", {{"queue_id", claim.id.ToString()}, {"reason", written.error().message()}});
    const base::WallTime again = state_->clock->WallNow() + state_->options.retry.delay_min;
    for (Decision& decision : decisions) decision = WithoutNotice(std::move(decision), again);
    written = co_await Write(&claim, &decisions, std::nullopt);
  }
  if (!written.has_value()) co_return written;
  for (const Decision& decision : decisions) {
    // Without room for its notice it goes on.
    const bool is_over = decision.gave_up && decision.state != RecipientState::kWaiting;
    if (is_over) LogExpiry(claim, decision, state_->clock->WallNow());
  }
  EndClaim(claim);
  co_return written;
}

async::Task<base::Result<>> MailQueue::Write(const Claim* claim, const std::vector<Decision>* decisions,
                                             std::optional<Notice> notice) {
  // Removed by an operator meanwhile, or nothing to say.
  if (decisions->empty() || state_->FindMail(claim->id) == nullptr) co_return base::Result<>();
  OutcomeEntry outcome{.mail = claim->id.index,
                       .attempted_at = state_->clock->WallNow(),
                       .recipients = {},
                       .form = FormKnownTo(*state_->log, claim->id.partition)};
  std::size_t bytes = 0;
  for (const Decision& decision : *decisions) {
    if (decision.state == RecipientState::kHeld) {
      base::LogWarning("mail_held", {{"id", claim->id.ToString()},
                                     {"to", claim->envelope.recipients[decision.recipient].address},
                                     {"reason", Render(decision.attempt, Reader::kAdministrator)}});
    }
    outcome.recipients.push_back({decision.recipient, decision.state, decision.next_attempt, decision.attempt,
                                  decision.told, decision.relay, decision.cipher});
    Attempt& attempt = outcome.recipients.back().attempt;
    if (decision.state != RecipientState::kHeld) attempt.hold.reset();
    attempt.FitInto(Attempt::kBytesMax);
    if (decisions->size() > 1) bytes += BytesOf(outcome.recipients.back());
  }
  if (bytes <= kOutcomeWordsMax) co_return co_await WriteEntry(claim, std::move(outcome), std::move(notice));
  std::vector<OutcomeEntry> entries = Divide(std::move(outcome));
  for (std::size_t i = 0; i + 1 < entries.size(); ++i)
    CO_RETURN_IF_ERROR(co_await WriteEntry(claim, std::move(entries[i]), std::nullopt));
  co_return co_await WriteEntry(claim, std::move(entries.back()), std::move(notice));
}

async::Task<base::Result<>> MailQueue::WriteEntry(const Claim* claim, OutcomeEntry outcome,
                                                  std::optional<Notice> notice) {
  replog::Draft draft;
  // With the mails, not apart: so that both share a write of the disk.
  draft.stream = mffs::Stream::kTransit;
  if (notice.has_value()) {
    draft.type = static_cast<std::uint8_t>(EntryType::kOutcomeWithNotice);
    draft.cls = notice->envelope.cls;
    draft.need = mffs::Need::kAccepted;
    OutcomeWithNoticeEntry both{
        .outcome = std::move(outcome),
        .notice = {.queued_at = state_->clock->WallNow(), .envelope = InForm(FormToWrite(), notice->envelope)}};
    draft.meta = both.Encode();
    draft.body = std::move(notice->body);
  } else {
    draft.type = static_cast<std::uint8_t>(EntryType::kOutcome);
    draft.cls = claim->cls;
    draft.meta = outcome.Encode();
  }
  ASSIGN_OR_CO_RETURN(const replog::Committed committed,
                      co_await state_->log->Propose(claim->id.partition, std::move(draft)));
  if (notice.has_value()) {
    base::LogInfo("notice_queued", {{"id", notice->envelope.id},
                                    {"queue_id", QueueId{claim->id.partition, committed.index}.ToString()},
                                    {"about", claim->envelope.id},
                                    {"to", notice->envelope.recipients.front().address}});
  }
  co_return base::Result<>();
}

async::Task<base::Result<>> MailQueue::FollowUp(QueueId id, std::uint32_t recipient, std::uint8_t slot, Notice mail) {
  CHECK(slot < kFollowUpSlots);
  const FollowUpEntry entry{
      .cause = id.index,
      .recipient = recipient,
      .slot = slot,
      .mail = {.queued_at = state_->clock->WallNow(), .envelope = InForm(FormToWrite(), std::move(mail.envelope))}};
  if (!state_->Of(id.partition).state->TakesFollowUp(entry)) co_return base::Result<>();
  CO_RETURN_IF_ERROR(
      co_await state_->log->Propose(id.partition, {.type = static_cast<std::uint8_t>(EntryType::kFollowUp),
                                                   .cls = entry.mail.envelope.cls,
                                                   .stream = mffs::Stream::kTransit,
                                                   .need = mffs::Need::kAccepted,
                                                   .meta = entry.Encode(),
                                                   .body = std::move(mail.body)}));
  co_return base::Result<>();
}

void MailQueue::GiveBack(const Claim& claim) {
  EndClaim(claim);
}

void MailQueue::PutOff(const Claim& claim) {
  const base::WallTime now = state_->clock->WallNow();
  EndClaim(claim, true, now + std::clamp((now - claim.queued_at) / 4, kPutOffMin, kPutOffMax));
}

void MailQueue::PutAside(const Claim& claim) {
  // What has changed since it was claimed would wait for nothing.
  const MailState* mail = state_->FindMail(claim.id);
  EndClaim(claim, mail == nullptr || mail->cls != claim.cls);
}

void MailQueue::EndClaim(const Claim& claim, bool comes_again, base::WallTime not_before) {
  state_->Of(claim.id.partition).recipients_claimed -= claim.recipients.size();
  MailState* mail = state_->FindMail(claim.id);
  // With the mail went its items. Another may go in its place, and the worker that had it may not ask for more.
  if (mail == nullptr) return state_->Poke();
  const ItemId item = mail->recipients()[claim.recipients.front()].item;
  // The state of another node has taken the place of the one in which it was claimed.
  if (item == kNoItem || !state_->scheduler.IsClaimed(item)) return;
  // The clock may have been set back since the scheduler was told of it.
  state_->scheduler.Advance(state_->clock->WallNow());
  // Asked anew: an operator may have held the recipients meanwhile.
  const std::optional<base::WallTime> due = comes_again ? state_->DueOf(*mail, item) : std::nullopt;
  state_->SetDue(item, due ? std::optional(std::max(*due, not_before)) : std::nullopt);
  // Once, but for what is given up: that comes until it is recorded.
  state_->scheduler.SetPressing(item, comes_again && state_->IsTooOld(*mail, item));
  state_->scheduler.EndClaim(item);
  // The routes or an archive's address may have changed meanwhile, and passed over what was with a courier.
  state_->RouteAnew(claim.id.partition, mail, mail->Envelope(state_->strings).recipients);
  state_->Poke();
}

void MailQueue::Report(const Claim& claim, Reach reach, const std::string& reason) {
  const MailState* mail = state_->FindMail(claim.id);
  // Removed by an operator meanwhile, and perhaps the destination with it.
  if (mail == nullptr || mail->recipients()[claim.recipients.front()].item == kNoItem) return;
  const StringId destination = state_->scheduler.DestinationOf(mail->recipients()[claim.recipients.front()].item);
  state_->scheduler.Report(destination, reach, Tidy(reason), state_->clock->WallNow());
  state_->Poke();
}

void MailQueue::SetCaps(const std::map<std::string, DestinationCaps>& caps) {
  std::map<StringId, DestinationCaps> by_id;
  for (const auto& [destination, own] : caps) by_id.emplace(state_->strings.Add(destination), own);
  state_->scheduler.SetCaps(by_id, state_->clock->WallNow());
  for (const auto& [id, unused] : std::exchange(state_->caps, std::move(by_id))) state_->strings.Drop(id);
  state_->Poke();
}

std::vector<DestinationStatus> MailQueue::Destinations() const {
  std::vector<DestinationStatus> destinations;
  for (const StringId id : state_->scheduler.Destinations()) {
    destinations.push_back(state_->scheduler.StatusOf(id));
    destinations.back().destination = state_->strings.Text(id);
  }
  std::ranges::sort(destinations, {}, &DestinationStatus::destination);
  return destinations;
}

std::optional<DestinationStatus> MailQueue::Destination(const std::string& destination) const {
  const std::optional<StringId> id = state_->strings.Find(destination);
  if (!id.has_value() || !state_->scheduler.HasDestination(*id)) return std::nullopt;
  DestinationStatus status = state_->scheduler.StatusOf(*id);
  status.destination = destination;
  return status;
}

void MailQueue::SetRetry(const RetrySchedule& retry, std::chrono::seconds delay_notice_after) {
  state_->SetRetry(retry, delay_notice_after);
}

void MailQueue::SetServedWithin(std::chrono::seconds served_within) {
  state_->options.served_within = served_within;
  state_->scheduler.SetServedWithin(served_within);
}

void MailQueue::SetOverloaded(bool is_overloaded) {
  state_->scheduler.SetOverloaded(is_overloaded);
  if (!is_overloaded) state_->Poke();
}

std::chrono::microseconds MailQueue::WaitOf(mail::Class cls, Lane lane) const {
  return state_->scheduler.WaitOf(cls, lane);
}

void MailQueue::SetLocalWorkers(std::uint32_t workers) {
  state_->scheduler.SetLocalWorkers(workers);
  state_->Poke();
}

std::chrono::microseconds MailQueue::AgeOfFirst(mail::Class cls) const {
  return state_->scheduler.AgeOfFirst(cls);
}

std::chrono::microseconds MailQueue::WaitOfLarge() const {
  return state_->scheduler.WaitOfLarge();
}

std::chrono::seconds MailQueue::served_within() const {
  return state_->options.served_within;
}

async::Task<void> MailQueue::RouteAnew() {
  async::Turn turn;
  for (const auto& [id, partition] : state_->hosted()) {
    replog::Index at;
    while (const MailState* next = partition.state->mails().Next(at)) {
      at = next->index();
      state_->RouteAnew(id, state_->FindMail({id, at}), next->Envelope(state_->strings).recipients);
      if (turn.IsOver()) co_await turn.Pass();
    }
  }
}

bool MailQueue::EndPause(const std::string& destination) {
  const std::optional<StringId> id = state_->strings.Find(destination);
  if (!id.has_value() || !state_->scheduler.HasDestination(*id)) return false;
  state_->scheduler.EndPause(*id, state_->clock->WallNow());
  state_->Poke();
  return true;
}

SettledMail MailQueue::Settled(replog::PartitionId id, std::size_t except_max) const {
  const QueuePartition* partition = state_->Of(id).state.get();
  if (partition->is_loading()) return {};
  SettledMail settled{.below = partition->reached().Next(), .except = {}};
  replog::Index at;
  while (const MailState* mail = partition->mails().Next(at)) {
    at = mail->index();
    if (settled.except.size() == except_max) {
      settled.below = at;
      break;
    }
    settled.except.push_back(at);
  }
  return settled;
}

replog::Index MailQueue::LastApplied(replog::PartitionId id) const {
  return state_->Of(id).state->reached();
}

async::Task<base::Result<std::string>> MailQueue::ReadBody(Claim claim, std::uint64_t offset, std::uint64_t size) {
  // Cleaning may have moved the mail since it was claimed.
  return ReadBody(claim.id, offset, size, replog::Prefetch::kNeighbours);
}

async::Task<base::Result<std::string>> MailQueue::ReadBody(QueueId id, std::uint64_t offset, std::uint64_t size,
                                                           replog::Prefetch prefetch) {
  const MailState* mail = state_->FindMail(id);
  if (mail == nullptr) co_return NoSuchMail(id);
  co_return co_await state_->log->ReadOrMendBody(id.partition, state_->Find(id.partition)->mails().BodyOf(*mail),
                                                 offset, size, prefetch);
}

async::Task<base::Result<>> MailQueue::Hold(QueueId id) {
  return Control(id, Operation::kHold, mail::Class::kNormal);
}
async::Task<base::Result<>> MailQueue::Release(QueueId id) {
  return Control(id, Operation::kRelease, mail::Class::kNormal);
}
async::Task<base::Result<>> MailQueue::Requeue(QueueId id) {
  return Control(id, Operation::kRequeue, mail::Class::kNormal);
}
async::Task<base::Result<>> MailQueue::Reclass(QueueId id, mail::Class cls) {
  return Control(id, Operation::kReclass, cls);
}

async::Task<base::Result<>> MailQueue::Judge(QueueId id, mail::Class cls, std::string fields) {
  return Control(id, Operation::kJudge, cls, {}, std::move(fields));
}

async::Task<base::Result<>> MailQueue::Control(QueueId id, Operation operation, mail::Class cls,
                                               std::vector<std::uint32_t> recipients, std::string fields) {
  return Propose(id.partition, {.mail = id.index,
                                .operation = operation,
                                .cls = cls,
                                .now = state_->clock->WallNow(),
                                .recipients = std::move(recipients),
                                .fields = std::move(fields)});
}

async::Task<base::Result<>> MailQueue::Propose(replog::PartitionId partition, ControlEntry entry) {
  if (!Contains({partition, entry.mail})) co_return NoSuchMail({partition, entry.mail});
  replog::Draft draft;
  draft.type = static_cast<std::uint8_t>(EntryType::kControl);
  draft.stream = mffs::Stream::kTransit;
  draft.meta = entry.Encode();
  CO_RETURN_IF_ERROR(co_await state_->log->Propose(partition, std::move(draft)));
  co_return base::Result<>();
}

}  // namespace queue
