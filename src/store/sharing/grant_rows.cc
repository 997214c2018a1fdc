#include "store/sharing/grant_rows.h"

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "store/account_record.h"
#include "store/index/account_values.h"

namespace store {
namespace {

// Where a name is about to enter the tree.
struct NamePlace {
  std::string_view parent_name;          // Of the nearest mailbox above it. Empty: there is none.
  std::uint32_t parent = kAllMailboxes;  // Its UIDVALIDITY.
  std::uint32_t missing_parents = 0;     // NameTree::AddParents() will create that many.
};

std::optional<std::uint32_t> UidValidityOfName(Changeset& changes, replog::PartitionId partition, const NameRow& name) {
  const MailboxRow* const mailbox = name.mailbox == 0 ? nullptr : changes.FindMailbox(partition, name.mailbox);
  return mailbox == nullptr ? std::nullopt : std::optional(mailbox->uid_validity);
}

NamePlace FindNamePlace(Changeset& changes, replog::PartitionId partition, NameTree& tree, std::string_view name) {
  NamePlace place;
  for (const std::string_view parent : ParentNames(name)) {
    const NameRow row = tree.Find(parent).value_or(NameRow());
    if (!row.in_tree()) place.missing_parents += 1;
    if (const auto uid_validity = UidValidityOfName(changes, partition, row); uid_validity.has_value()) {
      place.parent_name = parent;
      place.parent = *uid_validity;
    }
  }
  return place;
}

// For the next `count` mailboxes that the tree creates.
base::Result<> InheritForNext(const NameTree& tree, std::uint32_t parent, std::uint32_t count, bool restricted,
                              AccessList* list) {
  for (std::uint32_t i = 0; i < count; ++i) {
    const std::uint32_t child = tree.account().uid_validity_next + i;
    if (parent != kAllMailboxes) RETURN_IF_ERROR(list->Inherit(parent, child));
    if (restricted) RETURN_IF_ERROR(list->ApplyKeptExclusions(child));
  }
  return {};
}

}  // namespace

base::Result<> InheritGrants(Changeset& changes, replog::PartitionId partition, NameTree& tree,
                             const CreateMailboxEntry& entry, bool restricted) {
  if (!entry.grants.has_value()) return {};
  const NamePlace place = FindNamePlace(changes, partition, tree, entry.name);
  return EditGrants(changes, MakeId<AccountId>(partition, entry.account), *entry.grants, [&](AccessList& list) {
    return InheritForNext(tree, place.parent, place.missing_parents + 1, restricted, &list);
  });
}

base::Result<> InheritGrants(Changeset& changes, replog::PartitionId partition, NameTree& tree,
                             const RenameMailboxEntry& entry) {
  if (!entry.grants.has_value()) return {};
  const NamePlace place = FindNamePlace(changes, partition, tree, entry.to);
  // A mailbox that is below that parent already may be open on purpose.
  const bool has_new_parent = !place.parent_name.empty() && !IsBelow(entry.from, place.parent_name);
  std::vector<NameTree::NamedRow> names = tree.ReadBelow(entry.from);
  names.emplace(names.begin(), entry.from, tree.Find(entry.from).value_or(NameRow()));
  const auto edit = [&](AccessList& list) -> base::Result<> {
    std::vector<std::uint32_t> moved;
    for (const auto& [name, row] : names) {
      const std::optional<std::uint32_t> uid_validity = UidValidityOfName(changes, partition, row);
      if (!uid_validity.has_value()) continue;
      RETURN_IF_ERROR(list.KeepExclusions(FindNamePlace(changes, partition, tree, name).parent, *uid_validity));
      if (has_new_parent) moved.push_back(*uid_validity);
    }
    RETURN_IF_ERROR(InheritForNext(tree, place.parent, place.missing_parents, /*restricted=*/false, &list));
    for (const std::uint32_t uid_validity : moved) RETURN_IF_ERROR(list.HideLike(place.parent, uid_validity));
    return {};
  };
  return EditGrants(changes, MakeId<AccountId>(partition, entry.account), *entry.grants, edit);
}

base::Result<> EditGrants(Changeset& changes, AccountId account, const EntryGrants& batch,
                          const std::function<base::Result<>(AccessList& list)>& edit) {
  const replog::PartitionId partition = PartitionOf(account);
  const std::string name(AccessList::kName);
  auto row = changes.GetRow<ValueRow>(ValuesKey(partition, NumberOf(account)).Text(name));
  if (!row.has_value()) return {};
  const AccountValue stored{.name = name, .revision = row->revision, .bytes = std::move(row->bytes)};
  const RecordEdit<AccessList> edit_record = [&edit](std::optional<AccessList>& list) { return edit(*list); };
  ASSIGN_OR_RETURN(const std::optional<ValueChange> change, EditValue<AccessList>(name, stored, edit_record));
  if (!change.has_value()) return {};
  if (change->bytes->size() > kValueBytesMax)
    return base::Error(base::Errc::kLimit, "the access list of the account is full; remove some ACL entries first");
  const ChangeValuesEntry values{.account = NumberOf(account),
                                 .id = batch.batch_id,
                                 .created_us = batch.created_us,
                                 .count_max = UINT64_MAX,
                                 .bytes_max = UINT64_MAX,
                                 .changes = {{.name = name, .bytes = *change->bytes}}};
  RETURN_IF_ERROR(Apply(changes, partition, values));
  return {};
}

}  // namespace store
