#include "imap/sort/key_column.h"

#include <algorithm>
#include <iterator>

#include "base/check.h"

namespace imap {

void KeyColumn::Add(std::uint32_t uid, std::string_view key) {
  CHECK(uids_.empty() || uids_.back() < uid);
  uids_.push_back(uid);
  keys_ += key;
  ends_.push_back(keys_.size());
}

KeyColumn KeyColumn::MergedWith(const KeyColumn& other) const {
  KeyColumn merged;
  merged.uids_.reserve(size() + other.size());
  merged.ends_.reserve(size() + other.size());
  merged.keys_.reserve(keys_.size() + other.keys_.size());
  for (std::size_t ours = 0, theirs = 0; ours < size() || theirs < other.size();) {
    const bool is_ours_next = theirs == other.size() || (ours < size() && uids_[ours] < other.uids_[theirs]);
    const KeyColumn& from = is_ours_next ? *this : other;
    std::size_t& index = is_ours_next ? ours : theirs;
    merged.Add(from.uids_[index], from.KeyAt(index));
    ++index;
  }
  return merged;
}

std::vector<std::uint32_t> KeyColumn::Lacking(std::span<const std::uint32_t> uids) const {
  std::vector<std::uint32_t> lacking;
  std::ranges::set_difference(uids, uids_, std::back_inserter(lacking));
  return lacking;
}

std::vector<std::string_view> KeyColumn::KeysOf(std::span<const std::uint32_t> uids) const {
  std::vector<std::string_view> keys;
  keys.reserve(uids.size());
  std::size_t index = 0;
  for (const std::uint32_t uid : uids) {
    while (index < size() && uids_[index] != uid) ++index;
    CHECK(index < size());
    keys.push_back(KeyAt(index));
  }
  return keys;
}

std::size_t KeyColumn::memory_bytes() const {
  return (uids_.capacity() * sizeof(std::uint32_t)) + (ends_.capacity() * sizeof(std::size_t)) + keys_.capacity();
}

std::string_view KeyColumn::KeyAt(std::size_t index) const {
  const std::size_t begin = index == 0 ? 0 : ends_[index - 1];
  return {keys_.data() + begin, ends_[index] - begin};
}

}  // namespace imap
