// Words: cuts a text into words, 64 bytes at a time, and tells what it looks like without its letters.
//
// Pure functions of hostile bytes, linear.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/simd.h"
#include "filter/learn/hash.h"

namespace filter::learn {

constexpr bool IsLetter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// The sixteen bytes from `at` on; zeros where the text has ended before.
inline __m128i LoadSixteen(std::string_view text, std::size_t at) {
  const auto load = [](const char* bytes) { return _mm_loadu_si128(reinterpret_cast<const __m128i*>(bytes)); };
  if (at + 16 <= text.size()) return load(text.data() + at);
  if (text.size() < 16) {
    const std::string_view rest = text.substr(at);
    const std::uint64_t first = rest.size() < 8 ? LoadRest(rest) : base::LoadLe<std::uint64_t>(rest.data());
    const std::uint64_t second = rest.size() < 8 ? 0 : LoadRest(rest.substr(8));
    return _mm_set_epi64x(static_cast<std::int64_t>(second), static_cast<std::int64_t>(first));
  }
  // The last sixteen, moved down. A place of 128 or more gives zero.
  const __m128i places = _mm_setr_epi8(112, 113, 114, 115, 116, 117, 118, 119, 120, 121, 122, 123, 124, 125, 126, 127);
  const __m128i by = _mm_set1_epi8(static_cast<char>(at + 16 - text.size()));
  return _mm_shuffle_epi8(load(text.data() + text.size() - 16), _mm_add_epi8(places, by));
}

// Some characters of ASCII other than NUL, and all bytes above it.
class ByteSet {
 public:
  static constexpr std::size_t kBlockBytes = 64;

  template <class Has>
  consteval explicit ByteSet(Has has) {
    for (int c = 1; c < 0x80; ++c) {
      if (has(static_cast<char>(c))) columns_[c % 16] |= static_cast<std::uint8_t>(1 << (c / 16));
    }
  }

  // A bit for each of the kBlockBytes from `block` on that is in the set.
  std::uint64_t FindIn(std::string_view text, std::size_t block) const {
    const __m128i columns = _mm_loadu_si128(reinterpret_cast<const __m128i*>(columns_.data()));
    const __m128i rows = _mm_setr_epi8(1, 2, 4, 8, 16, 32, 64, -128, 0, 0, 0, 0, 0, 0, 0, 0);
    std::uint64_t found = 0;
    for (std::size_t at = 0; at < kBlockBytes && block + at < text.size(); at += sizeof(__m128i)) {
      const __m128i bytes = LoadSixteen(text, block + at);
      // A byte above ASCII gets zero from both tables, and so passes.
      const __m128i row = _mm_shuffle_epi8(rows, _mm_srli_epi16(bytes, 4) & _mm_set1_epi8(0x0f));
      const __m128i is_in = _mm_cmpeq_epi8(_mm_shuffle_epi8(columns, bytes) & row, row);
      found |= static_cast<std::uint64_t>(_mm_movemask_epi8(is_in)) << at;
    }
    return found;
  }

 private:
  std::array<std::uint8_t, 16> columns_ = {};  // By the lower half of a character: a bit for each upper half.
};

// Calls take(run) for each run of bytes of the set, until it returns false. A loop over bytes would take longer than
// all that is done with the runs, since no processor foresees where one ends.
template <class Take>
void ForEachRun(std::string_view text, const ByteSet& set, Take take) {
  std::size_t begin = 0;
  bool is_open = false;  // A run has begun in a block before.
  for (std::size_t block = 0; block <= text.size(); block += ByteSet::kBlockBytes) {
    const std::uint64_t inside = set.FindIn(text, block);
    const std::uint64_t behind = inside << 1 | (is_open ? 1 : 0);
    std::uint64_t begins = inside & ~behind;
    for (std::uint64_t ends = behind & ~inside; ends != 0; ends &= ends - 1) {
      begin = is_open ? begin : block + static_cast<std::size_t>(std::countr_zero(begins));
      begins &= is_open ? begins : begins - 1;
      is_open = false;
      const std::size_t end = block + static_cast<std::size_t>(std::countr_zero(ends));
      if (!take(std::string_view(text.data() + begin, end - begin))) return;
    }
    if (begins != 0) {
      begin = block + static_cast<std::size_t>(std::countr_zero(begins));
      is_open = true;
    }
  }
}

// Calls take(word) for the first `words_max` words. A word has letters, digits and bytes above ASCII; also one of
// ' - . @ _ inside, $ anywhere but at its end, and ! % anywhere but at its beginning.
template <class Take>
void ForEachWord(std::string_view text, std::size_t words_max, Take take) {
  static constexpr ByteSet kOfWords(
      [](char c) { return IsLetter(c) || (c >= '0' && c <= '9') || std::string_view("'-.@_$!%").contains(c); });
  static constexpr std::uint8_t kNotFirst = 1;
  static constexpr std::uint8_t kNotLast = 2;
  static constexpr std::array<std::uint8_t, 256> kPlaces = [] {
    std::array<std::uint8_t, 256> places = {};
    for (const unsigned char c : std::string_view("'-.@_!%")) places[c] |= kNotFirst;
    for (const unsigned char c : std::string_view("'-.@_$")) places[c] |= kNotLast;
    return places;
  }();
  const auto is = [](std::uint8_t place, unsigned char c) { return (kPlaces[c] & place) != 0; };
  ForEachRun(text, kOfWords, [&](std::string_view word) {
    while (!word.empty() && is(kNotFirst, word.front())) word.remove_prefix(1);
    while (!word.empty() && is(kNotLast, word.back())) word.remove_suffix(1);
    if (word.empty()) return true;
    take(word);
    return --words_max > 0;
  });
}

// Calls take(chunk) for all that stands between white space.
template <class Take>
void ForEachChunk(std::string_view text, Take take) {
  static constexpr ByteSet kVisible([](char c) { return c > ' '; });
  ForEachRun(text, kVisible, [&](std::string_view chunk) {
    take(chunk);
    return true;
  });
}

// How a text is written, whatever it says: "Only $19.95!!!" is "Aa $99.99!". Each digit is a 9; runs of capitals, of
// small letters, of bytes above ASCII, of white space and of one sign are A, a, H, a space and that sign.
// `shape` is overwritten, and keeps its memory.
void FindShape(std::string_view text, std::string* shape);

}  // namespace filter::learn
