#include "mailboxes/emails/viewer.h"

namespace mailboxes {

using store::Flags;

bool Viewer::Sees(const CachedEmail& email) const {
  return std::ranges::any_of(email.copies, [this](const CachedEmail::Copy& copy) { return Reads(copy.mailbox); });
}

bool Viewer::SawAt(const CachedEmail& email, std::uint64_t number) const {
  return std::ranges::any_of(email.stays,
                             [&](const store::Stay& stay) { return stay.Covers(number) && Reads(stay.mailbox); });
}

std::uint8_t Viewer::SystemFlagsOf(const CachedEmail::Copy& copy) const {
  if (is_owner()) return copy.system_flags;
  const bool is_seen = std::ranges::any_of(copy.keywords, [this](const std::string* k) { return *k == seen_mark; });
  return static_cast<std::uint8_t>((copy.system_flags & ~Flags::kSeen) | (is_seen ? Flags::kSeen : 0));
}

std::uint8_t Viewer::SystemFlagsOf(const CachedEmail& email) const {
  unsigned of_any = 0;
  unsigned of_all = Flags::kSeen;
  for (const CachedEmail::Copy& copy : email.copies) {
    if (!Reads(copy.mailbox)) continue;
    const std::uint8_t flags = SystemFlagsOf(copy);
    of_any |= flags;
    of_all &= flags;
  }
  return static_cast<std::uint8_t>((of_any & ~unsigned{Flags::kSeen}) | of_all);
}

FolderCounts Tally::CountsOf(store::MailboxId mailbox) const {
  const auto found = std::ranges::lower_bound(folders_, mailbox, {}, &Counted::first);
  return found != folders_.end() && found->first == mailbox ? found->second : FolderCounts();
}

std::uint64_t Tally::size_bytes() const {
  return sizeof(Tally) + folders_.size() * sizeof(Counted) + viewer_.readable.size() * sizeof(store::MailboxId);
}

// RFC 8621 §2: for unreadThreads, what lies in the trash and what lies elsewhere are two threads.
void Tally::Count(std::span<const CachedEmail* const> thread, std::uint32_t step) {
  std::vector<store::MailboxId> holders;
  bool has_unread_in_trash = false;
  bool has_unread_elsewhere = false;
  for (const CachedEmail* const email : thread) {
    if (!viewer_.Sees(*email)) continue;
    emails_ += step;
    const bool is_unread = (viewer_.SystemFlagsOf(*email) & (Flags::kSeen | Flags::kDraft)) == 0;
    store::MailboxId last;
    for (const CachedEmail::Copy& copy : email->copies) {
      if (std::exchange(last, copy.mailbox) == copy.mailbox || !viewer_.Reads(copy.mailbox)) continue;
      if (std::ranges::count(holders, copy.mailbox) == 0) holders.push_back(copy.mailbox);
      FolderCounts& counts = CountsToChange(copy.mailbox);
      counts.emails += step;
      if (!is_unread) continue;
      counts.unread_emails += step;
      (copy.mailbox == viewer_.trash ? has_unread_in_trash : has_unread_elsewhere) = true;
    }
  }
  if (!holders.empty()) threads_ += step;
  for (const store::MailboxId mailbox : holders) {
    FolderCounts& counts = CountsToChange(mailbox);
    counts.threads += step;
    if (mailbox == viewer_.trash ? has_unread_in_trash : has_unread_elsewhere) counts.unread_threads += step;
    if (counts == FolderCounts()) folders_.erase(std::ranges::lower_bound(folders_, mailbox, {}, &Counted::first));
  }
}

FolderCounts& Tally::CountsToChange(store::MailboxId mailbox) {
  auto found = std::ranges::lower_bound(folders_, mailbox, {}, &Counted::first);
  if (found == folders_.end() || found->first != mailbox) found = folders_.emplace(found, mailbox, FolderCounts());
  return found->second;
}

}  // namespace mailboxes
