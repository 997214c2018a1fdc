#include "imap/sort/key_cache.h"

#include <iterator>

namespace imap {
namespace {

std::size_t CostOf(const KeyColumn& column) {
  constexpr std::size_t kEntryBytes = 256;
  return column.memory_bytes() + kEntryBytes;
}

}  // namespace

std::shared_ptr<const KeyColumn> KeyCache::Find(const Name& name) {
  return state_.With([&name](State& state) -> std::shared_ptr<const KeyColumn> {
    const auto found = state.by_name.find(name);
    if (found == state.by_name.end()) return nullptr;
    state.entries.splice(state.entries.begin(), state.entries, found->second);
    return found->second->second;
  });
}

void KeyCache::Put(const Name& name, std::shared_ptr<const KeyColumn> column) {
  if (CostOf(*column) > bytes_max_) return;
  state_.With([&](State& state) {
    if (const auto old = state.by_name.find(name); old != state.by_name.end()) Erase(&state, old->second);
    state.bytes += CostOf(*column);
    state.by_name[name] = state.entries.emplace(state.entries.begin(), name, std::move(column));
    while (state.bytes > bytes_max_) Erase(&state, std::prev(state.entries.end()));
  });
}

void KeyCache::Erase(State* state, Entries::iterator entry) {
  state->bytes -= CostOf(*entry->second);
  state->by_name.erase(entry->first);
  state->entries.erase(entry);
}

}  // namespace imap
