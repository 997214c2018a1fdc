#include "mail/text/word_probe.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <cstring>

#include "mail/ascii.h"
#include "mail/byte_search.h"
#include "mail/html/html_entities.h"
#include "mail/text/search_text.h"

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

enum class Probed : std::uint8_t { kMayHaveIt, kLacksIt, kLacksItAndIsPlain };

// Of the bytes at which the word could begin. There are kStepBytes such at least.
[[gnu::always_inline]] inline Probed ProbeByLargeSteps(std::string_view word, std::string_view bytes) {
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
    if (!is_missing_from(at)) return Probed::kMayHaveIt;
  }
  if (!is_missing_from(last_step)) return Probed::kMayHaveIt;
  return __builtin_reduce_min(least) > 0 ? Probed::kLacksItAndIsPlain : Probed::kLacksIt;
}

#ifdef __x86_64__
[[gnu::target("avx2")]] Probed ProbeByAvx2(std::string_view word, std::string_view bytes) {
  return ProbeByLargeSteps(word, bytes);
}
#endif

Probed ProbeByWidestVectors(std::string_view word, std::string_view bytes) {
#ifdef __x86_64__
  if (__builtin_cpu_supports("avx2")) return ProbeByAvx2(word, bytes);
#endif
  return ProbeByLargeSteps(word, bytes);
}

// Plain are the bytes from 1 to 127: NUL is taken out of fields, and other characters may fold to ASCII, as ß does.
Probed ProbeFor(std::string_view word, std::string_view bytes) {
  if (word.empty()) return Probed::kMayHaveIt;
  const std::size_t last = word.size() - 1;
  Probed probed = Probed::kLacksItAndIsPlain;
  std::size_t at = 0;
  if (bytes.size() >= last + kStepBytes) {
    probed = ProbeByWidestVectors(word, bytes);
    at = bytes.size() - last;
  }
  for (; at < bytes.size() && probed != Probed::kMayHaveIt; ++at) {
    if (bytes[at] == '\0' || IsHighByte(bytes[at])) probed = Probed::kLacksIt;
    if (at + last < bytes.size() && StartsWithIgnoreCase(bytes.substr(at), word)) probed = Probed::kMayHaveIt;
  }
  return probed;
}

// The size of the character with which `text` begins, if it may fold to ASCII letters as ß does; else 0.
std::size_t SizeIfFoldsToAscii(std::string_view text) {
  if (text.size() < 2) return 0;
  switch (static_cast<unsigned char>(text[0]) << 8 | static_cast<unsigned char>(text[1])) {
    case 0xc39f:  // ß
    case 0xc4b0:  // İ
    case 0xc589:  // ŉ
    case 0xc5bf:  // ſ
      return 2;
    case 0xe1ba:  // ẚ and ẞ
    case 0xe284:  // The Kelvin sign.
    case 0xefac:  // Ligatures.
      return 3;
    default:
      return 0;
  }
}

}  // namespace

// What is shown of a text is a choice of its fragments, in their order: the runs of ASCII between angle brackets and
// other characters, and what character references stand for. This finds out whether any choice could spell the word,
// which needs no knowledge of the markup. The caller has made sure that no run has the whole word.
class WordProbe::Fragments {
 public:
  explicit Fragments(const WordProbe* probe) : probe_(probe), whole_(1u << probe->word_.size()) {}

  template <bool kIsHtml>
  bool MaySpell(std::string_view text) {
    const auto ends_run = [](__m128i bytes, __m128i /*next*/) {
      const __m128i is_other = _mm_cmplt_epi8(bytes, _mm_set1_epi8(1));  // NUL, or no ASCII.
      return kIsHtml ? is_other | IsAnyOf<'<', '>', '&'>(bytes) : is_other;
    };
    while (!text.empty() && (begun_ & whole_) == 0) {
      const std::size_t size = FindFirst(text, ends_run);
      AddRun(text.substr(0, size));
      text.remove_prefix(size);
      if (text.empty()) break;
      // In SVG its text begins and ends without an angle bracket.
      if (kIsHtml && text.starts_with("<![CDATA[")) return true;
      text.remove_prefix(IsHighByte(text.front()) ? AddWide(text) : text.front() == '&' ? AddReference(text) : 1);
    }
    return (begun_ & whole_) != 0;
  }

 private:
  std::uint32_t PlacesOf(char c) const { return probe_->places_[static_cast<unsigned char>(c)]; }

  // Its start may continue a beginning of the word, and its end may be one.
  void AddRun(std::string_view run) {
    std::uint32_t continued = begun_;
    for (std::size_t at = 0; at < run.size() && continued != 0; ++at) {
      continued = (continued & PlacesOf(run[at])) << 1;
      begun_ |= continued & whole_;
    }
    begun_ |= continued;
    std::uint32_t places = whole_ - 1;
    for (std::size_t size = 1; size <= run.size() && places != 0; ++size, places >>= 1) {
      places &= PlacesOf(run[run.size() - size]);
      begun_ |= (places & 1) << size;
    }
  }

  // Each byte is a run of its own, so the word cannot hide inside.
  void AddShown(std::string_view character) {
    if (!character.empty() && IsHighByte(character.front()) && SizeIfFoldsToAscii(character) == 0) return;
    for (const char c : FoldForSearch(character)) AddRun({&c, 1});
  }

  // These two return how many bytes they have read.
  std::size_t AddWide(std::string_view text) {
    for (std::size_t at = 0; at < text.size(); ++at) {
      if (!IsHighByte(text[at])) return at;
      if (const std::size_t size = SizeIfFoldsToAscii(text.substr(at)); size > 0) AddShown(text.substr(at, size));
    }
    return text.size();
  }
  std::size_t AddReference(std::string_view text) {
    std::size_t size = 1;
    if (text.starts_with("&#")) {
      const bool is_hexadecimal = StartsWithIgnoreCase(text, "&#x");
      std::uint32_t number = 0;
      const char* const end = std::from_chars(text.data() + (is_hexadecimal ? 3 : 2), text.data() + text.size(), number,
                                              is_hexadecimal ? 16 : 10)
                                  .ptr;
      size = static_cast<std::size_t>(end - text.data());
      if (text.substr(size).starts_with(';')) size += 1;
      AddShown(TextOfNumericReference(number));
    } else {
      const NamedReference named = FindNamedReference(text.substr(1), false);
      size += named.size;
      AddShown(named.text);
    }
    AddRun(text.substr(0, size));  // Some elements show it as it is written.
    return size;
  }

  const WordProbe* probe_;
  const std::uint32_t whole_;
  std::uint32_t begun_ = 1;  // Bit n: fragments so far may spell the first n letters.
};

WordProbe::WordProbe(std::string_view needle) : word_(LongestWordOf(FoldForSearch(needle))) {
  for (std::size_t place = 0; place < word_.size(); ++place) {
    for (const char c : {word_[place], UpperAscii(word_[place])})
      places_[static_cast<unsigned char>(c)] |= static_cast<std::uint16_t>(1u << place);
  }
}

bool WordProbe::RulesOutHeader(std::string_view header) const {
  if (!IsMissingInPlain(header)) return false;
  // Encoded words and parameters, and a lone CR, around which unfolding joins what stands there. No branch, so it goes
  // by vectors.
  std::uint8_t is_changed = header.ends_with('\r') ? 1 : 0;
  for (std::size_t at = 1; at < header.size(); ++at) {
    const auto is = [&](std::size_t place, char c) { return header[place] == c ? 1 : 0; };
    is_changed |= is(at, '*') | (is(at - 1, '=') & is(at, '?')) | (is(at - 1, '\r') & (1 - is(at, '\n')));
  }
  return is_changed == 0;
}

bool WordProbe::RulesOutBody(const MimePart& part, std::string_view body) const {
  if (part.transfer_encoding == "base64" || part.transfer_encoding == "quoted-printable") return false;
  const auto charset = std::ranges::find(part.parameters, "charset", &Parameters::value_type::first);
  if (charset != part.parameters.end() && !KeepsAscii(charset->second)) return false;
  return IsMissingInPlain(body) && (!IsHtml(part) || !Fragments(this).MaySpell<true>(body));
}

bool WordProbe::RulesOutText(std::string_view text, bool is_html) const {
  const Probed probed = ProbeFor(word_, text);
  if (probed == Probed::kMayHaveIt) return false;
  if (is_html) return !Fragments(this).MaySpell<true>(text);
  return probed == Probed::kLacksItAndIsPlain || !Fragments(this).MaySpell<false>(text);
}

bool WordProbe::IsMissingInPlain(std::string_view bytes) const {
  return ProbeFor(word_, bytes) == Probed::kLacksItAndIsPlain;
}

}  // namespace mail
