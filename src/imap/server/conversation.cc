#include "imap/server/conversation.h"

#include <algorithm>

#include "imap/proto/response.h"

namespace imap {
namespace {

async::Task<void> TakeOver(Conversation* c, const base::Result<store::Changes>* changes,
                           MailboxView::Expunges expunges) {
  const bool not_found = !changes->has_value() && changes->error().code() == base::Errc::kNotFound;
  if (not_found || (changes->has_value() && (*changes)->mailbox_gone)) c->selected->gone = true;
  if (!changes->has_value() || c->selected->gone) co_return;
  const std::uint32_t uid_next = (*changes)->uid_next;
  const auto is_new = [c](const store::MessageState& message) { return message.uid > c->selected->view.last_uid(); };
  std::uint32_t first_recent = uid_next;
  if (std::ranges::any_of((*changes)->changed, is_new)) {
    // What this client is told of is not recent for others.
    const auto claimed_below = c->selected->read_only ? std::nullopt : std::optional(uid_next);
    first_recent = co_await FirstRecent(c, c->selected->id, claimed_below);
  }
  MailboxView::Update update(&c->selected->view, &**changes, expunges, first_recent);
  while (update.Step(c->out.buffer())) {
    if (!co_await MayGoOn(c)) co_return;
  }
}

}  // namespace

async::Task<bool> MayGoOn(Conversation* c) {
  co_await c->out.FlushIfLarge();
  if (c->turn.IsOver()) co_await c->turn.Pass();
  co_return !c->out.failed();
}

async::Task<std::uint32_t> FirstRecent(const Conversation* c, store::MailboxId mailbox,
                                       std::optional<std::uint32_t> claimed_below) {
  // This node may remember more than one that has just begun to serve.
  const std::uint32_t here = c->services->recent->First(mailbox, claimed_below);
  if (!c->services->far_recent) co_return here;
  co_return std::max(here, co_await c->services->far_recent(mailbox, claimed_below));
}

void EnableCondstore(Conversation* c) {
  if (c->condstore) return;
  c->condstore = true;
  if (!c->selected.has_value()) return;
  c->selected->view.TellModseqs(true);
  c->out.Add(StatusLine("*", Condition::kOk, CodeHighestModseq(c->selected->view.modseq()), "highest"));
}

async::Task<void> TellChanges(Conversation* c, MailboxView::Expunges expunges) {
  if (!c->selected.has_value()) co_return;
  const auto changes = co_await c->store()->ChangesSince(c->selected->id, c->selected->view.modseq());
  co_await TakeOver(c, &changes, expunges);
}

async::Task<void> TellChangesInTime(Conversation* c, MailboxView::Expunges expunges) {
  if (!c->selected.has_value()) co_return;
  const auto late = co_await c->feed->TakeLate(c->selected->id, c->selected->view.modseq());
  if (late.has_value()) co_await TakeOver(c, &*late, expunges);
  const auto changes = co_await c->feed->Ask(c->selected->id, c->selected->view.modseq());
  if (changes.has_value()) co_await TakeOver(c, &*changes, expunges);
}

}  // namespace imap
