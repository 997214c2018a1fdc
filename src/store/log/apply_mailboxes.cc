// Applies of entries about an account's mailbox names.
#include <algorithm>

#include "store/deleted/deleted_rows.h"
#include "store/deleted/folder_properties.h"
#include "store/index/account_rows.h"
#include "store/log/apply.h"
#include "store/sharing/grant_rows.h"

namespace store {

namespace {

base::Error NoName(std::string_view name) {
  return base::Error(base::Errc::kNotFound, "there is no mailbox " + std::string(name));
}

base::Error TooManyNames(std::uint32_t names_max) {
  return base::Error(base::Errc::kLimit, "an account may have at most " + std::to_string(names_max) +
                                             " folders, with their parents and subscriptions; delete some");
}

// Whether the name and its missing parents still fit the account's limit.
bool HasRoomFor(NameTree& tree, std::string_view name, std::uint32_t names_max) {
  std::uint64_t needed = 1;
  for (const std::string_view parent : ParentNames(name)) needed += tree.Find(parent).has_value() ? 0 : 1;
  return tree.account().names + needed <= names_max;
}

// `use`, if no mailbox of the account has it.
SpecialUse IfFree(SpecialUse use, NameTree& tree) {
  if (use == SpecialUse::kNone) return use;
  const std::vector<NameTree::NamedRow> names = tree.ReadAll();
  const bool is_taken = std::ranges::any_of(names, [use](const auto& name) { return name.second.use == use; });
  return is_taken ? SpecialUse::kNone : use;
}

NameRow Amended(NameRow row, const ChangeMailboxEntry& change) {
  row.use = change.use.value_or(row.use);
  row.sort_order = change.sort_order.value_or(row.sort_order);
  row.subscribed = change.subscribed.value_or(row.subscribed);
  return row;
}

struct NameMover {
  void Move(const NameTree::NamedRow& from, const std::string& to) const;

  Changeset* changes;
  replog::PartitionId partition;
  NameTree* tree;
  // In JMAP a subscription belongs to the mailbox. In IMAP it belongs to the name, and stays (RFC 3501 §6.3.6).
  bool moves_subscriptions;
};

void NameMover::Move(const NameTree::NamedRow& from, const std::string& to) const {
  NameRow left;
  left.subscribed = from.second.subscribed && !moves_subscriptions;
  tree->Put(from.first, from.second, left);
  const auto before = tree->Find(to);
  NameRow moved = from.second;
  if (!moves_subscriptions) moved.subscribed = before.has_value() && before->subscribed;
  tree->Put(to, before, moved);
  if (moved.mailbox == 0) return;
  if (MailboxRow* mailbox = changes->FindMailbox(partition, moved.mailbox); mailbox != nullptr) {
    mailbox->name = to;
    changes->MailboxChanged(partition, moved.mailbox);
  }
}

// Notes the mailbox among the deleted mail, if the entry keeps it. Returns the value of its G row.
std::string KeepMailbox(Changeset& changes, replog::PartitionId partition, const DeleteMailboxEntry& entry,
                        const NameRow& row) {
  std::string garbage;
  if (!entry.keep.has_value()) return garbage;
  const KeptMailboxRow kept{
      .account = entry.account, .deleted_at = base::WallTimeOf(entry.keep->time_us), .name = std::string(entry.name)};
  DeletedRows deleted(&changes, partition, entry.account);
  DeletedItem item{.kind = DeletedKind::kMailbox,
                   .deleted_at = kept.deleted_at,
                   .mailbox = MakeId<MailboxId>(partition, row.mailbox),
                   .mailbox_name = kept.name};
  FolderProperties{.use = row.use, .sort_order = row.sort_order}.PutInto(&item);
  deleted.Add({.item = std::move(item)});
  deleted.Write();
  kept.EncodeTo(garbage);
  return garbage;
}

// In these three, `change` is null for an entry of IMAP's.
base::Result<std::string> CreateName(Changeset& changes, replog::PartitionId partition, const CreateMailboxEntry& entry,
                                     const ChangeMailboxEntry* change) {
  auto tree = NameTree::Open(&changes, partition, entry.account);
  if (!tree.has_value()) return base::Error(base::Errc::kNotFound, "no such account");
  const auto row = tree->Find(entry.name);
  if (row.has_value() && row->mailbox != 0) {
    return base::Error(base::Errc::kExists, "the mailbox " + std::string(entry.name) + " exists already");
  }
  if (!HasRoomFor(*tree, entry.name, entry.names_max)) return TooManyNames(entry.names_max);
  const bool restricted = change != nullptr && change->action == MailboxChange::Action::kCreateRestricted;
  RETURN_IF_ERROR(InheritGrants(changes, partition, *tree, entry, restricted));
  tree->AddParents(entry.name);
  const NameRow made = tree->AddMailbox(entry.name, 0, IfFree(entry.use, *tree));
  if (change != nullptr && !restricted) tree->Put(entry.name, made, Amended(made, *change));
  tree->Write();
  return std::string();
}

base::Result<std::string> DeleteName(Changeset& changes, replog::PartitionId partition, const DeleteMailboxEntry& entry,
                                     const ChangeMailboxEntry* change) {
  auto tree = NameTree::Open(&changes, partition, entry.account);
  if (!tree.has_value()) return base::Error(base::Errc::kNotFound, "no such account");
  if (entry.name == kInbox) return base::Error(base::Errc::kDenied, "INBOX cannot be deleted");
  const auto row = tree->Find(entry.name);
  if (!row.has_value() || !row->in_tree()) return NoName(entry.name);
  const bool has_children = tree->HasChildren(entry.name);
  if (row->no_select && has_children) {
    return base::Error(base::Errc::kDenied, "the name " + std::string(entry.name) + " has mailboxes below it");
  }
  NameRow left = *row;
  left.mailbox = 0;
  left.no_select = has_children;
  left.use = SpecialUse::kNone;
  left.sort_order = 0;
  if (change != nullptr) left.subscribed = false;
  tree->Put(entry.name, row, left);
  if (entry.drops_bare_parents && !has_children) tree->DropBareParents(entry.name, {});
  const MailboxRow* const mailbox = row->mailbox == 0 ? nullptr : changes.FindMailbox(partition, row->mailbox);
  if (mailbox != nullptr) tree->NoteGone(mailbox->uid_validity);
  tree->Write();
  if (row->mailbox != 0) changes.DropMailbox(partition, row->mailbox, KeepMailbox(changes, partition, entry, *row));
  return std::string();
}

base::Result<std::string> RenameName(Changeset& changes, replog::PartitionId partition, const RenameMailboxEntry& entry,
                                     const ChangeMailboxEntry* change) {
  auto tree = NameTree::Open(&changes, partition, entry.account);
  if (!tree.has_value()) return base::Error(base::Errc::kNotFound, "no such account");
  // INBOX is renamed by moving its messages, which is other entries.
  if (entry.from == kInbox) return base::Error(base::Errc::kDenied, "INBOX itself cannot be renamed");
  const auto from = tree->Find(entry.from);
  if (!from.has_value() || !from->in_tree()) return NoName(entry.from);
  if (const auto to = tree->Find(entry.to); entry.to == kInbox || (to.has_value() && to->in_tree())) {
    return base::Error(base::Errc::kExists, "the mailbox " + std::string(entry.to) + " exists already");
  }
  if (IsBelow(entry.to, entry.from)) {
    return base::Error(base::Errc::kInvalid, "a mailbox cannot become its own inferior");
  }
  // This entry's limit is one more than the account's, since the old name leaves.
  if (!HasRoomFor(*tree, entry.to, entry.names_max)) return TooManyNames(entry.names_max - 1);
  const std::vector<NameTree::NamedRow> below = tree->ReadBelow(entry.from);
  const bool fits = std::ranges::all_of(below, [&](const NameTree::NamedRow& child) {
    return child.first.size() - entry.from.size() + entry.to.size() <= entry.name_bytes_max;
  });
  if (!fits) return base::Error(base::Errc::kInvalid, "the name of a mailbox below would be too long");
  RETURN_IF_ERROR(InheritGrants(changes, partition, *tree, entry));
  tree->AddParents(entry.to);
  const NameMover mover{&changes, partition, &*tree, change != nullptr};
  mover.Move({std::string(entry.from), change == nullptr ? *from : Amended(*from, *change)}, std::string(entry.to));
  for (const NameTree::NamedRow& child : below) {
    if (!child.second.in_tree()) continue;
    mover.Move(child, std::string(entry.to) + child.first.substr(entry.from.size()));
  }
  if (entry.drops_bare_parents) tree->DropBareParents(entry.from, entry.to);
  tree->Write();
  return std::string();
}

}  // namespace

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const CreateMailboxEntry& entry) {
  return CreateName(changes, partition, entry, nullptr);
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const DeleteMailboxEntry& entry) {
  return DeleteName(changes, partition, entry, nullptr);
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const RenameMailboxEntry& entry) {
  return RenameName(changes, partition, entry, nullptr);
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const ChangeMailboxEntry& entry) {
  auto tree = NameTree::Open(&changes, partition, entry.account);
  if (!tree.has_value()) return base::Error(base::Errc::kNotFound, "no such account");
  const NameRow row = tree->Find(entry.name).value_or(NameRow());
  const SpecialUse use = entry.use.value_or(SpecialUse::kNone);
  if (entry.action == MailboxChange::Action::kCreateRestricted) {
    const CreateMailboxEntry create{
        .account = entry.account, .name = entry.name, .names_max = entry.names_max, .use = use, .grants = entry.grants};
    return CreateName(changes, partition, create, &entry);
  }
  if (use != row.use && IfFree(use, *tree) != use)
    return base::Error(base::Errc::kDenied, "another mailbox has this special use");
  if (entry.action == MailboxChange::Action::kCreate) {
    const CreateMailboxEntry create{
        .account = entry.account, .name = entry.name, .names_max = entry.names_max, .grants = entry.grants};
    return CreateName(changes, partition, create, &entry);
  }
  if (!row.in_tree() || row.mailbox != entry.mailbox) return NoName(entry.name);
  if (entry.destroys()) {
    const MailboxRow* const mailbox = row.mailbox == 0 ? nullptr : changes.FindMailbox(partition, row.mailbox);
    if (entry.action == MailboxChange::Action::kDestroy && mailbox != nullptr &&
        mailbox->highest_modseq != entry.modseq)
      return MailboxHasMail();
    return DeleteName(changes, partition, {.account = entry.account, .name = entry.name, .keep = entry.keep}, &entry);
  }
  if (use != SpecialUse::kNone && (row.no_select || entry.name == kInbox))
    return base::Error(base::Errc::kDenied, "this mailbox cannot have a special use");
  if (!entry.new_name.empty()) {
    const RenameMailboxEntry rename{.account = entry.account,
                                    .from = entry.name,
                                    .to = entry.new_name,
                                    .names_max = entry.names_max + 1,  // The old name leaves.
                                    .name_bytes_max = entry.name_bytes_max,
                                    .grants = entry.grants};
    return RenameName(changes, partition, rename, &entry);
  }
  tree->Put(entry.name, row, Amended(row, entry));
  tree->Write();
  return std::string();
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const SubscribeEntry& entry) {
  auto tree = NameTree::Open(&changes, partition, entry.account);
  if (!tree.has_value()) return base::Error(base::Errc::kNotFound, "no such account");
  const auto before = tree->Find(entry.name);
  if (!before.has_value() && entry.subscribed && tree->account().names >= entry.names_max)
    return TooManyNames(entry.names_max);
  NameRow row = before.value_or(NameRow());
  row.subscribed = entry.subscribed;
  tree->Put(entry.name, before, row);
  tree->Write();
  return std::string();
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const SpecialMailboxesEntry& entry) {
  auto tree = NameTree::Open(&changes, partition, entry.account);
  if (!tree.has_value()) return base::Error(base::Errc::kNotFound, "no such account");
  if (tree->account().has_special_mailboxes) return std::string();
  for (const SpecialMailboxesEntry::Item& item : entry.items) {
    const auto row = tree->Find(item.name);
    const bool is_there = row.has_value() && row->mailbox != 0;
    // New ones stand at the top: a parent could be another item's name, which is read as it was before the entry.
    if (!is_there && (item.name.find('/') != std::string_view::npos || !HasRoomFor(*tree, item.name, entry.names_max)))
      continue;
    tree->AddSpecial(item.name, item.use);
  }
  tree->MarkSpecial();
  tree->Write();
  return std::string();
}

}  // namespace store
