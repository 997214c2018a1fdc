#include "jmap/submission/sender.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "async/hop.h"
#include "base/checked_clock.h"
#include "gateway/blob_access.h"
#include "jmap/submission/delivery_status.h"
#include "jmap/submission/hand_over.h"
#include "mail/header/date.h"
#include "mail/mime/composer.h"

namespace jmap {

using accounts::Outbox;
using accounts::OutboxEntry;
using accounts::SubmittedMail;
using async::Task;
using base::Result;

namespace {

// A held mail has no next step, but DueWork reviews only what has a time.
constexpr std::chrono::days kHeldMailRests{3650};
// With pauses that grow, this gives a replica of the history half a minute to catch up.
constexpr std::uint32_t kFateMissesMax = 12;

// Whoever has changed the record has also set the time of its next step.
Result<> WithoutConflict(Result<> outcome) {
  return !outcome && outcome.error().code() == base::Errc::kExists ? Result<>() : std::move(outcome);
}

std::string NoticeOfHeldMail(const OutboxEntry& entry) {
  const SubmittedMail& mail = entry.mail;
  const std::size_t others = mail.recipients.size() - 1;
  return fmt::format(
      "{}\n    Subject: {}\n    To:      {}{}\n    Due:     {}\n    Id:      {}\n\n{}",
      mail::Paragraph("", fmt::format("A mail of yours is held, because {}.", mail.DescribeHold())), mail.subject,
      mail.recipients.front().address.email, others > 0 ? fmt::format(" and {} more", others) : "",
      mail::FormatDate(mail.send_at), entry.id,
      mail::Paragraph("",
                      fmt::format("It is kept, and will not be sent by itself. {} its id to your administrator. If you "
                                  "did not write it, tell your administrator.",
                                  mail.is_from_client() ? "Release or cancel it in your mail client, or give"
                                                        : "To release or cancel it, give")));
}

// Empty: all recipients of the invitation have been accepted.
std::string NoticeOfUnsentInvitation(const SubmittedMail& mail) {
  std::string lines;
  for (const accounts::SubmittedRecipient& recipient : mail.recipients) {
    const bool has_failed = recipient.status == accounts::SubmittedRecipient::Status::kFailed;
    if (!has_failed && mail.state != SubmittedMail::State::kCanceled) continue;
    const std::string& reply = has_failed ? recipient.reply : mail.refusal;
    if (!reply.empty()) lines += fmt::format("    {}: {}\n", recipient.address.email, reply);
  }
  return lines.empty() ? lines : "Your calendar has been changed, but these people could not be told:\n\n" + lines;
}

}  // namespace

void Sender::AddTo(gateway::DueWork* work) const {
  work->On(std::string(Outbox::kSendWork),
           {.run = std::bind_front(&Sender::Step, this), .review = std::bind_front(&Sender::Review, this)});
  work->On(std::string(Outbox::kForgetWork), {.run = std::bind_front(&Sender::Forget, this)});
}

Task<Result<>> Sender::Step(store::AccountId account, std::string id) const {
  const Outbox outbox(world_->mail, world_->clock, account);
  ASSIGN_OR_CO_RETURN(std::optional<OutboxEntry> entry, co_await outbox.Find(id));
  if (!entry) {
    // Its creation was interrupted. The record comes first, so that a slow creation fails before it loses its bytes.
    OutboxEntry abandoned{.id = id, .mail = {.state = SubmittedMail::State::kCanceled, .is_destroyed = true}};
    co_return WithoutConflict(co_await outbox.Put(&abandoned, base::WallTime::duration(0)));
  }
  if (entry->mail.is_final()) co_return WithoutConflict(co_await Conclude(&outbox, *std::move(entry)));
  if (entry->mail.state == SubmittedMail::State::kHeld)
    co_return WithoutConflict(co_await Announce(&outbox, *std::move(entry)));
  const bool is_pending = entry->mail.state == SubmittedMail::State::kPending;
  if (is_pending) {
    // The caller's reason may be out of date: a hold makes the work due at once, and a release may have followed.
    const std::string key = fmt::format("{}/{}", Outbox::kSendWork, id);
    ASSIGN_OR_CO_RETURN(const auto due, co_await gateway::ReadRecord<gateway::DueTime>(world_->mail, account, key));
    if (!due || due->TimeLeft(*world_->clock).count() > 0) co_return Result<>();
  }
  HandOver hand_over(world_, &outbox, *std::move(entry));
  if (!is_pending) co_return WithoutConflict(co_await hand_over.Settle());
  // The filter belongs on the threads of sessions.
  const auto attempt = [&hand_over] { return hand_over.Attempt(); };
  co_return WithoutConflict(co_await async::WaitOn(world_->session_thread(), attempt));
}

Task<Result<>> Sender::Review(store::AccountId account, std::string id) const {
  const Outbox outbox(world_->mail, world_->clock, account);
  ASSIGN_OR_CO_RETURN(std::optional<OutboxEntry> entry, co_await outbox.Find(id));
  if (!entry || !entry->mail.is_waiting()) co_return Result<>();
  if (entry->mail.holds > 0) CO_RETURN_IF_ERROR(co_await outbox.UpdateHeldRow());
  if (entry->mail.state == SubmittedMail::State::kHeld) co_return Result<>();
  HandOver hand_over(world_, &outbox, *std::move(entry));
  const Result<bool> may_go = co_await hand_over.Review();
  co_return may_go ? Result<>() : WithoutConflict(base::Error(may_go.error()));
}

Task<Result<>> Sender::Forget(store::AccountId account, std::string id) const {
  const Outbox outbox(world_->mail, world_->clock, account);
  co_return co_await outbox.Forget(std::move(id));
}

Task<Result<>> Sender::Announce(const Outbox* outbox, OutboxEntry entry) const {
  // No client shows an invitation, so a refused one would be held for ever. Conclude() tells its user.
  if (!entry.mail.is_from_client() &&
      (entry.mail.hold == accounts::HoldReason::kRefused || entry.mail.hold == accounts::HoldReason::kSender))
    co_return co_await outbox->Cancel(entry.id, /*may_be_partly_queued=*/true);
  CO_RETURN_IF_ERROR(co_await outbox->UpdateHeldRow());
  const std::string occasion = fmt::format("held {} {} {}", entry.id, entry.mail.era, entry.mail.holds);
  CO_RETURN_IF_ERROR(
      co_await world_->notify(outbox->account(), occasion, "Not sent: " + entry.mail.subject, NoticeOfHeldMail(entry)));
  co_return co_await outbox->Put(&entry, kHeldMailRests);
}

Task<Result<>> Sender::Conclude(const Outbox* outbox, OutboxEntry entry) const {
  SubmittedMail& mail = entry.mail;
  if (mail.has_blob) {
    if (const std::string notice = mail.is_from_client() ? "" : NoticeOfUnsentInvitation(mail); !notice.empty())
      CO_RETURN_IF_ERROR(
          co_await world_->notify(outbox->account(), "unsent " + entry.id, "Not sent: " + mail.subject, notice));
    if (mail.ticket != 0) CO_RETURN_IF_ERROR(co_await accounts::CloseTicket(world_->mail, mail.ticket, mail.entries));
    const gateway::BlobAccess blobs(world_->mail, outbox->account(), store::BlobUse::kOutgoing);
    CO_RETURN_IF_ERROR(co_await blobs.Remove(entry.number()));
    if (mail.holds > 0) CO_RETURN_IF_ERROR(co_await outbox->UpdateHeldRow());
    mail.has_blob = false;
  }
  if (!mail.IsFinished() && !mail.is_destroyed) CO_RETURN_IF_ERROR(co_await Follow(&entry));
  const auto wait = std::clamp<base::WallTime::duration>(base::AgeOf(*world_->clock, mail.changed) / 2,
                                                         std::chrono::milliseconds(200), std::chrono::minutes(5));
  co_return co_await outbox->Put(&entry, wait);
}

Task<Result<>> Sender::Follow(OutboxEntry* entry) const {
  SubmittedMail& mail = entry->mail;
  std::vector<QueuedFate> fates;
  std::optional<Result<json::object>> trace;
  for (const replog::Index index : mail.entries) {
    const queue::QueueId id{queue::kTicketPartition, index};
    ASSIGN_OR_CO_RETURN(const std::optional<queue::QueuedMail> queued, co_await world_->mail->queues().Show(id));
    // After a restore another mail may have that place.
    if (queued && queued->envelope.id == entry->id) {
      AppendFates(*queued, &fates);
      continue;
    }
    if (!trace) trace = co_await world_->trace(entry->id);
    if (*trace) AppendFates(**trace, id, &fates);
  }
  if (!ApplyFates(fates, &mail) && ++mail.misses == kFateMissesMax) StopFollowing(&mail);
  co_return Result<>();
}

}  // namespace jmap
