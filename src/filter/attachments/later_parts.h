// LaterParts: how the parts of a large mail begin that lie behind the text that the filter keeps.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace filter {

// Fed the rest of a mail, however it is cut. Keeps its first bytes, and the first ones from each line on that may be a
// boundary (RFC 2046 §5.1.1). Behind the text these are a mail of the same build, with shorter parts. It only looks for
// dashes, of which base64 has none.
//
// Memory: kBytesMax.
class LaterParts {
 public:
  static constexpr std::size_t kPartBytesMax = 4u << 10;  // With its header.
  static constexpr std::size_t kBytesMax = 256u << 10;
  static constexpr std::size_t kLatePartBytesMax = 512;  // Once half of kBytesMax is taken.

  void Add(std::string_view bytes);
  const std::string& text() const { return text_; }
  // The places in text() where something is left out, in order.
  const std::vector<std::size_t>& gaps() const { return gaps_; }
  // A line that may be a boundary came when there was no room for its part.
  bool is_cut() const { return is_cut_; }

 private:
  // The byte that stands `back` before `at`, which may be one of the pieces before.
  char Before(std::string_view bytes, std::size_t at, std::size_t back) const;
  void Keep(std::string_view bytes);

  std::string text_;
  std::vector<std::size_t> gaps_;
  std::size_t left_bytes_ = kPartBytesMax;  // That are still kept of this part.
  bool has_gap_ = false;                    // Something was left out behind `text_`.
  bool is_cut_ = false;
  char last_ = 0;  // Of the pieces before.
  char last_but_one_ = 0;
};

}  // namespace filter
