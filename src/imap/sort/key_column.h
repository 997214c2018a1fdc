// KeyColumn: one kind of key (message_keys.h) for many messages of a mailbox.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace imap {

// A value. All lists of UIDs ascend.
class KeyColumn {
 public:
  // `uid` is greater than all before it.
  void Add(std::uint32_t uid, std::string_view key);
  // The keys of both, which have no UID in common.
  KeyColumn MergedWith(const KeyColumn& other) const;

  // Those of the UIDs that have no key here.
  std::vector<std::uint32_t> Lacking(std::span<const std::uint32_t> uids) const;
  // The keys of UIDs that all have one, as views into the column.
  std::vector<std::string_view> KeysOf(std::span<const std::uint32_t> uids) const;

  std::size_t size() const { return uids_.size(); }
  std::size_t memory_bytes() const;

 private:
  std::string_view KeyAt(std::size_t index) const;

  std::vector<std::uint32_t> uids_;
  std::vector<std::size_t> ends_;  // Of each key in keys_.
  std::string keys_;
};

}  // namespace imap
