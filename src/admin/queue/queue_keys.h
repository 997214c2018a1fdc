// QueueKeys: who may change the queue in a browser. docs/design/mail-flow.md, "The queue page"
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/control/arguments.h"
#include "base/clock.h"

namespace admin {

struct QueueKeysOptions {
  std::chrono::hours lifetime{8};  // A working day.
  std::size_t keys_max = 8;        // One more ends the oldest.
};

// A key is given to who may use the control socket. A browser trades it for a cookie, once: an address that stays in
// its history, or on a terminal, opens nothing. From then on a change needs both: the cookie, which no script can read,
// and the key, which no other site or port of this machine can.
//
// Thread: one shard. Keys are in memory only: a restart ends all. Borrows the clock, which outlives this.
class QueueKeys {
 public:
  struct Access {
    Caller owner;  // Who asked for the key.
    std::chrono::seconds left{0};
  };

  explicit QueueKeys(const base::Clock* clock, QueueKeysOptions options = {}) : clock_(clock), options_(options) {}

  std::string Make(const Caller& owner);
  // The cookie for a key; nothing: the key is wrong, has ended, or was traded before.
  std::optional<std::string> Trade(std::string_view key);
  // What a cookie alone allows: to see that one may make changes.
  std::optional<Access> Find(std::string_view cookie) const;
  // What both allow: to make them.
  std::optional<Access> Find(std::string_view cookie, std::string_view key) const;

  std::chrono::seconds lifetime() const { return options_.lifetime; }

 private:
  struct Key {
    Caller owner;
    base::SteadyTime ends;
    std::string key;
    std::string cookie{};  // Empty until the key is traded.
  };
  const Key* FindKey(std::string_view cookie) const;
  Access AccessBy(const Key& key) const;
  bool HasEnded(const Key& key) const { return key.ends <= clock_->SteadyNow(); }

  const base::Clock* clock_;
  QueueKeysOptions options_;
  std::vector<Key> keys_;  // The oldest first.
};

}  // namespace admin
