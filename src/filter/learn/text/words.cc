#include "filter/learn/text/words.h"

namespace filter::learn {
namespace {

constexpr std::size_t kStepBytes = sizeof(__m128i);

// For a bit of each of eight bytes: the places of those whose bit is set, a byte each.
constexpr std::array<std::uint64_t, 256> kPlacesOfBits = [] {
  std::array<std::uint64_t, 256> places = {};
  for (unsigned bits = 0; bits < places.size(); ++bits) {
    for (unsigned place = 8; place-- > 0;) {
      if ((bits >> place & 1) != 0) places[bits] = places[bits] << 8 | place;
    }
  }
  return places;
}();

// Each byte as it stands in a shape. Bytes above ASCII are below zero here.
__m128i ShapesOf(__m128i bytes) {
  __m128i shapes = _mm_max_epi8(bytes, _mm_set1_epi8(' '));
  const auto replace = [&](char after, char before, char shape) {
    const __m128i is_in = _mm_cmpgt_epi8(bytes, _mm_set1_epi8(after)) & _mm_cmplt_epi8(bytes, _mm_set1_epi8(before));
    shapes = _mm_blendv_epi8(shapes, _mm_set1_epi8(shape), is_in);
  };
  replace('0' - 1, '9' + 1, '9');
  replace('A' - 1, 'Z' + 1, 'A');
  replace('a' - 1, 'z' + 1, 'a');
  return _mm_blendv_epi8(shapes, _mm_set1_epi8('H'), bytes);
}

// Writes eight bytes, and of them first those of the lower half of `bytes` whose bit is set. Returns where these end.
char* WriteChosen(__m128i bytes, unsigned bits, char* out) {
  const __m128i places = _mm_cvtsi64_si128(static_cast<std::int64_t>(kPlacesOfBits[bits]));
  _mm_storel_epi64(reinterpret_cast<__m128i*>(out), _mm_shuffle_epi8(bytes, places));
  return out + std::popcount(bits);
}

}  // namespace

void FindShape(std::string_view text, std::string* shape) {
  shape->resize_and_overwrite(text.size() + kStepBytes, [text](char* begin, std::size_t) {
    char* out = begin;
    __m128i before = _mm_setzero_si128();
    for (std::size_t at = 0; at < text.size(); at += kStepBytes) {
      const std::size_t size = std::min(kStepBytes, text.size() - at);
      const __m128i now = ShapesOf(LoadSixteen(text, at));
      const __m128i repeats = _mm_cmpeq_epi8(now, _mm_alignr_epi8(now, before, kStepBytes - 1));
      const __m128i dropped = _mm_andnot_si128(_mm_cmpeq_epi8(now, _mm_set1_epi8('9')), repeats);
      const unsigned kept = ~static_cast<unsigned>(_mm_movemask_epi8(dropped)) & ((1u << size) - 1);
      out = WriteChosen(now, kept & 0xff, out);
      out = WriteChosen(_mm_srli_si128(now, 8), kept >> 8, out);
      before = now;
    }
    return static_cast<std::size_t>(out - begin);
  });
}

}  // namespace filter::learn
