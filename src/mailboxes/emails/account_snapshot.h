// AccountSnapshot: one account in memory, as of one state of its change log.
// docs/design/jmap.md, "The view of an account"
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "async/asio.h"
#include "mailboxes/emails/cached_emails.h"
#include "mailboxes/emails/viewer.h"
#include "mailboxes/emails/visible_folders.h"

namespace mailboxes {

struct AccountSnapshot;
// Shared by the cache and the views. Nobody changes it, so any thread may read it.
using SharedSnapshot = std::shared_ptr<const AccountSnapshot>;

struct AccountSnapshot {
  // The oldest makes room for another viewer, and is counted anew when it is needed again.
  static constexpr std::size_t kTalliesMax = 128;

  // Null: the account has not been counted for that viewer.
  const Tally* FindTally(const Viewer& viewer) const;
  std::uint64_t size_bytes() const;

  AccountSummary summary{};
  CachedEmails emails{};
  std::vector<Tally> tallies{};
  bool is_complete = false;   // Else it is only good for reading the next page.
  std::uint64_t dropped = 0;  // Tombstones up to this number are gone.
};

// Both let other tasks run in between.
// In time proportional to the page. `before` may be null if the page is a reset. Without news it is returned itself.
async::Task<SharedSnapshot> WithPage(SharedSnapshot before, store::LogPage page);
// In time proportional to the account.
async::Task<SharedSnapshot> WithTally(SharedSnapshot before, Viewer viewer);

}  // namespace mailboxes
