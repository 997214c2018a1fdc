// LogChanges: the numbers and the folders of one account's change log, during the apply of one entry.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "store/emails/email_rows.h"
#include "store/log/changeset.h"

namespace store {

// Thread: the apply worker. Borrows the changeset, which the entry has flushed. Reads see this object's own changes.
class LogChanges {
 public:
  LogChanges(Changeset* changes, AccountId account, LogRow row)
      : changes_(changes), account_(account), row_(std::move(row)) {}

  AccountId account() const { return account_; }
  LogRow& row() { return row_; }
  std::uint64_t TakeNumber() { return ++row_.state.number; }
  RowKey ChangeKey(std::uint64_t number) const { return LogKey(account_, EmailRowKind::kChange).U64(number); }

  // The row is written at the end. Null: there is none.
  FolderRow* ChangeFolder(std::uint64_t slot);
  // The same for one that is not destroyed.
  FolderRow* ChangeFolder(const FolderId& id);
  // A mailbox that is not logged yet gets its row now. Null: it is a hidden one.
  FolderRow* ChangeFolderOf(std::uint32_t mailbox, const MailboxRow& row);
  // Gives the folder a new `changed`.
  void Renumber(const FolderId& id);

  // Logs what is new or different in the account's names.
  void LogNames();
  // After that, logs what they lack. False: some of it has copies left, and stays until those are removed.
  bool LogRemovedNames();
  // Whether every message of every folder is a copy of an Email.
  bool IsAllIndexed();
  // Removes the folder if it is a tombstone, and returns whether it was.
  bool ForgetFolder(std::uint64_t slot);

  void Write();

 private:
  void LoadAllFolders();
  FolderRow* FindFolder(std::uint64_t slot);
  void LogName(LoggedFolder named);
  // Keeps the numbers about its mail, if the slot has a row.
  FolderRow* CreateFolder(std::uint64_t slot, const FolderId& id);
  void RenumberSlot(std::uint64_t slot);
  void Destroy(std::uint64_t slot);

  Changeset* changes_;
  AccountId account_;
  LogRow row_;
  std::map<std::uint64_t, std::optional<FolderRow>> folders_;  // By slot; those that were read.
  bool has_all_folders_ = false;
  std::set<std::uint64_t> changed_slots_;
  std::set<std::uint64_t> named_slots_;  // That LogNames() has found.
};

}  // namespace store
