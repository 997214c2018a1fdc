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
  static constexpr std::size_t kAccountsMax = 100'000;

  struct Known {
    store::AccountId id;
    store::Usage usage;
    store::OwnQuota own_quota;
  };

  FarAccounts(const base::Clock* clock, std::uint32_t partitions) : clock_(clock), table_(partitions) {}

  std::optional<Known> Find(std::string_view address) const;
  // Also what is no longer believed: for a mail whose recipients were found when it began.
  std::optional<Known> FindOlder(std::string_view address) const;
  // What was heard within kRecalledFor, whatever has changed since: for when the leader is not to be waited for.
  std::optional<Known> Recall(std::string_view address) const;
  // Before the question. Its answer is kept only if nothing was forgotten in between.
  std::uint64_t Changes(replog::PartitionId partition) const;
  void Keep(const store::Account& account, std::uint64_t changes_before);
  void AddUsage(std::string_view address, const store::Usage& more);
  // There is no such account any more.
  void Drop(const std::string& address);
  // Something else has changed there, or may have.
  void Forget(replog::PartitionId partition);

 private:
  struct Row {
    Known known;
    base::SteadyTime heard;
    std::uint64_t changes = 0;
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
  };

  const base::Clock* clock_;
  mutable base::Guarded<Table> table_;
};

}  // namespace gateway
