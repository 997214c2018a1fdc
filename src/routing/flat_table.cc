#include "routing/flat_table.h"

#include <functional>

#include "base/bytes.h"
#include "base/check.h"

namespace routing {
namespace {

constexpr std::size_t kHeadBytes = 2 + 4 + 2 + 4;  // Key size, value size, file, line.
constexpr std::size_t kSlotsMin = 16;

std::uint32_t HashOfKey(std::string_view key) {
  return static_cast<std::uint32_t>(std::hash<std::string_view>()(key));
}

}  // namespace

std::optional<FlatTable::Entry> FlatTable::Add(std::string_view key, std::string_view value, Origin origin) {
  CHECK(key.size() <= kKeyBytesMax);
  CHECK(bytes_.size() + CostOf(key, value) < kBytesMax);
  if (4 * (size_ + 1) > 3 * slots_.size()) Grow();
  const std::uint32_t hash = HashOfKey(key);
  Slot& slot = slots_[SlotOf(key, hash)];
  if (slot.position != 0) return EntryAt(slot.position - 1);
  slot = {.position = static_cast<std::uint32_t>(bytes_.size()) + 1, .hash = hash};
  char head[kHeadBytes];
  base::StoreLe(head, static_cast<std::uint16_t>(key.size()));
  base::StoreLe(head + 2, static_cast<std::uint32_t>(value.size()));
  base::StoreLe(head + 6, origin.file);
  base::StoreLe(head + 8, origin.line);
  bytes_.append(head, kHeadBytes).append(key).append(value);
  size_ += 1;
  return std::nullopt;
}

std::uint64_t FlatTable::CostOf(std::string_view key, std::string_view value) {
  return kHeadBytes + key.size() + value.size();
}

void FlatTable::Seal() {
  bytes_.shrink_to_fit();
}

std::optional<FlatTable::Entry> FlatTable::Find(std::string_view key) const {
  if (size_ == 0) return std::nullopt;
  const Slot& slot = slots_[SlotOf(key, HashOfKey(key))];
  if (slot.position == 0) return std::nullopt;
  return EntryAt(slot.position - 1);
}

FlatTable::Entry FlatTable::EntryAt(std::size_t at) const {
  const char* const head = bytes_.data() + at;
  const auto key_size = base::LoadLe<std::uint16_t>(head);
  const auto value_size = base::LoadLe<std::uint32_t>(head + 2);
  return {.key = {head + kHeadBytes, key_size},
          .value = {head + kHeadBytes + key_size, value_size},
          .origin = {.file = base::LoadLe<std::uint16_t>(head + 6), .line = base::LoadLe<std::uint32_t>(head + 8)}};
}

std::size_t FlatTable::SlotOf(std::string_view key, std::uint32_t hash) const {
  const std::size_t mask = slots_.size() - 1;
  const auto is_of_another = [&](const Slot& slot) {
    return slot.position != 0 && (slot.hash != hash || EntryAt(slot.position - 1).key != key);
  };
  std::size_t at = hash & mask;
  while (is_of_another(slots_[at])) at = (at + 1) & mask;
  return at;
}

void FlatTable::Grow() {
  std::vector<Slot> old(slots_.empty() ? kSlotsMin : 2 * slots_.size());
  old.swap(slots_);
  const std::size_t mask = slots_.size() - 1;
  for (const Slot& slot : old) {
    if (slot.position == 0) continue;
    std::size_t at = slot.hash & mask;
    while (slots_[at].position != 0) at = (at + 1) & mask;
    slots_[at] = slot;
  }
}

}  // namespace routing
