#include "mail/word_probe.h"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>

#include "mail/ascii.h"
#include "mail/charset.h"

namespace mail {
namespace {

// So much is compared at each place whose first, middle and last byte fit.
constexpr std::size_t kProbedBytesMax = 16;
constexpr char kLowerCaseBit = 0x20;
constexpr std::size_t kStepBytes = 32;

using Step = signed char __attribute__((ext_vector_type(kStepBytes)));
using StepBits = bool __attribute__((ext_vector_type(kStepBytes)));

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

// Whether the word begins nowhere, and the bytes at which it could begin are plain. There are kStepBytes such at least.
[[gnu::always_inline]] inline bool IsMissingByLargeSteps(std::string_view word, std::string_view bytes) {
  const std::size_t last = word.size() - 1;
  const Step first_byte = word.front();
  const Step middle_byte = word[last / 2];
  const Step last_byte = word.back();
  Step least = 1;
  const auto is_missing_from = [&](std::size_t at) __attribute__((always_inline)) {
    Step firsts;
    Step middles;
    Step lasts;
    std::memcpy(&firsts, bytes.data() + at, kStepBytes);
    std::memcpy(&middles, bytes.data() + at + last / 2, kStepBytes);
    std::memcpy(&lasts, bytes.data() + at + last, kStepBytes);
    least = __builtin_elementwise_min(least, firsts);
    const auto fit = ((firsts | kLowerCaseBit) == first_byte) & ((middles | kLowerCaseBit) == middle_byte) &
                     ((lasts | kLowerCaseBit) == last_byte);
    auto places = std::bit_cast<std::uint32_t>(__builtin_convertvector(fit, StepBits));
    for (; places != 0; places &= places - 1) [[unlikely]] {
      if (StartsWithIgnoreCase(bytes.substr(at + static_cast<std::size_t>(std::countr_zero(places))), word))
        return false;
    }
    return true;
  };
  const std::size_t last_step = bytes.size() - last - kStepBytes;  // It looks at some bytes again.
  for (std::size_t at = 0; at < last_step; at += kStepBytes) {
    if (!is_missing_from(at)) return false;
  }
  return is_missing_from(last_step) && __builtin_reduce_min(least) > 0;
}

#ifdef __x86_64__
[[gnu::target("avx2")]] bool IsMissingByAvx2(std::string_view word, std::string_view bytes) {
  return IsMissingByLargeSteps(word, bytes);
}
#endif

bool IsMissingByWidestVectors(std::string_view word, std::string_view bytes) {
#ifdef __x86_64__
  if (__builtin_cpu_supports("avx2")) return IsMissingByAvx2(word, bytes);
#endif
  return IsMissingByLargeSteps(word, bytes);
}

}  // namespace

WordProbe::WordProbe(std::string_view needle) : word_(LongestWordOf(FoldUtf8(needle))) {}

bool WordProbe::RulesOutHeader(std::string_view header) const {
  if (!IsMissingInPlain(header)) return false;
  // Encoded words, and a lone CR, around which unfolding joins what stands there. No branch, so it goes by vectors.
  std::uint8_t is_changed = header.ends_with('\r') ? 1 : 0;
  for (std::size_t at = 1; at < header.size(); ++at) {
    const auto is = [&](std::size_t place, char c) { return header[place] == c ? 1 : 0; };
    is_changed |= (is(at - 1, '=') & is(at, '?')) | (is(at - 1, '\r') & (1 - is(at, '\n')));
  }
  return is_changed == 0;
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
    if (!IsMissingByWidestVectors(word_, bytes)) return false;
    at = bytes.size() - last;
  }
  for (; at < bytes.size(); ++at) {
    if (bytes[at] == '\0' || IsHighByte(bytes[at])) return false;
    if (at + last < bytes.size() && StartsWithIgnoreCase(bytes.substr(at), word_)) return false;
  }
  return true;
}

}  // namespace mail
