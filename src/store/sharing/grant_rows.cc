#include "store/sharing/grant_rows.h"

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "store/account_record.h"
#include "store/index/account_values.h"
#include "store/sharing/vacated_names.h"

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
base::Result<> InheritForNext(const NameTree& tree, std::uint32_t parent, std::uint32_t count, AccessList* list) {
  if (parent == kAllMailboxes) return {};
  for (std::uint32_t i = 0; i < count; ++i)
    RETURN_IF_ERROR(list->Inherit(parent, tree.account().uid_validity_next + i));
  return {};
}

// A new mailbox, and the successor of a vacated name at or above it.
struct RightsLimit {
  std::uint32_t mailbox = 0;
  std::uint32_t successor = 0;
};

// `levels` are the names that become mailboxes unless they are in the tree, topmost first. So does `created` if it is
// there as a mere parent.
base::Result<std::vector<RightsLimit>> FindRightsLimits(Changeset& changes, AccountId account, NameTree& tree,
                                                        const std::vector<std::string_view>& levels,
                                                        std::string_view created) {
  std::vector<RightsLimit> limits;
  const std::string name(VacatedNames::kName);
  auto value = changes.GetRow<ValueRow>(ValuesKey(PartitionOf(account), NumberOf(account)).Text(name));
  if (!value.has_value()) return limits;
  ASSIGN_OR_RETURN(const auto vacated, DecodeValue<VacatedNames>({.name = name, .bytes = std::move(value->bytes)}));
  std::vector<std::uint32_t> successors;  // Of the levels below the nearest mailbox.
  std::uint32_t next = tree.account().uid_validity_next;
  for (const std::string_view level : levels) {
    const NameRow row = tree.Find(level).value_or(NameRow());
    if (row.mailbox != 0) {
      successors.clear();
      continue;
    }
    if (const VacatedName* const found = vacated.record.Find(level)) successors.push_back(found->successor);
    if (row.in_tree() && level != created) continue;
    for (const std::uint32_t successor : successors) limits.push_back({.mailbox = next, .successor = successor});
    next += 1;
  }
  return limits;
}

// Leaves nobody more rights on the mailbox than on the successor.
base::Result<> ApplyRightsLimit(const RightsLimit& limit, AccessList* list) {
  std::vector<Grant> own;  // kAnyone comes first: Set() keeps an exception only after the grant that it overrides.
  for (const Grant& grant : list->grants) {
    if (grant.uid_validity == limit.mailbox || grant.uid_validity == limit.successor)
      own.insert(grant.user == kAnyone ? own.begin() : own.end(), grant);
  }
  for (const Grant& grant : own) {
    const Rights so_far = list->RightsOf(grant.user, limit.mailbox);
    const Rights left = so_far & list->RightsOf(grant.user, limit.successor);
    if (grant.rights == 0 || left != so_far) RETURN_IF_ERROR(list->Set({grant.user, limit.mailbox, left}));
  }
  return {};
}

}  // namespace

base::Result<> InheritGrants(Changeset& changes, replog::PartitionId partition, NameTree& tree,
                             const CreateMailboxEntry& entry) {
  if (!entry.grants.has_value()) return {};
  const NamePlace place = FindNamePlace(changes, partition, tree, entry.name);
  const auto account = MakeId<AccountId>(partition, entry.account);
  std::vector<std::string_view> levels = ParentNames(entry.name);
  levels.push_back(entry.name);
  ASSIGN_OR_RETURN(const auto limits, FindRightsLimits(changes, account, tree, levels, entry.name));
  if (place.parent_name.empty() && limits.empty()) return {};
  return EditGrants(changes, account, *entry.grants, [&](AccessList& list) -> base::Result<> {
    RETURN_IF_ERROR(InheritForNext(tree, place.parent, place.missing_parents + 1, &list));
    for (const RightsLimit& limit : limits) RETURN_IF_ERROR(ApplyRightsLimit(limit, &list));
    return {};
  });
}

base::Result<> InheritGrants(Changeset& changes, replog::PartitionId partition, NameTree& tree,
                             const RenameMailboxEntry& entry) {
  if (!entry.grants.has_value()) return {};
  const NamePlace place = FindNamePlace(changes, partition, tree, entry.to);
  const auto account = MakeId<AccountId>(partition, entry.account);
  ASSIGN_OR_RETURN(const auto limits, FindRightsLimits(changes, account, tree, ParentNames(entry.to), {}));
  if (place.parent_name.empty() && limits.empty()) return {};
  std::vector<NameTree::NamedRow> arriving;
  // A mailbox that is below that parent already may be open on purpose.
  if (!place.parent_name.empty() && !IsBelow(entry.from, place.parent_name)) {
    arriving = tree.ReadBelow(entry.from);
    arriving.emplace(arriving.begin(), entry.from, tree.Find(entry.from).value_or(NameRow()));
  }
  const auto edit = [&](AccessList& list) -> base::Result<> {
    RETURN_IF_ERROR(InheritForNext(tree, place.parent, place.missing_parents, &list));
    for (const RightsLimit& limit : limits) RETURN_IF_ERROR(ApplyRightsLimit(limit, &list));
    for (const NameTree::NamedRow& name : arriving) {
      const std::optional<std::uint32_t> uid_validity = UidValidityOfName(changes, partition, name.second);
      if (uid_validity.has_value()) RETURN_IF_ERROR(list.HideLike(place.parent, *uid_validity));
    }
    return {};
  };
  return EditGrants(changes, account, *entry.grants, edit);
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
