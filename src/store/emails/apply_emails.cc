// Applies of the entries that index Emails, expire tombstones and advance the change log.
#include <algorithm>
#include <memory>

#include "store/emails/email_changes.h"
#include "store/emails/email_entries.h"
#include "store/index/account_rows.h"

namespace store {
namespace {

constexpr std::size_t kLogMarksMax = 64;
constexpr std::size_t kAdvancesRemembered = 16;

base::Error LogHasMovedOn() {
  return base::Error(base::Errc::kExists, "the account has changed since its state was read");
}

// False: one of its messages is gone.
bool IndexRange(Changeset& changes, EmailChanges* emails, const IndexEmailsEntry::Range& range) {
  const AccountId account = emails->log().account();
  const OpenMailbox mailbox{PartitionOf(account), range.mailbox,
                            changes.FindMailbox(PartitionOf(account), range.mailbox)};
  if (mailbox.row == nullptr || mailbox.row->account != NumberOf(account)) return false;
  FolderRow* const folder = emails->log().ChangeFolderOf(mailbox.id, *mailbox.row);
  if (folder == nullptr || folder->indexed_below < range.first) return false;
  bool has_all = true;
  ReadMessageRow message;
  for (const auto& [uid, thread_keys] : range.messages) {
    const bool is_there = ReadMessage(changes, mailbox, uid, message);
    if (is_there) emails->Index(mailbox, uid, message.row, thread_keys);
    has_all = has_all && is_there;
  }
  folder->indexed_below = std::max(folder->indexed_below, std::min(range.end, mailbox.row->uid_next));
  return has_all;
}

// Walks on through the log, which each row enters only at its end: so no row is looked at twice.
void ForgetTombstones(Changeset& changes, EmailChanges* emails, std::uint64_t up_to) {
  LogChanges& log = emails->log();
  LogRow& state = log.row();
  const std::uint64_t floor_before = state.floor;
  const std::string end = log.ChangeKey(up_to + 1).text();
  const std::unique_ptr<rocksdb::Iterator> rows(changes.db().NewIterator(rocksdb::ReadOptions()));
  const auto has_row = [&] { return rows->Valid() && rows->key().compare(end) < 0; };
  rows->Seek(log.ChangeKey(state.expired + 1).text());
  ChangeRow row;
  for (std::size_t seen = 0; seen < kIndexedAtOnce && has_row(); ++seen, rows->Next()) {
    if (!row.DecodeFrom(rows->value().ToStringView())) {
      return changes.Fail(base::Error(base::Errc::kCorrupt, "a row of the change log cannot be read"));
    }
    state.expired = KeyU64(rows->key().ToStringView(), kEmailFieldsOffset);
    if (row.type == ObjectType::kMailbox) {
      if (log.ForgetFolder(row.folder_slot)) state.floor = state.expired;
    } else if (row.email.copies.empty()) {
      emails->Forget(state.expired, row.email);
      state.floor = state.expired;
    }
  }
  if (!rows->status().ok()) return changes.Fail(ToError(rows->status(), "read the index"));
  if (!has_row()) state.expired = up_to;
  // Readers learn of the folders' `forgotten` only with a new state.
  if (state.floor != floor_before) log.TakeNumber();
}

}  // namespace

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const IndexEmailsEntry& entry) {
  const MailboxRow* const inbox = changes.FindMailbox(partition, entry.account);
  if (inbox == nullptr || inbox->account != entry.account) return NoAccount();
  EmailChanges* const emails = changes.EnableEmails(partition, entry.account);
  LogChanges& log = emails->log();
  if (log.row().state.era == 0) log.row().state.era = entry.era;
  EmailBacklog& backlog = changes.ChangeQuota(partition, entry.account).emails;
  if (backlog.has_names) log.LogNames();
  bool has_all = true;
  for (const IndexEmailsEntry::Range& range : entry.ranges) has_all = IndexRange(changes, emails, range) && has_all;
  for (const EmailId& id : entry.orphans) emails->RemoveOrphans(id);
  // A folder's Emails leave it before it is destroyed.
  emails->NumberEmails();
  if (backlog.has_names) backlog.has_names = !log.LogRemovedNames();
  backlog.has_mail = !log.IsAllIndexed();
  return std::string(has_all ? "" : "more");
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const ExpireEmailsEntry& entry) {
  EmailChanges* const emails = changes.Emails(partition, entry.account);
  if (emails == nullptr) return NoAccount();
  LogRow& state = emails->log().row();
  const std::uint64_t up_to = std::min(entry.up_to, state.state.number);
  if (up_to > state.expired) ForgetTombstones(changes, emails, up_to);
  std::erase_if(state.marks, [&state](const LogRow::Mark& mark) { return mark.number <= state.expired; });
  if (entry.now.has_value()) {
    // Without a mark, the tombstones before it stay until the next one is old enough.
    if (state.marks.size() >= kLogMarksMax) state.marks.pop_back();
    state.marks.push_back({.number = state.state.number, .time = *entry.now});
  }
  return std::string();
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const AdvanceLogEntry& entry) {
  const LogAdvance& advance = entry.advance;
  EmailChanges* const emails = changes.Emails(partition, entry.account);
  if (emails == nullptr && advance.expected.has_value()) return LogHasMovedOn();
  if (emails == nullptr) return std::string();
  LogChanges& log = emails->log();
  std::vector<std::uint64_t>& done = log.row().advances;
  if (std::ranges::find(done, entry.id) != done.end()) return std::string();
  if (advance.expected.has_value() && *advance.expected != log.row().state) return LogHasMovedOn();
  if (done.size() >= kAdvancesRemembered) done.erase(done.begin());
  done.push_back(entry.id);
  const std::uint64_t number = log.TakeNumber();
  for (const FolderId& id : advance.folders) {
    if (FolderRow* const row = log.ChangeFolder(id)) row->folder.last_change = number;
  }
  for (const FolderId& id : advance.renumbered_folders) log.Renumber(id);
  for (const EmailId& id : advance.emails) emails->Touch(id);
  // Those who wait for a change of the account are woken by its quota row.
  changes.ChangeQuota(partition, entry.account);
  return std::string();
}

}  // namespace store
