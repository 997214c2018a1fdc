#include "mail/word_probe.h"

#include <algorithm>
#include <bit>
#include <cstddef>

#include <smmintrin.h>

#include "mail/ascii.h"
#include "mail/charset.h"

namespace mail {
namespace {

// So much is compared at each place whose first, middle and last byte fit.
constexpr std::size_t kProbedBytesMax = 16;
constexpr char kLowerCaseBit = 0x20;
constexpr std::size_t kStepBytes = 2 * sizeof(__m128i);

// Letters and digits stay side by side when a field is unfolded, and its colon gets a space.
std::string LongestWordOf(std::string_view folded) {
  std::string_view longest;
  for (std::size_t at = 0; at < folded.size(); ++at) {
    const std::size_t begin = at;
    while (at < folded.size() && IsAsciiAlnum(folded[at])) ++at;
    if (at - begin > longest.size()) longest = folded.substr(begin, at - begin);
  }
  return std::string(longest.substr(0, kProbedBytesMax));
}

// In others, as UTF-7, UTF-16 and ISO-2022-JP, bytes below 128 mean something else.
bool KeepsAscii(std::string_view charset) {
  return charset.empty() || EqualsIgnoreCase(charset, "us-ascii") || EqualsIgnoreCase(charset, "utf-8") ||
         StartsWithIgnoreCase(charset, "iso-8859-") || StartsWithIgnoreCase(charset, "windows-125");
}

__m128i SixteenAt(const char* bytes) {
  return _mm_loadu_si128(reinterpret_cast<const __m128i*>(bytes));
}

}  // namespace

WordProbe::WordProbe(std::string_view needle) : word_(LongestWordOf(FoldUtf8(needle))) {}

bool WordProbe::RulesOutHeader(std::string_view header) const {
  if (!IsMissingInPlain(header) || header.contains("=?")) return false;
  // Unfolding joins what stands around a lone CR.
  for (std::size_t at = header.find('\r'); at != std::string_view::npos; at = header.find('\r', at + 1)) {
    if (!header.substr(at).starts_with("\r\n")) return false;
  }
  return true;
}

bool WordProbe::RulesOutBody(const MimePart& part, std::string_view body) const {
  if (part.transfer_encoding == "base64" || part.transfer_encoding == "quoted-printable") return false;
  const auto charset = std::ranges::find(part.parameters, "charset", &Parameters::value_type::first);
  return (charset == part.parameters.end() || KeepsAscii(charset->second)) && IsMissingInPlain(body);
}

// Plain are the bytes from 1 to 127: NUL is taken out of fields, and other characters may fold to ASCII, as ß does.
bool WordProbe::IsMissingInPlain(std::string_view bytes) const {
  if (word_.empty()) return false;
  const std::size_t last = word_.size() - 1;
  std::size_t at = 0;
  if (bytes.size() >= last + kStepBytes) {
    const __m128i case_bit = _mm_set1_epi8(kLowerCaseBit);
    const auto fits = [case_bit](const char* place, __m128i byte) {
      return _mm_cmpeq_epi8(SixteenAt(place) | case_bit, byte);
    };
    const __m128i first_byte = _mm_set1_epi8(word_.front());
    const __m128i middle_byte = _mm_set1_epi8(word_[last / 2]);
    const __m128i last_byte = _mm_set1_epi8(word_.back());
    __m128i least = _mm_set1_epi8(1);
    // A bit for each of sixteen places at which the word may begin.
    const auto look_at = [&](const char* place) {
      least = _mm_min_epi8(least, SixteenAt(place));
      const __m128i all = fits(place, first_byte) & fits(place + last / 2, middle_byte) & fits(place + last, last_byte);
      return static_cast<unsigned>(_mm_movemask_epi8(all));
    };
    for (const std::size_t end = bytes.size() - last; at < end; at += kStepBytes) {
      at = std::min(at, end - kStepBytes);  // The last step looks at some bytes again.
      const char* const place = bytes.data() + at;
      for (unsigned begins = look_at(place) | look_at(place + 16) << 16; begins != 0; begins &= begins - 1) {
        if (StartsWithIgnoreCase(bytes.substr(at + static_cast<std::size_t>(std::countr_zero(begins))), word_)) {
          return false;
        }
      }
    }
    if (_mm_movemask_epi8(_mm_cmplt_epi8(least, _mm_set1_epi8(1))) != 0) return false;
  }
  for (; at < bytes.size(); ++at) {
    if (bytes[at] == '\0' || IsHighByte(bytes[at])) return false;
    if (at + last < bytes.size() && StartsWithIgnoreCase(bytes.substr(at), word_)) return false;
  }
  return true;
}

}  // namespace mail
