#include "imap/sort/sort_order.h"

#include <algorithm>

#include "imap/sort/message_keys.h"

namespace imap {
namespace {

// With the start of its first key, which decides most comparisons without a cache miss.
struct SortItem {
  std::uint64_t prefix = 0;
  std::uint32_t index = 0;
};

}  // namespace

std::vector<std::uint32_t> SortOrder(std::span<const SortKeys> criteria) {
  const SortKeys& first = criteria.front();
  std::vector<SortItem> items(first.keys.size());
  for (std::uint32_t i = 0; i < items.size(); ++i) {
    const std::uint64_t prefix = PrefixOfKey(first.keys[i]);
    items[i] = {.prefix = first.reverse ? ~prefix : prefix, .index = i};
  }
  std::ranges::sort(items, [criteria](const SortItem& a, const SortItem& b) {
    if (a.prefix != b.prefix) return a.prefix < b.prefix;
    for (const SortKeys& criterion : criteria) {
      const int order = criterion.keys[a.index].compare(criterion.keys[b.index]);
      if (order != 0) return (order < 0) != criterion.reverse;
    }
    return a.index < b.index;
  });
  std::vector<std::uint32_t> order(items.size());
  std::ranges::transform(items, order.begin(), &SortItem::index);
  return order;
}

}  // namespace imap
