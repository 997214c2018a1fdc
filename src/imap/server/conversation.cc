#include "imap/server/conversation.h"

#include <algorithm>

#include "imap/proto/response.h"

namespace imap {
namespace {

bool IsOutOfReach(const base::Error& error) {
  return error.code() == base::Errc::kNotFound || error.code() == base::Errc::kDenied;
}

async::Task<void> TakeOver(Conversation* c, const base::Result<store::Changes>* changes,
                           MailboxView::Expunges expunges) {
  if (changes->has_value() ? (*changes)->mailbox_gone : IsOutOfReach(changes->error())) c->selected->gone = true;
  if (!changes->has_value() || c->selected->gone) co_return;
  const std::uint32_t uid_next = (*changes)->uid_next;
  const auto is_new = [c](const store::MessageState& message) { return message.uid > c->selected->view.last_uid(); };
  std::uint32_t first_recent = uid_next;
  if (std::ranges::any_of((*changes)->changed, is_new)) {
    // What this client is told of is not recent for others.
    const auto claimed_below = c->selected->read_only ? std::nullopt : std::optional(uid_next);
    first_recent = co_await FirstRecent(c, &c->selected->mail, claimed_below);
  }
  MailboxView::Update update(&c->selected->view, &**changes, expunges, first_recent);
  while (update.Step(c->out.buffer())) {
    if (!co_await MayGoOn(c)) co_return;
  }
}

// False: the store has not said in time what has changed.
async::Task<bool> TakeOverInTime(Conversation* c, MailboxView::Expunges expunges) {
  const auto late = co_await c->feed->TakeLate(c->selected->mail.id(), c->selected->view.modseq());
  if (late.has_value()) co_await TakeOver(c, &*late, expunges);
  const auto changes = co_await c->feed->Ask(c->selected->mail.id(), c->selected->view.modseq());
  if (changes.has_value()) co_await TakeOver(c, &*changes, expunges);
  co_return changes.has_value() && changes->has_value();
}

// Whether no other node can have changed the mailbox. What this node's own store is slow to tell comes later.
bool IsLedHere(const Conversation* c) {
  return c->store()->MayRead(store::PartitionOf(c->selected->mail.id()));
}

bool IsLedElsewhere(const Conversation* c) {
  return !c->store()->IsHere(store::PartitionOf(c->selected->mail.id()));
}

}  // namespace

void AskAlongForSelected(Conversation* c) {
  if (c->selected.has_value() && c->selected->mail.is_owner() && !c->rev2 && IsLedElsewhere(c)) {
    c->fence.AskAlong({.mailbox = c->selected->mail.id(), .claims = !c->selected->read_only});
  }
}

async::Task<bool> MayGoOn(Conversation* c) {
  co_await c->out.FlushIfLarge();
  if (c->turn.IsOver()) co_await c->turn.Pass();
  co_return !c->out.failed();
}

async::Task<std::uint32_t> FirstRecent(const Conversation* c, const gateway::MailboxAccess* access,
                                       std::optional<std::uint32_t> claimed_below) {
  // Only its owner sees a mailbox's \Recent, and takes it away.
  if (c->rev2 || !access->is_owner()) co_return UINT32_MAX;
  const store::MailboxId mailbox = access->id();
  // This node may remember more than a new leader of the partition.
  const std::uint32_t here = c->services->recent->First(mailbox, claimed_below);
  if (!c->services->far_recent) co_return here;
  const std::optional<gateway::RecentAnswer> told = c->fence.RecentOf(mailbox);
  if (told && told->claimed_below >= claimed_below.value_or(0)) co_return std::max(here, told->first);
  // A call of its own is needed if the leader is too old for fenced calls, if this node has no replica in which to look
  // up the mailbox, or if mail has come since the first claim.
  const std::uint32_t far = co_await c->services->far_recent(mailbox, claimed_below);
  // If nobody else has claimed any of that mail, the two claims are one.
  co_return std::max(here, told && told->claimed_below == far ? told->first : far);
}

async::Task<base::Result<>> ConfirmRightToRead(Conversation* c) {
  base::Result<> confirmed = co_await c->selected->mail.RefreshRights();
  if (confirmed.has_value()) confirmed = store::CheckRights(c->selected->mail.rights(), store::right::kRead);
  if (!confirmed.has_value() && IsOutOfReach(confirmed.error())) c->selected->gone = true;
  co_return confirmed;
}

void EnableCondstore(Conversation* c) {
  if (c->condstore) return;
  c->condstore = true;
  if (!c->selected.has_value()) return;
  c->selected->view.TellModseqs(true);
  c->out.Add(StatusLine("*", Condition::kOk, CodeHighestModseq(c->selected->view.told_modseq()), "highest"));
}

async::Task<void> TellChanges(Conversation* c, MailboxView::Expunges expunges) {
  if (!c->selected.has_value()) co_return;
  const auto changes = co_await c->selected->mail.ChangesSince(c->selected->view.modseq());
  co_await TakeOver(c, &changes, expunges);
}

async::Task<void> TellChangesInTime(Conversation* c, MailboxView::Expunges expunges) {
  if (!c->selected.has_value()) co_return;
  // Another node may take long, and the command is right without it.
  if (IsLedElsewhere(c)) co_return;
  // The feed answers from memory, where nobody checks rights.
  if (!c->selected->mail.is_owner()) co_return co_await TellChanges(c, expunges);
  co_await TakeOverInTime(c, expunges);
}

async::Task<base::Result<>> TellChangesOrFail(Conversation* c, MailboxView::Expunges expunges, bool in_time) {
  if (!c->selected.has_value()) co_return base::Result<>();
  if (in_time && c->selected->mail.is_owner() && !IsLedElsewhere(c)) {
    const bool is_told = co_await TakeOverInTime(c, expunges);
    if (is_told || IsLedHere(c)) co_return base::Result<>();
  }
  const auto changes = co_await c->selected->mail.ChangesSince(c->selected->view.modseq());
  co_await TakeOver(c, &changes, expunges);
  if (changes.has_value() || c->selected->gone || IsLedHere(c)) co_return base::Result<>();
  co_return base::Error(changes.error());
}

}  // namespace imap
