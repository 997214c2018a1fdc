#include "store/emails/email_changes.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace store {
namespace {

// More than one change can end, so that no single change makes a state useless.
constexpr std::ptrdiff_t kEndedStaysMax = kCopiesPerEmailMax + 28;

bool HasEnded(const Stay& stay) {
  return stay.left != 0;
}

}  // namespace

void EmailChanges::Index(const OpenMailbox& mailbox, std::uint32_t uid, const MessageRow& message,
                         const std::vector<std::uint64_t>& thread_keys) {
  FolderRow* const folder = log_.ChangeFolderOf(mailbox.id, *mailbox.row);
  EmailId id = EmailIdOf(message);
  if (folder == nullptr || FindHolder(id, mailbox.id, uid) != nullptr) return;
  if (Load(id)->row.email.copies.size() >= kCopiesPerEmailMax) id = IdOfExtraCopy(id, mailbox.id, uid);
  Loaded* const loaded = Load(id);
  if (!std::exchange(loaded->exists, true)) {
    loaded->row.email = {.id = id, .size_bytes = message.size_bytes, .thread_keys = thread_keys};
    EnterThread(&loaded->row.email);
  }
  AddCopy(loaded, folder, uid, message);
}

bool EmailChanges::Join(const OpenMailbox& mailbox, std::uint32_t uid, const MessageRow& message) {
  FolderRow* const folder = log_.ChangeFolderOf(mailbox.id, *mailbox.row);
  if (folder == nullptr) return true;
  Loaded* const loaded = Load(EmailIdOf(message));
  if (!loaded->exists || loaded->row.email.copies.size() >= kCopiesPerEmailMax) return false;
  AddCopy(loaded, folder, uid, message);
  if (folder->indexed_below != uid) return false;
  folder->indexed_below += 1;
  return true;
}

void EmailChanges::SetFlags(std::uint32_t mailbox, std::uint32_t uid, const MessageRow& message) {
  Loaded* const loaded = FindHolder(EmailIdOf(message), mailbox, uid);
  if (loaded == nullptr) return;
  EmailRow::Copy* const copy = loaded->row.email.FindCopy(mailbox, uid);
  copy->system = message.system;
  copy->keywords = message.keywords;
  NoteChange(loaded, mailbox);
}

void EmailChanges::Remove(std::uint32_t mailbox, std::uint32_t uid, const MessageRow& message) {
  if (Loaded* const loaded = FindHolder(EmailIdOf(message), mailbox, uid)) RemoveCopy(loaded, mailbox, uid);
}

void EmailChanges::RemoveOrphans(const EmailId& id) {
  Loaded* const loaded = Load(id);
  const std::vector<EmailRow::Copy> copies = loaded->row.email.copies;
  for (const EmailRow::Copy& copy : copies) {
    const bool is_orphan = changes_->FindMailbox(PartitionOf(log_.account()), copy.mailbox) == nullptr;
    if (is_orphan) RemoveCopy(loaded, copy.mailbox, copy.uid);
  }
}

void EmailChanges::Touch(const EmailId& id) {
  Loaded* const loaded = Load(id);
  for (const EmailRow::Copy& copy : loaded->row.email.copies) NoteChange(loaded, copy.mailbox);
}

void EmailChanges::Forget(std::uint64_t number, const EmailRow& email) {
  changes_->Delete(log_.ChangeKey(number));
  changes_->Delete(EmailKey(log_.account(), email.id));
  for (const Stay& stay : email.stays) NoteForgotten(stay);
  for (const std::uint64_t key : email.thread_keys) ChangeThread(key).references -= 1;
  ChangeThread(email.thread.value()).members -= 1;
}

void EmailChanges::NumberEmails() {
  for (Loaded* const loaded : std::exchange(changed_, {})) {
    EmailRow& email = loaded->row.email;
    const std::uint64_t before = std::exchange(loaded->number, log_.TakeNumber());
    if (before == 0) {
      email.created = loaded->number;
    } else {
      changes_->Delete(log_.ChangeKey(before));
    }
    for (const std::uint32_t mailbox : std::exchange(loaded->changed_in, {})) {
      UpdateStay(&email, mailbox, loaded->number);
    }
    DropOldStays(&email);
    changes_->PutRow(log_.ChangeKey(loaded->number), loaded->row);
    changes_->PutRow(EmailKey(log_.account(), email.id), NumberRow{loaded->number});
  }
}

void EmailChanges::Write() {
  NumberEmails();
  for (const auto& [hash, row] : threads_) {
    const RowKey key = LogKey(log_.account(), EmailRowKind::kThread).U64(hash);
    if (row.references == 0 && row.members == 0) {
      changes_->Delete(key);
    } else {
      changes_->PutRow(key, row);
    }
  }
  log_.Write();
}

// ---- Copies and stays ----

EmailChanges::Loaded* EmailChanges::Load(const EmailId& id) {
  const auto [found, is_new] = emails_.try_emplace(id);
  Loaded* const loaded = &found->second;
  if (!is_new) return loaded;
  const std::optional<NumberRow> place = changes_->GetRow<NumberRow>(EmailKey(log_.account(), id));
  if (!place.has_value()) return loaded;
  if (std::optional<ChangeRow> row = changes_->GetRow<ChangeRow>(log_.ChangeKey(place->number))) {
    *loaded = {.row = *std::move(row), .exists = true, .number = place->number};
  }
  return loaded;
}

EmailChanges::Loaded* EmailChanges::FindHolder(const EmailId& id, std::uint32_t mailbox, std::uint32_t uid) {
  Loaded* loaded = Load(id);
  if (loaded->row.email.FindCopy(mailbox, uid) != nullptr) return loaded;
  // The Email of an extra copy may outlive the others, tombstone and all.
  loaded = Load(IdOfExtraCopy(id, mailbox, uid));
  return loaded->row.email.FindCopy(mailbox, uid) != nullptr ? loaded : nullptr;
}

void EmailChanges::AddCopy(Loaded* loaded, FolderRow* folder, std::uint32_t uid, const MessageRow& message) {
  const std::uint32_t mailbox = NumberOf(folder->folder.id.mailbox);
  std::vector<EmailRow::Copy>& copies = loaded->row.email.copies;
  const auto place_of = [](const EmailRow::Copy& copy) { return std::pair(copy.mailbox, copy.uid); };
  copies.insert(std::ranges::lower_bound(copies, std::pair(mailbox, uid), {}, place_of),
                {.mailbox = mailbox, .uid = uid, .system = message.system, .keywords = message.keywords});
  folder->copies += 1;
  NoteChange(loaded, mailbox);
}

void EmailChanges::RemoveCopy(Loaded* loaded, std::uint32_t mailbox, std::uint32_t uid) {
  std::erase_if(loaded->row.email.copies,
                [&](const EmailRow::Copy& copy) { return copy.mailbox == mailbox && copy.uid == uid; });
  if (FolderRow* const folder = log_.ChangeFolder(SlotOfMailbox(mailbox))) folder->copies -= 1;
  NoteChange(loaded, mailbox);
}

void EmailChanges::NoteChange(Loaded* loaded, std::uint32_t mailbox) {
  if (loaded->changed_in.empty()) changed_.push_back(loaded);
  loaded->changed_in.insert(mailbox);
}

void EmailChanges::UpdateStay(EmailRow* email, std::uint32_t mailbox, std::uint64_t number) {
  FolderRow* const row = log_.ChangeFolder(SlotOfMailbox(mailbox));
  if (row == nullptr) return;
  LoggedFolder& folder = row->folder;
  const bool is_there = std::ranges::any_of(email->copies, [mailbox](const EmailRow::Copy& copy) {
    return copy.mailbox == mailbox && (copy.system & Flags::kDeleted) == 0;
  });
  const auto stay = std::ranges::find_if(
      email->stays, [&folder](const Stay& one) { return one.mailbox == folder.id.mailbox && !HasEnded(one); });
  const bool was_there = stay != email->stays.end();
  if (!was_there && !is_there) return;
  folder.last_change = number;
  if (was_there != is_there) folder.last_entered_or_left = number;
  if (email->created == number) folder.last_new = number;
  if (was_there) {
    stay->changed = number;
    if (!is_there) stay->left = number;
  } else {
    email->stays.push_back({.mailbox = folder.id.mailbox, .entered = number, .changed = number});
  }
}

void EmailChanges::DropOldStays(EmailRow* email) {
  const auto end_of = [](const Stay& stay) { return HasEnded(stay) ? stay.left : UINT64_MAX; };
  while (std::ranges::count_if(email->stays, HasEnded) > kEndedStaysMax) {
    const auto oldest = std::ranges::min_element(email->stays, {}, end_of);
    NoteForgotten(*oldest);
    email->stays.erase(oldest);
  }
}

void EmailChanges::NoteForgotten(const Stay& stay) {
  FolderRow* const row = log_.ChangeFolder(SlotOfMailbox(NumberOf(stay.mailbox)));
  if (row != nullptr) row->folder.forgotten = std::max(row->folder.forgotten, stay.left);
}

// ---- Threads ----

ThreadRow& EmailChanges::ChangeThread(std::uint64_t key) {
  const auto [found, is_new] = threads_.try_emplace(key);
  if (is_new) {
    const RowKey row_key = LogKey(log_.account(), EmailRowKind::kThread).U64(key);
    found->second = changes_->GetRow<ThreadRow>(row_key).value_or(ThreadRow());
  }
  return found->second;
}

bool EmailChanges::IsFull(ThreadId thread) {
  return ChangeThread(thread.value()).members >= kEmailsPerThreadMax;
}

ThreadId EmailChanges::ChooseThread(const EmailRow& email) {
  for (const std::uint64_t key : email.thread_keys) {
    const ThreadRow& row = ChangeThread(key);
    if (row.references > 0 && !IsFull(row.thread)) return row.thread;
  }
  // The key of the oldest ancestor gives the same id whichever message of the thread is indexed first.
  const bool has_root = !email.thread_keys.empty() && !IsFull(ThreadId(email.thread_keys.front()));
  return ThreadId(has_root ? email.thread_keys.front() : email.id.digest);
}

void EmailChanges::EnterThread(EmailRow* email) {
  email->thread = ChooseThread(*email);
  for (const std::uint64_t key : email->thread_keys) {
    ThreadRow& row = ChangeThread(key);
    if (row.references == 0 || IsFull(row.thread)) row.thread = email->thread;
    row.references += 1;
  }
  ChangeThread(email->thread.value()).members += 1;
}

}  // namespace store
