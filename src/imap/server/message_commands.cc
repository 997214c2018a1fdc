#include "imap/server/message_commands.h"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "imap/proto/response.h"
#include "imap/server/append_target.h"
#include "imap/server/fetch_command.h"

namespace imap {
namespace {

using base::Result;

store::FlagsChange ChangeOf(Store::Mode mode) {
  switch (mode) {
    case Store::Mode::kReplace:
      return store::FlagsChange::kReplace;
    case Store::Mode::kAdd:
      return store::FlagsChange::kAdd;
    case Store::Mode::kRemove:
      return store::FlagsChange::kRemove;
  }
  return store::FlagsChange::kAdd;
}

// The client knows the flags that it has set, but not their MODSEQ (RFC 7162 §3.1.3). What others have changed before,
// and it has not been told of, it cannot know (RFC 3501 §6.4.6).
void TellSilently(Conversation* c, const store::MessageState& message) {
  if (!c->selected->view.Knows(message.uid, message.modseq_before)) {
    TellFlags(c, message);
    return;
  }
  c->selected->view.Told(message.uid, message.modseq);
  const auto sequence = c->selected->view.SequenceOf(message.uid);
  if (!c->condstore || !sequence.has_value()) return;
  FetchLine line(c->out.buffer(), *sequence);
  line.Uid(message.uid);
  line.Modseq(message.modseq);
  line.End();
}

// Messages of one part of a STORE: a mailbox may have a million, and what is told of each takes 200 bytes.
constexpr std::size_t kStoredAtOnce = 5'000;

async::Task<void> TellStored(Conversation* c, const Store* store, const std::vector<store::Message>* changed) {
  for (const store::MessageState& message : *changed) {
    // A user who lacks some of the rights has not got the flags that the client expects.
    if (store->silent && c->selected->mail.Has(store::right::kAllFlags)) {
      TellSilently(c, message);
    } else {
      TellFlags(c, message);
    }
    co_await c->out.FlushIfLarge();
    if (c->turn.IsOver()) co_await c->turn.Pass();
  }
}

// UIDs as the command has named its messages: by UID, or by number.
std::vector<std::uint32_t> AsNamed(const MailboxView& view, bool by_uid, std::vector<std::uint32_t> uids) {
  if (by_uid) return uids;
  std::vector<std::uint32_t> numbers;
  for (const std::uint32_t uid : uids) {
    if (const auto sequence = view.SequenceOf(uid)) numbers.push_back(*sequence);
  }
  return numbers;
}

std::string CodeOf(const store::Copied& copied) {
  std::vector<std::uint32_t> from_uids;
  std::vector<std::uint32_t> to_uids;
  for (const auto& [from, made] : copied.uids) {
    from_uids.push_back(from);
    to_uids.push_back(made);
  }
  return CodeCopyUid(copied.uid_validity, from_uids, to_uids);
}

Reply ReadOnlyReply(const Selected& selected) {
  if (!selected.mail.is_owner()) return No(kCodeNoPermission, "the mailbox is open for reading only");
  return No(kCodeReadOnly, "the mailbox was opened with EXAMINE; SELECT it to change it");
}

}  // namespace

async::Task<Reply> Run(Conversation* c, Store store) {
  if (c->selected->read_only) co_return ReadOnlyReply(*c->selected);
  if (store.unchanged_since.has_value()) EnableCondstore(c);
  const std::vector<std::uint32_t> uids = c->selected->view.Uids(store.set, store.uid);
  const store::FlagsUpdate update{
      .change = ChangeOf(store.mode), .flags = ToStoreFlags(store.flags), .unchanged_since = store.unchanged_since};
  std::vector<std::uint32_t> modified;
  std::size_t changed = 0;
  for (std::size_t at = 0; at < uids.size(); at += kStoredAtOnce) {
    const auto some = std::span(uids).subspan(at, std::min(uids.size() - at, kStoredAtOnce));
    auto stored = co_await c->selected->mail.StoreFlags({some.begin(), some.end()}, update);
    if (!stored.has_value()) co_return ReplyTo(stored.error());
    changed += stored->changed.size();
    modified.insert(modified.end(), stored->modified.begin(), stored->modified.end());
    co_await TellStored(c, &store, &stored->changed);
  }
  if (!modified.empty()) {
    co_return Reply{.condition = Condition::kOk,
                    .code = CodeModified(AsNamed(c->selected->view, store.uid, std::move(modified))),
                    .text = "some messages were changed by others"};
  }
  if (changed == uids.size()) co_return Ok("STORE completed");
  co_return Reply{
      .condition = Condition::kOk, .code = std::string(kCodeExpungeIssued), .text = "some messages are gone"};
}

async::Task<Reply> Run(Conversation* c, Copy copy) {
  if (copy.move && c->selected->read_only) co_return ReadOnlyReply(*c->selected);
  auto to = co_await OpenDestination(c, std::move(copy.mailbox));
  if (!to.has_value()) co_return to.error();
  const mailboxes::Folder* const from = &c->selected->mail;
  // Asked here as well, because the same error of the move itself means the quota.
  const Result<> allowed = copy.move ? mailboxes::Destination::CheckMoveFrom(*from) : Result<>();
  if (!allowed.has_value()) co_return ReplyTo(allowed.error());
  std::vector<std::uint32_t> uids = c->selected->view.Uids(copy.set, copy.uid);
  if (uids.empty()) co_return Ok(copy.move ? "nothing to move" : "nothing to copy");
  const auto copied = co_await (copy.move ? to->Move(from, std::move(uids)) : to->Copy(from, std::move(uids)));
  if (!copied.has_value()) co_return ReplyToAdding(copied.error());
  if (copied->uids.empty()) co_return Ok("all these messages are gone");
  // RFC 4315 §3: the UIDs of a mailbox are told only to who may read it.
  std::string code = to->folder().Has(store::right::kRead) ? CodeOf(*copied) : "";
  if (!copy.move) co_return Reply{.condition = Condition::kOk, .code = std::move(code), .text = "COPY completed"};
  // RFC 6851 §4.3: before the EXPUNGEs, which TellChanges() adds, so that the client knows where its messages went.
  c->out.Add(StatusLine("*", Condition::kOk, code, "moved"));
  co_return Ok("MOVE completed");
}

async::Task<Reply> Run(Conversation* c, Expunge expunge) {
  if (c->selected->read_only) co_return ReadOnlyReply(*c->selected);
  std::vector<std::uint32_t> uids;
  if (expunge.uids.has_value()) {
    uids = c->selected->view.Uids(*expunge.uids, true);
    if (uids.empty()) co_return Ok("EXPUNGE completed");  // An empty list would mean all messages to the store.
  }
  const auto expunged = co_await c->selected->mail.Expunge(std::move(uids), true);
  if (!expunged.has_value()) co_return ReplyTo(expunged.error());
  co_return Ok("EXPUNGE completed");
}

async::Task<Reply> Run(Conversation* c, Close) {
  // RFC 4314 §4: without the right, the mailbox is closed all the same.
  if (!c->selected->read_only && c->selected->mail.Has(store::right::kExpunge)) {
    const auto expunged = co_await c->selected->mail.Expunge({}, true);
    const bool gone = !expunged.has_value() && expunged.error().code() == base::Errc::kNotFound;
    if (!expunged.has_value() && !gone) co_return ReplyTo(expunged.error());
  }
  c->selected.reset();
  co_return Ok("CLOSE completed");
}

}  // namespace imap
