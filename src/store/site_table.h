// SiteTable: the site's table (domains, aliases, roles, placements), as this node's replica has it, in memory.
// docs/design/accounts.md, "The site table"
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "base/guarded.h"
#include "store/account_value.h"
#include "store/types.h"

namespace store {

// No account has the number 0. Its values belong to the site: the table in partition 0, of which every node has a
// replica, and the audit log in partition 1.
inline constexpr AccountId kSiteTableAccount = MakeId<AccountId>(replog::PartitionId(0), 0);
inline constexpr AccountId kAuditLogAccount = MakeId<AccountId>(replog::PartitionId(1), 0);
// The limits of each of the two.
inline constexpr std::uint32_t kSiteRowsMax = 5'000'000;
inline constexpr std::uint64_t kSiteRowBytesMax = 1u << 30;

// The rows that keep the next owner of an address from inheriting anything. Deleting an account writes them first, so
// they may use the room that a full volume reserves for removals.
inline constexpr std::string_view kTenureRows = "tenure/";
inline constexpr std::string_view kFilterNameRows = "filter-name/";
inline constexpr std::string_view kUsedAddressRows = "used-address/";

// A row of the table. Its key is the address that an account got by a rename. The account stays in the partition that
// its first address was hashed to.
struct Placement {
  static constexpr std::string_view kName = "placement/";
  static constexpr std::uint8_t kRecordVersion = 1;

  AccountId account;

  friend bool operator==(const Placement&, const Placement&) = default;
  friend auto Fields(base::Of<Placement> auto& v) { return std::tie(v.account); }
};

// Each bucket of the hash table is one string of rows. So a million rows take little more than their bytes, and the
// table never stalls to grow.
//
// Thread: any may read. Only the store's apply thread changes it.
class SiteTable {
 public:
  // That of the last change.
  std::uint64_t revision() const { return revision_.load(std::memory_order_acquire); }
  // The same, or nothing while a change is being applied. If this gives the same revision before and after some
  // lookups, they have all seen one version of the table.
  std::optional<std::uint64_t> StableRevision() const {
    return is_changing_ ? std::nullopt : std::optional(revision());
  }
  // The bytes of the row whose name is `kind` + `key`. `kind` ends with the first '/' of the name.
  std::optional<std::string> Find(std::string_view kind, std::string_view key) const;
  // False: there is no row of this kind. Takes no lock.
  bool MayHave(std::string_view kind) const { return counts_.at(CounterOf(kind)).load(std::memory_order_acquire) > 0; }
  // Calls `visit(key, bytes)` for each row of this kind, in no order. It goes through the whole table.
  void ForEach(std::string_view kind, const std::function<void(std::string_view, std::string_view)>& visit) const;
  std::optional<AccountId> FindPlacement(std::string_view address) const;

  // A change is BeginChange(), any number of Put(), and EndChange().
  void BeginChange() { is_changing_ = true; }
  // Nothing removes the row.
  void Put(std::string_view name, std::optional<std::string_view> bytes);
  void EndChange(std::uint64_t revision);
  // Takes all rows of `other`, which is of no use afterwards. A row that both have can be found all the time.
  void Adopt(SiteTable* other);

 private:
  static constexpr std::size_t kLocks = 64;
  static constexpr std::size_t kBucketsPerLock = 512;
  static constexpr std::size_t kKindCounters = 256;
  using Buckets = std::vector<std::string>;  // Empty until the first row.

  static std::size_t HashOf(std::string_view kind, std::string_view key);
  static std::size_t CounterOf(std::string_view kind) { return std::hash<std::string_view>()(kind) % kKindCounters; }

  mutable std::array<base::Guarded<Buckets>, kLocks> stripes_;
  // Rows by a hash of their kind. Most sites have no row of most kinds, and then a lookup takes no lock.
  std::array<std::atomic<std::uint32_t>, kKindCounters> counts_{};
  std::atomic<std::uint64_t> revision_{kNoRevision};
  std::atomic<bool> is_changing_{false};
};

}  // namespace store
