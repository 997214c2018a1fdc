#include "filter/attachments/later_parts.h"

#include <algorithm>
#include <utility>

namespace filter {

void LaterParts::Add(std::string_view bytes) {
  constexpr std::string_view kUpToSecondDash = "\r\n-";
  if (bytes.empty() || is_cut_) return;
  std::size_t from = 0;
  for (std::size_t at = bytes.find('-'); at != std::string_view::npos; at = bytes.find('-', at + 1)) {
    if (Before(bytes, at, 1) != '-' || Before(bytes, at, 2) != '\n') continue;
    Keep(bytes.substr(from, at - from));
    is_cut_ = text_.size() + kUpToSecondDash.size() + kLatePartBytesMax > kBytesMax;
    if (is_cut_) return;
    if (std::exchange(has_gap_, false)) text_ += kUpToSecondDash;
    left_bytes_ = text_.size() < kBytesMax / 2 ? kPartBytesMax : kLatePartBytesMax;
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
  const std::size_t size = std::min(bytes.size(), left_bytes_);
  text_ += bytes.substr(0, size);
  left_bytes_ -= size;
  if (size < bytes.size() && !std::exchange(has_gap_, true)) gaps_.push_back(text_.size());
}

}  // namespace filter
