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

  struct Moment {
    std::uint64_t changes = 0;  // Of a partition.
    base::SteadyTime time;
  };

  FarAccounts(const base::Clock* clock, std::uint32_t partitions) : clock_(clock), table_(partitions) {}

  std::optional<store::Recipient> Find(std::string_view address) const;
  // Also what is no longer believed: for a mail whose recipients were found when it began.
  std::optional<store::Recipient> FindOlder(std::string_view address) const;
  // What was heard within kRecalledFor, whatever has changed since: for when the leader is not to be waited for.
  std::optional<store::Recipient> Recall(std::string_view address) const;
  // The same, unless there was a Doubt() since.
  std::optional<store::Recipient> RecallUndoubted(std::string_view address) const;
  // Before a question.
  Moment Now(replog::PartitionId partition) const;
  // Its answer is believed only if nothing was forgotten in between.
  void Keep(const std::string& address, const store::Recipient& account, Moment before);
  // Its usage lacks all mail that is on its way.
  void Keep(const std::string& address, const store::Account& account, Moment before) {
    Keep(address, store::RecipientOf(account), {.changes = before.changes, .time = {}});
  }
  // Unless the leader was asked after that mail had left, and so has counted it.
  void AddUsage(std::string_view address, const store::Usage& more, Moment before);
  // A mail for it was refused: it may be full, or gone.
  void Doubt(std::string_view address);
  // There may be no such account any more.
  void Drop(const std::string& address);
  // Something else has changed there, or may have.
  void Forget(replog::PartitionId partition);

 private:
  struct Row {
    store::Recipient known;
    base::SteadyTime heard;
    Moment asked;
    bool is_doubted = false;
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

  std::optional<Row> RecentRow(std::string_view address) const;

  const base::Clock* clock_;
  mutable base::Guarded<Table> table_;
};

}  // namespace gateway
