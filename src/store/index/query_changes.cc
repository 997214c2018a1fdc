// ChangesSince: what happened in a mailbox after a MODSEQ (RFC 7162).
#include <algorithm>
#include <map>

#include "store/engine/fresh_ids.h"
#include "store/flags.h"
#include "store/index/index.h"
#include "store/index/queries.h"

namespace store {

namespace {

Message MakeChanged(std::uint32_t uid, const MessageRow& row, const Mailbox& mailbox) {
  Message message;
  message.uid = uid;
  message.modseq = ToldModseq(row.modseq, mailbox.highest_modseq);
  message.flags = NamedFlags(row.system, row.keywords, mailbox.keywords);
  return message;
}

base::Error TooMany() {
  return base::Error(base::Errc::kLimit, "more messages have changed than may be looked at");
}

// Visits the messages made after `modseq`, the last first: the MODSEQ at which a message is made grows with the UID.
// Errors are those of `visit` too.
template <class F>
base::Result<> ForEachNew(const ReadView& view, MailboxId mailbox, std::uint64_t modseq, F visit) {
  const RowKey prefix = MailboxKey(PartitionOf(mailbox), NumberOf(mailbox), MailboxRowKind::kMessage);
  const auto rows = view.Iterate();
  MessageRow row;
  for (rows->SeekForPrev(RowKey(prefix).U32(UINT32_MAX).text());
       rows->Valid() && rows->key().starts_with(prefix.text()); rows->Prev()) {
    if (!row.DecodeFrom(rows->value().ToStringView())) return ReadView::UnreadableRow();
    if (row.created_modseq <= modseq) break;
    RETURN_IF_ERROR(visit(KeyU32(rows->key().ToStringView(), kMailboxFieldsOffset), row));
  }
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  return {};
}

// Visits the UIDs of messages whose flags changed after `modseq`: each has one row in the change index.
template <class F>
base::Result<> ForEachFlagged(const ReadView& view, MailboxId mailbox, std::uint64_t modseq, F visit) {
  const RowKey prefix = MailboxKey(PartitionOf(mailbox), NumberOf(mailbox), MailboxRowKind::kChange);
  const auto rows = view.Iterate();
  for (rows->Seek(RowKey(prefix).U64(modseq + 1).text()); rows->Valid() && rows->key().starts_with(prefix.text());
       rows->Next()) {
    RETURN_IF_ERROR(visit(KeyU32(rows->key().ToStringView(), kMailboxFieldsOffset + 8)));
  }
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  return {};
}

base::Result<> AddExpunged(const ReadView& view, MailboxId mailbox, std::uint64_t modseq,
                           std::vector<std::uint32_t>* expunged) {
  const RowKey prefix = MailboxKey(PartitionOf(mailbox), NumberOf(mailbox), MailboxRowKind::kExpunged);
  const auto rows = view.Iterate();
  for (rows->Seek(RowKey(prefix).U64(modseq + 1).text()); rows->Valid() && rows->key().starts_with(prefix.text());
       rows->Next()) {
    base::Decoder in(rows->value().ToStringView());
    std::vector<std::uint32_t> uids;
    if (!DecodeUids(in, kUidsPerEntryMax, uids)) return ReadView::UnreadableRow();
    expunged->insert(expunged->end(), uids.begin(), uids.end());
  }
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  std::ranges::sort(*expunged);
  return {};
}

}  // namespace

base::Result<Changes> QueryChanges(const ReadView& view, MailboxId mailbox, std::uint64_t modseq, std::size_t most) {
  Changes changes;
  const auto state = QueryMailbox(view, mailbox);
  if (!state.has_value() && state.error().code() == base::Errc::kNotFound) {
    changes.mailbox_gone = true;
    return changes;
  }
  if (!state.has_value()) return base::Error(state.error());
  changes.highest_modseq = state->highest_modseq;
  changes.uid_next = state->uid_next;
  if (modseq >= state->highest_modseq) return changes;
  // Nobody knows what the asker has seen.
  const std::uint64_t era = EraOf(state->highest_modseq);
  if (modseq < era) modseq = 0;
  std::map<std::uint32_t, Message> changed;
  RETURN_IF_ERROR(ForEachNew(view, mailbox, modseq, [&](std::uint32_t uid, const MessageRow& row) -> base::Result<> {
    if (changed.size() >= most) return TooMany();
    changed.emplace(uid, MakeChanged(uid, row, *state));
    return {};
  }));
  const RowKey messages = MailboxKey(PartitionOf(mailbox), NumberOf(mailbox), MailboxRowKind::kMessage);
  RETURN_IF_ERROR(ForEachFlagged(view, mailbox, modseq, [&](std::uint32_t uid) -> base::Result<> {
    if (changed.contains(uid)) return {};
    if (changed.size() >= most) return TooMany();
    ASSIGN_OR_RETURN(const std::string text, view.Get(RowKey(messages).U32(uid)));
    MessageRow row;
    if (!row.DecodeFrom(text)) return ReadView::UnreadableRow();
    changed.emplace(uid, MakeChanged(uid, row, *state));
    return {};
  }));
  ASSIGN_OR_RETURN(const MailboxRow row,
                   view.GetRow<MailboxRow>(RowKey(PartitionOf(mailbox), RowKind::kMailbox).U32(NumberOf(mailbox))));
  if (modseq + 1 >= std::max(row.expunges_from, era)) {
    RETURN_IF_ERROR(AddExpunged(view, mailbox, modseq, &changes.expunged));
  } else if (state->messages > most) {
    return TooMany();
  } else {
    ASSIGN_OR_RETURN(changes.left, QueryUids(view, mailbox));
  }
  for (auto& [uid, message] : changed) changes.changed.push_back(std::move(message));
  return changes;
}

base::Result<std::vector<std::uint32_t>> QueryChangedUids(const ReadView& view, MailboxId mailbox, std::uint64_t modseq,
                                                          std::size_t most) {
  ASSIGN_OR_RETURN(const Mailbox state, QueryMailbox(view, mailbox));
  if (modseq < EraOf(state.highest_modseq)) modseq = 0;
  std::vector<std::uint32_t> uids;
  const auto add = [&uids, most](std::uint32_t uid) -> base::Result<> {
    if (uids.size() >= most) return TooMany();
    uids.push_back(uid);
    return {};
  };
  RETURN_IF_ERROR(ForEachNew(view, mailbox, modseq, [&add](std::uint32_t uid, const MessageRow&) { return add(uid); }));
  RETURN_IF_ERROR(ForEachFlagged(view, mailbox, modseq, add));
  std::ranges::sort(uids);
  const auto repeated = std::ranges::unique(uids);  // New, and flagged since.
  uids.erase(repeated.begin(), repeated.end());
  return uids;
}

}  // namespace store
