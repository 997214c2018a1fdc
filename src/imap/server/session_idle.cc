// IDLE (RFC 2177) and NOTIFY (RFC 5465): the client waits for news; the session waits for both, the store and the
// client.
#include <utility>

#include "async/deadline.h"
#include "imap/server/session.h"

namespace imap {
namespace {

using namespace std::chrono_literals;

// A store that answers at once without anything having changed (it is overloaded) must not be asked again at once.
constexpr std::chrono::milliseconds kPause = 200ms;
constexpr std::chrono::milliseconds kWatch = 60s;

constexpr std::string_view kCodeNotificationOverflow = "NOTIFICATIONOVERFLOW";
constexpr std::string_view kCodeBadEvent =
    "BADEVENT (MessageNew MessageExpunge FlagChange MailboxName SubscriptionChange MailboxMetadataChange "
    "ServerMetadataChange)";

}  // namespace

async::Task<Reply> Session::Do(Idle) {
  if (conversation_.Wants(Notify::kMessages)) co_await TellChanges(&conversation_, MailboxView::Expunges::kAllowed);
  conversation_.out.Add(ContinuationLine("idling"));
  co_await conversation_.out.Flush();
  input_.reader().ExpectLine();
  const auto line = co_await TellUntilInput(MailboxView::Expunges::kAllowed);
  is_between_responses_ = false;
  conversation_.BeginCommand();
  AskAlongForSelected(&conversation_);
  if (!line.has_value()) co_return Ok("IDLE ended");  // The mailbox or the client is gone: BYE follows.
  if (!line->has_value()) {
    Lost(line->error());
    co_return Bad("the client is gone");
  }
  const auto* done = std::get_if<LineReady>(&**line);
  if (done == nullptr || !IsDone(done->text)) co_return Bad("only DONE ends IDLE");
  co_return Ok("IDLE completed");
}

// One that fails leaves the earlier one in force.
async::Task<Reply> Session::Do(Notify notify) {
  if (notify.has_unknown_event) co_return No(kCodeBadEvent, "an event is not supported");
  // RFC 5465 §3.1: it implies a NOOP.
  co_await TellChanges(&conversation_, MailboxView::Expunges::kAllowed);
  auto wanted = std::make_unique<const Notify>(std::move(notify));
  std::unique_ptr<Notifications> notifications;
  if (!wanted->groups.empty()) {
    notifications =
        std::make_unique<Notifications>(co_await asio::this_coro::executor, &conversation_, wanted.get(), [this] {
          if (idling_.has_value()) idling_->wake.NotifyAll();
        });
    if (const base::Result<> begun = co_await notifications->Begin(); !begun) {
      const bool is_too_much = begun.error().code() == base::Errc::kLimit;
      co_return is_too_much ? No(kCodeNotificationOverflow, begun.error().message()) : ReplyTo(begun.error());
    }
  }
  co_await StopNotifications();
  conversation_.notify = std::move(wanted);
  notifications_ = std::move(notifications);
  notify_memory_ = input_.memory().HandOver();
  co_return Ok("NOTIFY completed");
}

async::Task<std::optional<base::Result<ReadEvent>>> Session::TellUntilInput(MailboxView::Expunges expunges) {
  Conversation* const c = &conversation_;
  idling_.emplace(co_await asio::this_coro::executor);
  idling_->tasks.Spawn(ReadIdleLine());
  if (c->selected.has_value() && c->Wants(Notify::kMessages)) {
    idling_->changed = expunges == MailboxView::Expunges::kAllowed && c->selected->view.has_held_back();
    idling_->tasks.Spawn(WatchMailbox());
  }
  while (!idling_->line.has_value() && !c->out.failed() && !(c->selected.has_value() && c->selected->gone)) {
    is_between_responses_ = !idling_->changed && (notifications_ == nullptr || !notifications_->has_changed());
    if (is_between_responses_) {
      c->out.Release();
      co_await idling_->wake.Wait();
      continue;
    }
    if (idling_->changed) {
      c->BeginCommand();
      AskAlongForSelected(c);
      if (c->Wants(Notify::kMessages)) co_await TellChanges(c, expunges);
      idling_->changed = false;
      idling_->taken.NotifyAll();
    }
    if (notifications_ != nullptr && notifications_->has_changed()) co_await TellNotifications();
    co_await c->out.Flush();
    connection_->SetDeadline(settings_->idle_timeout);  // For the read that goes on; the write may have shortened it.
  }
  auto line = std::move(idling_->line);
  co_await StopIdling();
  co_return line;
}

async::Task<void> Session::TellNotifications() {
  const base::Result<> told = co_await notifications_->Tell();
  if (told) co_return;
  // RFC 5465 §5.8.
  conversation_.out.Add(StatusLine("*", Condition::kOk, kCodeNotificationOverflow, told.error().message()));
  co_await StopNotifications();
  conversation_.notify = std::make_unique<const Notify>();
  notify_memory_.Release();
}

async::Task<void> Session::StopNotifications() {
  if (notifications_ == nullptr) co_return;
  co_await notifications_->Stop();
  notifications_.reset();
}

async::Task<void> Session::ReadIdleLine() {
  auto line = co_await input_.Next();
  idling_->line = std::move(line);
  idling_->wake.NotifyAll();
}

async::Task<void> Session::WatchMailbox() {
  while (conversation_.Wants(Notify::kMessages)) {
    const std::uint64_t modseq = conversation_.selected->view.modseq();
    co_await conversation_.selected->mail.WaitForChange(modseq, kWatch);
    idling_->changed = true;
    idling_->wake.NotifyAll();
    while (idling_->changed) co_await idling_->taken.Wait();
    if (conversation_.selected->view.modseq() == modseq) co_await async::Sleep(kPause);
  }
}

async::Task<void> Session::StopIdling() {
  if (!idling_.has_value()) co_return;
  co_await idling_->tasks.Stop();
  idling_.reset();
}

}  // namespace imap
