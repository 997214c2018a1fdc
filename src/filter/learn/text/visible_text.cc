#include "filter/learn/text/visible_text.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include <unicode/uchar.h>
#include <unicode/utf8.h>

#include "mail/ascii.h"
#include "mail/byte_search.h"

namespace filter::learn {
namespace {

constexpr std::size_t kSpaceRunBytesMax = 100;  // Indentation and columns stay as they are.
constexpr std::size_t kWidthlessRunMax = 4;     // Enough to show that a word is disguised.
constexpr std::size_t kPendingBytesMax = 32u << 10;

enum class Ink : std::uint8_t { kShows, kSpace, kWidthless };

Ink InkOf(UChar32 c) {
  constexpr UChar32 kBrailleBlank = 0x2800;
  if (c == kBrailleBlank || u_isUWhiteSpace(c) != 0) return Ink::kSpace;
  return c < 0xa0 || u_hasBinaryProperty(c, UCHAR_DEFAULT_IGNORABLE_CODE_POINT) != 0 ? Ink::kWidthless : Ink::kShows;
}

// Of the character at `*at`, which it passes. ICU is asked only once about alphabets and punctuation, and never about
// ideographs.
Ink TakeInk(std::string_view text, std::size_t* at) {
  constexpr UChar32 kIdeographsBegin = 0x3200;
  constexpr UChar32 kIdeographsEnd = 0xfe00;
  static const auto known = [] {
    std::array<Ink, kIdeographsBegin> inks{};
    for (UChar32 c = 0; c < kIdeographsBegin; ++c) inks[static_cast<std::size_t>(c)] = InkOf(c);
    return inks;
  }();
  UChar32 c = 0;
  U8_NEXT(text.data(), *at, text.size(), c);
  if (c >= kIdeographsEnd) return InkOf(c);
  return c < 0 || c >= kIdeographsBegin ? Ink::kShows : known[static_cast<std::size_t>(c)];
}

// Of the printable ASCII, with single spaces inside, with which `text` begins.
std::size_t SizeOfPlainWords(std::string_view text) {
  const auto is_printable = [](__m128i bytes) { return mail::IsAtLeast(bytes, '!') & mail::IsAtMost(bytes, '~'); };
  if (text.front() <= ' ' || mail::IsHighByte(text.front())) return 0;
  return mail::FindFirst(text, [&](__m128i bytes, __m128i next) {
    return ~(is_printable(bytes) | (mail::IsAnyOf<' '>(bytes) & is_printable(next)));
  });
}

}  // namespace

bool VisibleText::Add(std::string_view text) {
  bool shows = false;
  std::size_t copied = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t begin = at;
    at += SizeOfPlainWords(text.substr(at));
    const Ink ink = at > begin ? Ink::kShows : TakeInk(text, &at);
    if (ink == Ink::kShows) {
      shows = true;
      space_bytes_ = widthless_ = 0;
      continue;
    }
    if (ink == Ink::kSpace) space_bytes_ += at - begin;
    if (ink == Ink::kSpace ? space_bytes_ > kSpaceRunBytesMax : ++widthless_ > kWidthlessRunMax) {
      pending_ += text.substr(copied, begin - copied);
      copied = at;
    }
  }
  pending_ += text.substr(copied);
  if (!pending_.empty()) ends_with_space_ = pending_.back() == ' ';
  if (pending_.size() >= kPendingBytesMax) {
    const auto last_word = std::find_if(pending_.rbegin(), pending_.rend(), EndsUrl);
    Pass(last_word == pending_.rend() ? pending_.size() : static_cast<std::size_t>(pending_.rend() - last_word));
  }
  return shows;
}

std::string VisibleText::Finish() {
  Pass(pending_.size());
  return std::move(kept_);
}

void VisibleText::Pass(std::size_t size) {
  const std::string_view text = std::string_view(pending_).substr(0, size);
  for (const std::string_view found : urls_ == nullptr ? std::vector<std::string_view>() : FindUrls(text)) {
    Url url = MakeUrl(found);
    url.is_in_text = true;
    urls_->Add(std::move(url));
  }
  std::size_t fits = is_cut_ ? 0 : std::min(size, bytes_max_ - kept_.size());
  while (fits > 0 && fits < size && U8_IS_TRAIL(text[fits])) --fits;
  kept_ += text.substr(0, fits);
  is_cut_ = is_cut_ || !mail::Trim(text.substr(fits)).empty();
  pending_.erase(0, size);
}

}  // namespace filter::learn
