// FarAccounts: what was heard lately of accounts whose partitions other nodes lead, so that not each recipient costs a
// question.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/clock.h"
#include "base/guarded.h"
#include "base/hash_victim.h"
#include "store/types.h"

namespace gateway {

// That an account exists is believed for some seconds; that there is none, never. Its usage is what it was then, and
// what has been delivered from here since. The leader decides all the same.
//
// Thread: any. Borrows the clock. Memory: kAccountsMax addresses.
class FarAccounts {
 public:
  static constexpr std::chrono::seconds kBelievedFor{5};
  static constexpr std::chrono::hours kRecalledFor{1};
  // Only accounts that exist are kept, so the memory follows the size of the site.
  static constexpr std::size_t kAccountsMax = 2'000'000;

  struct Moment {
    std::uint64_t changes = 0;  // Of a partition.
    std::uint64_t removals = 0;
    base::SteadyTime time;
  };

  FarAccounts(const base::Clock* clock, std::uint32_t partitions) : clock_(clock), table_(partitions) {}

  std::optional<store::Recipient> Find(std::string_view address) const;
  // Also what is no longer believed: for a mail whose recipients were found when it began.
  std::optional<store::Recipient> FindOlder(std::string_view address) const;
  // What was heard within kRecalledFor, whatever has changed since: for when the leader is not to be waited for.
  std::optional<store::Recipient> Recall(std::string_view address) const;
  // Before a question.
  Moment Now(replog::PartitionId partition) const;
  // Its answer is believed only if nothing was forgotten in between, and adds no address if one was removed.
  void Keep(const std::string& address, const store::Recipient& account, Moment before);
  // Its usage lacks all mail that is on its way.
  void Keep(const std::string& address, const store::Account& account, Moment before) {
    Keep(address, store::RecipientOf(account), {.changes = before.changes, .removals = before.removals, .time = {}});
  }
  // Unless the leader was asked after that mail had left, and so has counted it.
  void AddUsage(std::string_view address, const store::Usage& more, Moment before);
  // Its leader knows no such account, or has refused a mail for it.
  void Drop(const std::string& address);
  // The same for one that may have been removed just now: answers that are on their way may still tell of it.
  void Remove(const std::string& address);
  // Something else has changed there, or may have.
  void Forget(replog::PartitionId partition);

 private:
  struct Row {
    store::Recipient known;
    base::SteadyTime heard;
    Moment asked;
  };
  struct Hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view text) const { return std::hash<std::string_view>()(text); }
  };
  struct Table {
    explicit Table(std::uint32_t partitions) : changes(partitions) {}
    std::unordered_map<std::string, Row, Hash, std::equal_to<>> rows;
    base::HashVictim victim;
    std::vector<std::uint64_t> changes;  // By partition.
    std::uint64_t removals = 0;
  };

  const base::Clock* clock_;
  mutable base::Guarded<Table> table_;
};

}  // namespace gateway
