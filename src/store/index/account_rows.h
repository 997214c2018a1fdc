// NameTree: the rows of one account and its mailbox names, as applies change them.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "store/log/changeset.h"
#include "store/names.h"

namespace store {

std::optional<std::uint32_t> FindAccountNumber(Changeset& changes, replog::PartitionId partition,
                                               std::string_view address);
base::Error NoAccount();

// Thread: the apply worker, during one entry. Borrows the changeset. A name is read before it is put: reads see the
// rows as they were before the entry.
class NameTree {
 public:
  using NamedRow = std::pair<std::string, NameRow>;

  // A new account.
  NameTree(Changeset* changes, replog::PartitionId partition, std::uint32_t number, AccountRow account)
      : changes_(changes), partition_(partition), number_(number), account_(std::move(account)) {}
  // An account that is there; empty: it is not.
  static std::optional<NameTree> Open(Changeset* changes, replog::PartitionId partition, std::uint32_t number);

  const AccountRow& account() const { return account_; }

  std::optional<NameRow> Find(std::string_view name);
  // The name's inferiors ("name/..."), at any depth, subscribed-only ones too.
  std::vector<NamedRow> ReadBelow(std::string_view name);
  bool HasChildren(std::string_view name);
  std::vector<NamedRow> ReadAll();

  // Writes the row, or deletes it when nothing is left of it. `before` is what Find gave.
  void Put(std::string_view name, const std::optional<NameRow>& before, const NameRow& row);
  // A mailbox of a new number, or of `number` when not 0; the name becomes it.
  NameRow AddMailbox(std::string_view name, std::uint32_t number = 0, SpecialUse use = SpecialUse::kNone);
  // The same for a mailbox of special use, which is subscribed to. One that is there only gets the use.
  void AddSpecial(std::string_view name, SpecialUse use);
  void MarkSpecial() { account_.has_special_mailboxes = true; }
  // For a mailbox without a past that brings it along. A pair of UIDVALIDITY and UID must never mean two messages (RFC
  // 3501 §2.3.1.1), whatever names mailboxes have had. So it must be above all that the account has used, and later
  // mailboxes get greater ones; or below the account's own, and above all that were brought along before to this
  // address; or its own, but of no mailbox that has had mail. False, and nothing changes: it may have been used.
  bool RaiseUidValidity(std::uint32_t uid_validity);
  // A mailbox that had it is deleted.
  void NoteGone(std::uint32_t uid_validity);
  // Makes the parents that are not in the tree.
  void AddParents(std::string_view name);
  // `gone` and all below it have left the tree in this entry, and `moved_to` has come (empty: nothing has). Parents of
  // `gone` that are no mailboxes, and have nothing below them any more, leave it too.
  void DropBareParents(std::string_view gone, std::string_view moved_to);
  // Writes the account's row: once, at the end.
  void Write();

 private:
  void MakeMailbox(std::string_view name, std::uint32_t number);
  RowKey UidValidityKey() const { return RowKey(partition_, RowKind::kUidValidity).Text(account_.address); }
  // Takes it away from a mailbox without a past. False: one that has had mail has it.
  bool FreeUidValidity(std::uint32_t uid_validity);
  std::vector<NamedRow> ReadPrefix(std::string_view prefix, bool only_first_in_tree);

  Changeset* changes_;
  replog::PartitionId partition_;
  std::uint32_t number_;
  AccountRow account_;
};

}  // namespace store
