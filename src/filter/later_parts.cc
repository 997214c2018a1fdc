#include "filter/later_parts.h"

#include <algorithm>
#include <utility>

namespace filter {

void LaterParts::Add(std::string_view bytes) {
  constexpr std::string_view kUpToSecondDash = "\r\n-";
  const auto has_room = [this, kUpToSecondDash] { return text_.size() + kUpToSecondDash.size() < kBytesMax; };
  if (bytes.empty() || !has_room()) return;
  std::size_t from = 0;
  for (std::size_t at = bytes.find('-'); at != std::string_view::npos; at = bytes.find('-', at + 1)) {
    if (Before(bytes, at, 1) != '-' || Before(bytes, at, 2) != '\n') continue;
    Keep(bytes.substr(from, at - from));
    if (!has_room()) return;
    if (std::exchange(has_gap_, false)) text_ += kUpToSecondDash;
    left_bytes_ = kPartBytesMax;
    from = at;
  }
  Keep(bytes.substr(from));
  last_but_one_ = Before(bytes, bytes.size(), 2);
  last_ = bytes.back();
}

char LaterParts::Before(std::string_view bytes, std::size_t at, std::size_t back) const {
  if (at >= back) return bytes[at - back];
  return back - at == 1 ? last_ : last_but_one_;
}

void LaterParts::Keep(std::string_view bytes) {
  const std::size_t size = std::min({bytes.size(), left_bytes_, kBytesMax - text_.size()});
  text_ += bytes.substr(0, size);
  left_bytes_ -= size;
  has_gap_ = has_gap_ || size < bytes.size();
}

}  // namespace filter
