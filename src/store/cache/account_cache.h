// AccountCache: addresses known without asking RocksDB.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "base/guarded.h"
#include "base/hash_victim.h"
#include "store/types.h"

namespace store {

// Thread: any: sessions ask here without a hop. Changed by applies as they become visible, filled by look-ups, both on
// the store's shard.
class AccountCache {
 public:
  explicit AccountCache(std::uint32_t entries_max) : entries_max_(entries_max) {}

  std::optional<AccountId> Find(std::string_view address) const {
    return known_.With([address](const Known& known) {
      const auto found = known.accounts.find(address);
      return found == known.accounts.end() ? std::nullopt : std::optional(found->second);
    });
  }

  // A look-up notes removals() before it asks; if an account was removed meanwhile its answer may be old, and is not
  // kept.
  std::uint64_t removals() const {
    return known_.With([](const Known& known) { return known.removals; });
  }
  void Keep(const std::string& address, AccountId id, std::uint64_t removals_before) {
    if (removals_before == removals()) Put(address, id);
  }

  void Put(const std::string& address, AccountId id) {
    if (entries_max_ == 0) return;
    known_.With([&](Known& known) {
      // What is dropped costs one look-up.
      if (known.accounts.size() >= entries_max_ && !known.accounts.contains(address)) {
        known.accounts.erase(known.victim.Find(known.accounts));
      }
      known.accounts[address] = id;
    });
  }
  void Remove(std::string_view address) {
    known_.With([address](Known& known) {
      known.removals += 1;
      if (const auto found = known.accounts.find(address); found != known.accounts.end()) known.accounts.erase(found);
    });
  }
  void Clear() {
    known_.With([](Known& known) {
      known.removals += 1;
      known.accounts.clear();
    });
  }

 private:
  struct Hash {
    using is_transparent = void;  // NOLINT(readability-identifier-naming): the name that std asks for.
    std::size_t operator()(std::string_view text) const { return std::hash<std::string_view>()(text); }
  };
  struct Known {
    std::uint64_t removals = 0;
    std::unordered_map<std::string, AccountId, Hash, std::equal_to<>> accounts;
    base::HashVictim victim;
  };
  std::uint32_t entries_max_;
  mutable base::Guarded<Known> known_;
};

}  // namespace store
