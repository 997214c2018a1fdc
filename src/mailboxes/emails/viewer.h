// Viewer: all that decides how the Emails of an account look to one user. Tally: what that user counts.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "mailboxes/emails/account_folders.h"
#include "mailboxes/emails/cached_emails.h"

namespace mailboxes {

// A value.
struct Viewer {
  std::string seen_mark{};                   // Empty: the owner, who reads all folders.
  std::vector<store::MailboxId> readable{};  // Of another user. They ascend.
  store::MailboxId trash{};                  // 0: the user can read none.

  bool is_owner() const { return seen_mark.empty(); }
  bool Reads(store::MailboxId mailbox) const { return is_owner() || std::ranges::binary_search(readable, mailbox); }
  bool Sees(const CachedEmail& email) const;
  bool SawAt(const CachedEmail& email, std::uint64_t number) const;
  // With the user's own \Seen.
  std::uint8_t SystemFlagsOf(const CachedEmail::Copy& copy) const;
  // Of an Email that the user sees.
  std::uint8_t SystemFlagsOf(const CachedEmail& email) const;

  friend bool operator==(const Viewer&, const Viewer&) = default;
};

// Every count is a sum over threads, so a change is counted by taking its thread out as it was, and adding it as it is.
// A value.
class Tally {
 public:
  explicit Tally(Viewer viewer) : viewer_(std::move(viewer)) {}

  // `thread` are all Emails of one thread.
  void Add(std::span<const CachedEmail* const> thread) { Count(thread, 1); }
  void Remove(std::span<const CachedEmail* const> thread) { Count(thread, UINT32_MAX); }

  const Viewer& viewer() const { return viewer_; }
  FolderCounts CountsOf(store::MailboxId mailbox) const;
  std::uint32_t emails() const { return emails_; }
  std::uint32_t threads() const { return threads_; }
  std::uint64_t size_bytes() const;

 private:
  using Counted = std::pair<store::MailboxId, FolderCounts>;

  // `step` is 1, or -1 modulo 2^32.
  void Count(std::span<const CachedEmail* const> thread, std::uint32_t step);
  FolderCounts& CountsToChange(store::MailboxId mailbox);

  Viewer viewer_;
  std::vector<Counted> folders_;  // By mailbox.
  std::uint32_t emails_ = 0;
  std::uint32_t threads_ = 0;
};

}  // namespace mailboxes
