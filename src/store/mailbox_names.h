// MailboxNames: which mailbox a name means, known without asking RocksDB.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

#include "base/guarded.h"
#include "base/hash_victim.h"
#include "store/types.h"

namespace store {

// What belongs to a mailbox's name.
struct NamedMailbox {
  MailboxId id;
  bool subscribed = false;
  SpecialUse use = SpecialUse::kNone;
};

// Thread: any: sessions ask here without a hop. Changed by applies as they become visible, filled by look-ups, both on
// the store's shard.
class MailboxNames {
 public:
  explicit MailboxNames(std::size_t names_max) : names_max_(names_max) {}

  // Nothing: not known.
  std::optional<NamedMailbox> Find(AccountId account, const std::string& name) const {
    return known_.With([&](const Known& known) -> std::optional<NamedMailbox> {
      const auto names = known.accounts.find(account);
      if (names == known.accounts.end()) return std::nullopt;
      const auto named = names->second.find(name);
      return named == names->second.end() ? std::nullopt : std::optional(named->second);
    });
  }

  // A look-up notes changes() before it asks; if names were changed meanwhile its answer may be old, and is not kept.
  std::uint64_t changes() const {
    return known_.With([](const Known& known) { return known.changes; });
  }
  void Keep(AccountId account, const std::string& name, const NamedMailbox& named, std::uint64_t changes_before) {
    known_.With([&](Known& known) {
      if (changes_before != known.changes) return Names();
      Names forgotten;  // What is forgotten costs a look-up.
      if (known.count >= names_max_) forgotten = known.Take(known.victim.Find(known.accounts));
      if (known.accounts[account].insert_or_assign(name, named).second) known.count += 1;
      return forgotten;
    });
  }

  // The account has made, renamed or removed a mailbox, or changed a subscription.
  void Changed(AccountId account) {
    known_.With([account](Known& known) {
      known.changes += 1;
      const auto names = known.accounts.find(account);
      return names == known.accounts.end() ? Names() : known.Take(names);
    });
  }
  void Clear() {
    known_.With([](Known& known) {
      known.changes += 1;
      known.count = 0;
      return std::exchange(known.accounts, {});
    });
  }

 private:
  using Names = std::unordered_map<std::string, NamedMailbox>;
  struct Known {
    std::unordered_map<AccountId, Names> accounts;  // Each has some.
    std::size_t count = 0;                          // Of all names.
    std::uint64_t changes = 0;
    base::HashVictim victim;

    // An account may have thousands of names, and nobody waits until they are destroyed: whoever holds the lock gives
    // them out of it.
    Names Take(std::unordered_map<AccountId, Names>::iterator account) {
      Names names = std::move(account->second);
      accounts.erase(account);
      count -= names.size();
      return names;
    }
  };

  std::size_t names_max_;
  mutable base::Guarded<Known> known_;
};

}  // namespace store
