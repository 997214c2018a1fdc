#include "transfer/uid_set.h"

#include <algorithm>
#include <functional>
#include <iterator>

namespace transfer {

void UidSet::Add(std::uint32_t first, std::uint32_t end) {
  first = std::max(first, 1u);
  if (first >= end) return;
  const auto from = std::ranges::lower_bound(ranges_, first, {}, &Range::end);
  const auto to = std::ranges::upper_bound(ranges_, end, {}, &Range::first);
  if (from == to) {
    ranges_.insert(from, {first, end});
    return;
  }
  *from = {std::min(first, from->first), std::max(end, std::prev(to)->end)};
  ranges_.erase(from + 1, to);
}

std::uint32_t UidSet::FirstAbsentFrom(std::uint32_t uid) const {
  const auto range = std::ranges::upper_bound(ranges_, uid, {}, &Range::end);
  return range != ranges_.end() && range->first <= uid ? range->end : uid;
}

bool UidSet::CutTo(std::size_t ranges_max) {
  if (ranges_.size() <= ranges_max) return false;
  ranges_.erase(ranges_.begin(), ranges_.end() - static_cast<std::ptrdiff_t>(ranges_max));
  return true;
}

void UidSet::JoinTo(std::size_t ranges_max) {
  if (ranges_.size() <= std::max<std::size_t>(ranges_max, 1)) return;
  std::vector<Range> gaps;
  for (std::size_t i = 1; i < ranges_.size(); ++i) gaps.push_back({ranges_[i - 1].end, ranges_[i].first});
  std::ranges::sort(gaps, std::greater(), [](const Range& gap) { return gap.end - gap.first; });
  gaps.resize(std::max<std::size_t>(ranges_max, 1) - 1);
  std::ranges::sort(gaps, {}, &Range::first);
  const Range all{ranges_.front().first, ranges_.back().end};
  ranges_ = {all};
  for (const Range& gap : gaps) {
    ranges_.back().end = gap.first;
    ranges_.push_back({gap.end, all.end});
  }
}

void PutField(base::FieldWriter& out, const UidSet& set) {
  out.Put(set.ranges_.size());
  std::uint32_t end = 0;
  for (const UidSet::Range& range : set.ranges_) {
    out.Put(range.first - end);
    out.Put(range.end - range.first);
    end = range.end;
  }
}

void GetField(base::FieldReader& in, UidSet& set) {
  set = {};
  std::uint32_t end = 0;
  for (std::uint64_t left = in.UpTo(in.remaining()); left > 0 && in.ok(); --left) {
    const auto first = static_cast<std::uint32_t>(end + in.UpTo(UINT32_MAX - end));
    end = static_cast<std::uint32_t>(first + in.UpTo(UINT32_MAX - first));
    set.Add(first, end);
  }
}

}  // namespace transfer
