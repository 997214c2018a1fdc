// Apply of RaiseIds: after it no id means what another one of a lost log has meant. docs/format/store.md "Apply".
#include <memory>

#include <rocksdb/db.h>

#include "store/emails/email_changes.h"
#include "store/engine/fresh_ids.h"
#include "store/log/apply.h"
#include "store/log/results.h"

namespace store {

namespace {

void RaiseCounters(PartitionRow& state, const RaiseIdsEntry& entry) {
  state.id_next = Raised(state.id_next, 0);
  state.uid_validity_floor = Raised(state.uid_validity_floor, entry.uid_validity);
}

// An INBOX has the number of its account.
void RaiseAccount(Changeset& changes, replog::PartitionId partition, std::uint32_t number, std::uint32_t uid_validity) {
  const RowKey key = RowKey(partition, RowKind::kAccount).U32(number);
  auto account = changes.GetRow<AccountRow>(key);
  if (!account.has_value()) return;
  account->uid_validity_next = Raised(account->uid_validity_next, uid_validity);
  changes.PutRow(key, *account);
  if (EmailChanges* const emails = changes.Emails(partition, number)) emails->log().row().state.era = 0;
  // Mailboxes that nobody knows any more may have had any.
  const RowKey used_key = RowKey(partition, RowKind::kUidValidity).Text(account->address);
  auto used = changes.GetRow<UidValidityRow>(used_key);
  if (!used.has_value()) return;
  used->gone_max = account->uid_validity_next - 1;
  changes.PutRow(used_key, *used);
}

void RaiseMailbox(MailboxRow& mailbox, const RaiseIdsEntry& entry) {
  mailbox.uid_next = Raised(mailbox.uid_next, entry.uid_next);
  mailbox.highest_modseq = RaisedModseq(mailbox.highest_modseq, entry.modseq);
}

}  // namespace

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const RaiseIdsEntry& entry) {
  if (entry.mailbox == 0) RaiseCounters(changes.ChangePartition(partition), entry);
  const RowKey prefix(partition, RowKind::kMailbox);
  const std::unique_ptr<rocksdb::Iterator> rows(changes.db().NewIterator(rocksdb::ReadOptions()));
  rows->Seek(RowKey(prefix).U32(entry.mailbox).text());
  std::uint32_t count = 0;
  while (rows->Valid() && rows->key().starts_with(prefix.text())) {
    const std::uint32_t number = KeyU32(rows->key().ToStringView(), kFieldsOffset);
    if (count == kRaiseStep) return EncodeNextMailbox(number);
    // None: it is deleted, and its messages are still to be purged.
    if (MailboxRow* const mailbox = changes.FindMailbox(partition, number); mailbox != nullptr) {
      RaiseMailbox(*mailbox, entry);
      changes.MailboxChanged(partition, number);
      RaiseAccount(changes, partition, number, entry.uid_validity);
      count += 1;
    }
    if (number == UINT32_MAX) break;
    rows->Seek(RowKey(prefix).U32(number + 1).text());
  }
  if (!rows->status().ok()) changes.Fail(ToError(rows->status(), "read the index"));
  return EncodeNextMailbox(0);
}

}  // namespace store
