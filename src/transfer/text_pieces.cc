#include "transfer/text_pieces.h"

#include <algorithm>
#include <span>

#include "base/hex.h"

namespace transfer {

std::vector<std::string_view> WordsOf(std::string_view text) {
  std::vector<std::string_view> words;
  while (true) {
    const std::size_t begin = text.find_first_not_of(" \t\r\n");
    if (begin == std::string_view::npos) return words;
    const std::size_t end = std::min(text.find_first_of(" \t\r\n", begin), text.size());
    words.push_back(text.substr(begin, end - begin));
    text.remove_prefix(end);
  }
}

std::string_view TakeLine(std::string_view& rest) {
  const std::size_t at = rest.find('\n');
  const std::string_view line = rest.substr(0, at == std::string_view::npos ? rest.size() : at + 1);
  rest.remove_prefix(line.size());
  return line;
}

std::string HexOf(const std::array<std::uint8_t, 16>& digest) {
  return base::ToHex(std::as_bytes(std::span(digest)));
}

}  // namespace transfer
