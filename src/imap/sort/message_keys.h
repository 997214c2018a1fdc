// What SORT and THREAD need of a message, reduced to a short string of bytes. Pure functions of untrusted bytes.
//
// Keys exist only in the memory of one process, so their layout can change at any time.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "imap/proto/command.h"

namespace imap {

// The field to sort by. Without one, the key is a ThreadKey.
using KeyKind = std::optional<SortField>;

struct KeySource {
  std::chrono::sys_seconds arrival{};
  std::uint64_t size_bytes = 0;
  std::string header{};  // Its list fields (mail/header/list_fields.h) are enough. Empty unless NeedsHeader().
};

bool NeedsHeader(KeyKind kind);

// For a SortField, comparing the bytes of two keys compares the messages. Text is cut to kSortKeyBytesMax.
inline constexpr std::size_t kSortKeyBytesMax = 255;
std::string KeyOf(KeyKind kind, const KeySource& message);

// Reads the key of a message for THREAD, which it borrows. Message IDs and subjects are 64-bit hashes, and 0 stands for
// none. A sender gains nothing from a collision, since anybody can join a thread by naming it in References.
class ThreadKey {
 public:
  // Of more references, the first and the last ones are kept.
  static constexpr std::size_t kReferencesMax = 32;

  explicit ThreadKey(std::string_view key) : key_(key) {}

  std::int64_t sent() const { return static_cast<std::int64_t>(Word(0)); }
  bool is_reply() const { return Word(1) != 0; }
  std::uint64_t subject() const { return Word(2); }
  std::uint64_t id() const { return Word(3); }
  // The oldest ancestor comes first, and the parent last.
  std::size_t references() const { return (key_.size() / 8) - 4; }
  std::uint64_t reference(std::size_t index) const { return Word(4 + index); }

 private:
  std::uint64_t Word(std::size_t index) const;

  std::string_view key_;
};

// The first eight bytes of a key as a number that compares as they do.
std::uint64_t PrefixOfKey(std::string_view key);

}  // namespace imap
