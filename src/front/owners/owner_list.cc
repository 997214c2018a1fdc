#include "front/owners/owner_list.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/random.h"

namespace front {
namespace {

std::uint32_t OwnerAmong(const std::vector<std::uint32_t>& owners, const OwnerList::Digest& digest) {
  const auto key = base::LoadLe<std::uint64_t>(digest.data());
  const auto rank = [key](std::uint32_t node) { return base::Random(key + node).Next(); };
  return owners.empty() ? 0 : std::ranges::max(owners, {}, rank);
}

}  // namespace

bool OwnerList::Adopt(word::Owners next, std::uint32_t self) {
  const bool follows = current_.id != 0 && next.previous == current_.id;
  std::vector<std::uint32_t> since_load;
  if (follows && !owners_since_load_.empty() && std::ranges::count(next.owners, self) > 0)
    std::ranges::set_union(owners_since_load_, next.owners, std::back_inserter(since_load));
  owners_since_load_ = std::move(since_load);
  current_ = std::move(next);
  self_ = self;
  return follows;
}

std::uint32_t OwnerList::OwnerOf(const Digest& digest) const {
  return OwnerAmong(current_.owners, digest);
}

// Who wins against all that were owners at some time has won in each list.
bool OwnerList::AwaitsLoad(const Digest& digest) const {
  return NeedsLoad() && IsMine(digest) && OwnerAmong(owners_since_load_, digest) != self_;
}

bool OwnerList::NeedsLoad() const {
  return owners_since_load_ != current_.owners && std::ranges::count(current_.owners, self_) > 0;
}

}  // namespace front
