// KeptTexts: a short text for each of many messages, in memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "store/cache/uid_blocks.h"

namespace store {

// Where a text lies.
struct KeptText {
  std::uint32_t uid = 0;
  std::uint32_t page = 0;
  std::uint32_t offset = 0;
  std::uint32_t size = 0;
};
constexpr std::uint32_t UidOf(const KeptText& text) {
  return text.uid;
}

// They lie one behind the other in pages: a hundred thousand of them take a thousand allocations, and are given up as
// quickly. A page stays where it is, and what it has stays as it is: so others can share it while texts are added.
//
// Thread: one at a time, but any number may read what Share() gives. Pure.
class KeptTexts {
 public:
  // Valid until this changes.
  std::optional<std::string_view> Find(std::uint32_t uid) const;
  // A message that has one keeps it.
  void Keep(std::uint32_t uid, std::string_view text);
  // The room of a text comes back only with that of all others, which go when most of them are gone.
  void Forget(std::uint32_t uid);
  // The texts of now, without a copy of them.
  KeptTexts Share();

  bool empty() const { return places_.empty(); }
  std::uint64_t size_bytes() const { return text_bytes_ + places_.size() * sizeof(KeptText); }

 private:
  // The first is small, each later one has twice the size of the one before, up to this.
  static constexpr std::size_t kPageBytes = 64u << 10;
  static constexpr std::size_t kFirstPageBytes = 1u << 10;

  UidBlocks<KeptText> places_;
  std::vector<std::shared_ptr<char[]>> pages_;
  std::size_t page_bytes_ = 0;  // Of the last page.
  std::size_t page_used_ = 0;   // Likewise.
  std::uint64_t text_bytes_ = 0;
  std::uint64_t gone_bytes_ = 0;  // Of text_bytes_.
};

}  // namespace store
