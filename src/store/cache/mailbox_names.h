// MailboxNames: which mailbox a name means, and which one is for junk, known without asking RocksDB.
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
      const auto named = names->second.by_name.find(name);
      return named == names->second.by_name.end() ? std::nullopt : std::optional(named->second);
    });
  }
  std::optional<MailboxId> FindJunk(AccountId account) const {
    return known_.With([account](const Known& known) {
      const auto names = known.accounts.find(account);
      return names == known.accounts.end() ? std::nullopt : names->second.junk;
    });
  }

  // A look-up notes changes() before it asks; if names were changed meanwhile its answer may be old, and is not kept.
  std::uint64_t changes() const {
    return known_.With([](const Known& known) { return known.changes; });
  }
  void Keep(AccountId account, const std::string& name, const NamedMailbox& named, std::uint64_t changes_before) {
    Change(account, changes_before, [&](Names* names) { names->by_name.insert_or_assign(name, named); });
  }
  void KeepJunk(AccountId account, MailboxId junk, std::uint64_t changes_before) {
    Change(account, changes_before, [junk](Names* names) { names->junk = junk; });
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
  struct Names {
    std::unordered_map<std::string, NamedMailbox> by_name;
    std::optional<MailboxId> junk;

    std::size_t size() const { return by_name.size() + (junk.has_value() ? 1 : 0); }
  };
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

  template <class Add>
  void Change(AccountId account, std::uint64_t changes_before, Add add) {
    known_.With([&](Known& known) {
      if (changes_before != known.changes) return Names();
      Names forgotten;  // What is forgotten costs a look-up.
      if (known.count >= names_max_) forgotten = known.Take(known.victim.Find(known.accounts));
      Names& names = known.accounts[account];
      known.count -= names.size();
      add(&names);
      known.count += names.size();
      return forgotten;
    });
  }

  std::size_t names_max_;
  mutable base::Guarded<Known> known_;
};

}  // namespace store
