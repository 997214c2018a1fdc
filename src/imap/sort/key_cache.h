// KeyCache: the sort keys of the mailboxes that were sorted or threaded last.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <utility>

#include "base/guarded.h"
#include "imap/sort/key_column.h"
#include "imap/sort/message_keys.h"

namespace imap {

// Webmail opens a new connection for every page, so the keys must outlive a session. They never become wrong, because
// a mailbox, its UIDVALIDITY and a UID name one message for ever. The least recently used column is evicted first.
//
// Owner: the node, one for all sessions. Thread: any. The cache and the commands that use a column share it.
class KeyCache {
 public:
  struct Name {
    std::uint64_t mailbox = 0;
    std::uint32_t uid_validity = 0;
    KeyKind kind;
    std::uint16_t variant = 0;  // Other than 0 for keys that JMAP defines.
    friend auto operator<=>(const Name&, const Name&) = default;
  };

  explicit KeyCache(std::size_t bytes_max = 64u << 20) : bytes_max_(bytes_max) {}

  // Null: it is not cached.
  std::shared_ptr<const KeyColumn> Find(const Name& name);
  // Replaces the column. One that is larger than the whole cache is not kept.
  void Put(const Name& name, std::shared_ptr<const KeyColumn> column);

 private:
  using Entries = std::list<std::pair<Name, std::shared_ptr<const KeyColumn>>>;
  struct State {
    Entries entries;  // The most recently used is the first.
    std::map<Name, Entries::iterator> by_name;
    std::size_t bytes = 0;
  };

  static void Erase(State* state, Entries::iterator entry);

  std::size_t bytes_max_;
  base::Guarded<State> state_;
};

}  // namespace imap
