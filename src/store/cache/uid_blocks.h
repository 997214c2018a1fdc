// UidBlocks: items in the order of their UIDs, found by UID and by position.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/check.h"

namespace store {

// A list of UIDs alone is one too.
constexpr std::uint32_t UidOf(std::uint32_t uid) {
  return uid;
}

// They lie in blocks: however many there are, only those of one block move when one comes or goes.
//
// Lists can share blocks, and a block that is shared is copied before it is changed. So a session takes over the UIDs
// of a mailbox with a million messages at once, and goes on by itself, on whatever thread it runs.
//
// `Item`: a value for which UidOf(item) is declared. No UID is there twice.
template <class Item>
class UidBlocks {
 public:
  UidBlocks() = default;
  UidBlocks(const UidBlocks&) = delete;  // See Share().
  UidBlocks& operator=(const UidBlocks&) = delete;
  UidBlocks(UidBlocks&&) noexcept = default;
  UidBlocks& operator=(UidBlocks&&) noexcept = default;
  // Ascending.
  explicit UidBlocks(std::span<const Item> items) {
    for (const Item& item : items) Put(item);
  }

  std::size_t size() const { return blocks_.empty() ? 0 : blocks_.back().begin + blocks_.back().items->size(); }
  bool empty() const { return blocks_.empty(); }
  const Item& front() const { return blocks_.front().items->front(); }
  const Item& back() const { return blocks_.back().items->back(); }
  const Item& operator[](std::size_t position) const {
    // No block has more than kItemsMax, so this one is not before position / kItemsMax.
    const auto first = blocks_.begin() + static_cast<std::ptrdiff_t>(position / kItemsMax);
    const Block& block = *std::prev(std::ranges::upper_bound(first, blocks_.end(), position, {}, &Block::begin));
    return (*block.items)[position - block.begin];
  }

  // How many have a smaller UID: the position of the item, if it is there.
  std::size_t CountBefore(std::uint32_t uid) const {
    if (blocks_.empty()) return 0;
    const Block& block = blocks_[BlockOf(uid)];
    return block.begin + OffsetIn(*block.items, uid);
  }
  std::size_t CountUpTo(std::uint32_t uid) const { return uid == UINT32_MAX ? size() : CountBefore(uid + 1); }
  // Null: there is none. Valid until the list changes.
  const Item* Find(std::uint32_t uid) const {
    if (blocks_.empty()) return nullptr;
    const std::vector<Item>& items = *blocks_[BlockOf(uid)].items;
    const std::size_t offset = OffsetIn(items, uid);
    return offset < items.size() && UidOf(items[offset]) == uid ? &items[offset] : nullptr;
  }

  // Visits the items from a position on until `visit` says false.
  template <class F>
  void VisitFrom(std::size_t position, F visit) const {
    if (position >= size()) return;
    auto block = std::prev(std::ranges::upper_bound(blocks_, position, {}, &Block::begin));
    for (std::size_t offset = position - block->begin; block != blocks_.end(); ++block, offset = 0) {
      for (; offset < block->items->size(); ++offset) {
        if (!visit((*block->items)[offset])) return;
      }
    }
  }
  std::vector<Item> All() const {
    std::vector<Item> all;
    all.reserve(size());
    for (const Block& block : blocks_) all.insert(all.end(), block.items->begin(), block.items->end());
    return all;
  }

  // Adds the item, or puts it in the place of the one with its UID.
  void Put(Item item) {
    const std::uint32_t uid = UidOf(item);
    if (blocks_.empty() || uid > UidOf(back())) return Append(std::move(item));
    std::size_t at = BlockOf(uid);
    if (Find(uid) != nullptr) {
      std::vector<Item>& items = Own(at);
      items[OffsetIn(items, uid)] = std::move(item);
      return;
    }
    if (blocks_[at].items->size() == kItemsMax) {
      Split(at);
      at = BlockOf(uid);
    }
    std::vector<Item>& items = Own(at);
    items.insert(items.begin() + static_cast<std::ptrdiff_t>(OffsetIn(items, uid)), std::move(item));
    blocks_[at].first_uid = UidOf(items.front());
    for (std::size_t i = at + 1; i < blocks_.size(); ++i) blocks_[i].begin += 1;
  }

  // False: there was none.
  bool Erase(std::uint32_t uid) {
    if (Find(uid) == nullptr) return false;
    const std::size_t at = BlockOf(uid);
    std::vector<Item>& items = Own(at);
    items.erase(items.begin() + static_cast<std::ptrdiff_t>(OffsetIn(items, uid)));
    for (std::size_t i = at + 1; i < blocks_.size(); ++i) blocks_[i].begin -= 1;
    if (items.empty()) {
      blocks_.erase(blocks_.begin() + static_cast<std::ptrdiff_t>(at));
      return true;
    }
    blocks_[at].first_uid = UidOf(items.front());
    if (!JoinNext(at) && at > 0) JoinNext(at - 1);
    return true;
  }

  // Another list with the same items, which costs a pointer a block.
  UidBlocks Share() {
    for (Block& block : blocks_) block.is_shared = true;
    UidBlocks other;
    other.blocks_ = blocks_;
    return other;
  }
  // The same of a list that came from Share() and has not changed since. Any number of threads may do so at once.
  UidBlocks ShareAgain() const {
    CHECK(std::ranges::all_of(blocks_, &Block::is_shared));
    UidBlocks other;
    other.blocks_ = blocks_;
    return other;
  }

 private:
  static constexpr std::size_t kItemsMax = 1024;

  struct Block {
    std::size_t begin = 0;  // Position of its first item.
    std::uint32_t first_uid = 0;
    // Another list may have these items too. That it has none any more is not found out: what a count of owners says
    // would have to be agreed upon between threads.
    bool is_shared = false;
    std::shared_ptr<std::vector<Item>> items;  // Never empty.
  };

  // Of what is or would be there; there is at least one block.
  std::size_t BlockOf(std::uint32_t uid) const {
    const auto after = std::ranges::upper_bound(blocks_, uid, {}, &Block::first_uid);
    return after == blocks_.begin() ? 0 : static_cast<std::size_t>(after - blocks_.begin()) - 1;
  }
  static std::size_t OffsetIn(const std::vector<Item>& items, std::uint32_t uid) {
    // Mostly no UID is missing.
    const std::size_t guess = uid - UidOf(items.front());
    if (guess < items.size() && UidOf(items[guess]) == uid) return guess;
    const auto at = std::ranges::lower_bound(items, uid, {}, [](const Item& item) { return UidOf(item); });
    return static_cast<std::size_t>(at - items.begin());
  }

  std::vector<Item>& Own(std::size_t at) {
    Block& block = blocks_[at];
    if (block.is_shared) block.items = std::make_shared<std::vector<Item>>(*block.items);
    block.is_shared = false;
    return *block.items;
  }

  void Append(Item item) {
    if (blocks_.empty() || blocks_.back().items->size() == kItemsMax) {
      const std::size_t begin = size();
      blocks_.push_back({.begin = begin, .first_uid = UidOf(item), .items = std::make_shared<std::vector<Item>>()});
    }
    Own(blocks_.size() - 1).push_back(std::move(item));
  }

  void Split(std::size_t at) {
    std::vector<Item>& items = Own(at);
    const auto half = items.begin() + static_cast<std::ptrdiff_t>(items.size() / 2);
    auto second = std::make_shared<std::vector<Item>>(half, items.end());
    items.erase(half, items.end());
    const std::size_t begin = blocks_[at].begin + items.size();
    const std::uint32_t first_uid = UidOf(second->front());
    blocks_.insert(blocks_.begin() + static_cast<std::ptrdiff_t>(at) + 1,
                   {.begin = begin, .first_uid = first_uid, .items = std::move(second)});
  }

  // Blocks that have become small become one: else a mailbox that was emptied from all sides would keep them all.
  bool JoinNext(std::size_t at) {
    if (at + 1 >= blocks_.size()) return false;
    const std::vector<Item>& next = *blocks_[at + 1].items;
    if (blocks_[at].items->size() + next.size() > kItemsMax / 2) return false;
    std::vector<Item>& items = Own(at);
    items.insert(items.end(), next.begin(), next.end());
    blocks_.erase(blocks_.begin() + static_cast<std::ptrdiff_t>(at) + 1);
    return true;
  }

  std::vector<Block> blocks_;
};

using UidList = UidBlocks<std::uint32_t>;

}  // namespace store
