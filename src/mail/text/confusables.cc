#include "mail/text/confusables.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <cstdint>
#include <utility>

#include <idn2.h>
#include <unicode/uchar.h>
#include <unicode/unistr.h>
#include <unicode/uscript.h>
#include <unicode/uspoof.h>

#include "base/utf8.h"
#include "mail/address/name_key.h"
#include "mail/ascii.h"
#include "mail/byte_search.h"

namespace mail {
namespace {

std::string Utf8OfIcuText(const icu::UnicodeString& text) {
  std::string bytes;
  text.toUTF8String(bytes);
  return bytes;
}

std::string SkeletonOf(const std::string& text) {
  // ICU allows a checker that nobody changes to be shared by threads.
  static const icu::LocalUSpoofCheckerPointer checker = [] {
    UErrorCode error = U_ZERO_ERROR;
    return icu::LocalUSpoofCheckerPointer(uspoof_open(&error));
  }();
  UErrorCode error = U_ZERO_ERROR;
  icu::UnicodeString skeleton;
  uspoof_getSkeletonUnicodeString(checker.getAlias(), 0, icu::UnicodeString::fromUTF8(text), skeleton, &error);
  return U_SUCCESS(error) ? Utf8OfIcuText(skeleton) : text;
}

// Small capitals and letters in black circles have neither a decomposition nor a skeleton, but are named as "LATIN
// LETTER SMALL CAPITAL A" is. Returns an empty string for other names.
std::string LatinLetterInNameOf(const std::string& letter) {
  std::array<char, 128> buffer{};
  UErrorCode error = U_ZERO_ERROR;
  u_charName(static_cast<UChar32>(base::DecodeUtf8(letter).code), U_UNICODE_CHAR_NAME, buffer.data(),
             static_cast<std::int32_t>(buffer.size() - 1), &error);
  const std::string_view name(buffer.data());
  const std::string_view last_word = name.substr(name.rfind(' ') + 1);
  const bool is_styled =
      name.starts_with("LATIN LETTER SMALL CAPITAL ") || (name.starts_with("NEGATIVE ") && name.contains(" LATIN "));
  return is_styled && last_word.size() == 1 ? LowerAscii(last_word) : std::string();
}

// The skeleton comes before case folding: the Cyrillic "М" looks like a Latin letter, and its small form does not.
std::string LatinLetterLike(const std::string& letter) {
  std::string plain = NameKey(letter);
  if (IsAscii(plain)) return plain;
  std::string skeleton = NameKey(SkeletonOf(letter));
  if (IsAscii(skeleton)) return skeleton == "rn" ? "m" : skeleton;  // UTS #39 spells "m" so.
  std::string named = LatinLetterInNameOf(letter);
  return named.empty() ? skeleton : named;
}

std::string PlainWord(const icu::UnicodeString& word) {
  std::string latin;
  for (std::int32_t at = 0; at < word.length(); at = word.moveIndex32(at, 1))
    latin += LatinLetterLike(Utf8OfIcuText(icu::UnicodeString(word.char32At(at))));
  return IsAscii(latin) ? latin : SkeletonOf(NameKey(Utf8OfIcuText(word)));
}

bool IsPartOfWord(UChar32 character) {
  return (U_GET_GC_MASK(character) & (U_GC_L_MASK | U_GC_M_MASK | U_GC_N_MASK)) != 0;
}

// What a character is to a reader of Latin letters.
struct Reading {
  enum Kind : std::uint8_t {
    kUnknown = 0,
    // The first two kinds end a word.
    kOther = 1,
    kSign = 2,  // A variant of a sign of ASCII.
    // The other kinds are flags, which a word collects.
    kAscii = 4,
    kInvisible = 8,  // Also a line through or under a letter.
    kAccented = 16,  // Also an accent by itself.
    kStyled = 32,
    kLookalike = 64,
    kForeign = 128,  // A letter that passes for no Latin one, in a script in which others do.
  };

  static Reading As(Kind kind, std::string_view ascii, bool is_capital) {
    Reading reading{.kind = kind};
    (is_capital ? UpperAscii(ascii) : std::string(ascii)).copy(reading.ascii.data(), reading.ascii.size());
    return reading;
  }
  bool ends_word() const { return kind < kAscii; }
  void AppendTo(std::string* out) const { out->append(ascii.begin(), std::ranges::find(ascii, '\0')); }

  Kind kind = kOther;
  std::array<char, 3> ascii{};
};

bool HasLookalikes(UScriptCode script) {
  constexpr std::array kScripts = {USCRIPT_LATIN,    USCRIPT_COMMON,   USCRIPT_GREEK,  USCRIPT_CYRILLIC,
                                   USCRIPT_ARMENIAN, USCRIPT_CHEROKEE, USCRIPT_COPTIC, USCRIPT_LISU};
  return std::ranges::count(kScripts, script) > 0;
}

Reading AskIcuAbout(UChar32 c) {
  constexpr UChar32 kLatinOfLanguagesEnd = 0x250;
  const bool is_line = (c >= 0x332 && c <= 0x338);
  if (is_line || u_hasBinaryProperty(c, UCHAR_DEFAULT_IGNORABLE_CODE_POINT) != 0) return {.kind = Reading::kInvisible};
  const UBlockCode block = ublock_getCode(c);
  if (block == UBLOCK_COMBINING_DIACRITICAL_MARKS) return {.kind = Reading::kAccented};
  UErrorCode error = U_ZERO_ERROR;
  const UScriptCode script = uscript_getScript(c, &error);
  if (!HasLookalikes(script)) return {};
  const std::string character = Utf8OfIcuText(icu::UnicodeString(c));
  const std::string plain = NameKey(character);
  if (plain.size() == 1 && !IsAsciiAlpha(plain.front())) return Reading::As(Reading::kSign, plain, false);
  if (u_isUAlphabetic(c) == 0) return {};
  const bool is_capital = u_isUUppercase(c) != 0;
  std::string latin = LatinLetterLike(character);
  const bool is_latin = script == USCRIPT_LATIN || script == USCRIPT_COMMON;
  if (latin.empty() || latin.size() > (is_latin ? 3 : 1) || !std::ranges::all_of(latin, IsAsciiAlpha))
    return {.kind = script == USCRIPT_COMMON ? Reading::kOther : Reading::kForeign};
  if (latin == "l" && is_capital && !IsAscii(plain)) latin = "i";  // UTS #39 spells "I" so.
  const bool is_of_language = c < kLatinOfLanguagesEnd || block == UBLOCK_LATIN_EXTENDED_ADDITIONAL;
  const Reading::Kind of_latin = is_of_language ? Reading::kAccented : Reading::kStyled;
  return Reading::As(is_latin ? of_latin : Reading::kLookalike, latin, is_capital);
}

// Returns the reading of the character at `*at`, and passes it. ICU takes microseconds for a character, so its answers
// are remembered. Threads that ask at once store the same value.
Reading TakeReading(std::string_view text, std::size_t* at) {
  static std::array<std::atomic<std::uint32_t>, 0x20000> known;
  if (const char byte = text[*at]; !IsHighByte(byte)) {
    *at += 1;
    return {.kind = IsAsciiAlpha(byte) ? Reading::kAscii : Reading::kOther, .ascii = {byte}};
  }
  const base::Utf8Character character = base::DecodeUtf8(text.substr(*at));
  *at += character.size_bytes;
  const auto c = static_cast<UChar32>(character.code);
  if (character.code >= known.size())
    return {.kind = u_hasBinaryProperty(c, UCHAR_DEFAULT_IGNORABLE_CODE_POINT) != 0 ? Reading::kInvisible
                                                                                    : Reading::kOther};
  auto reading = std::bit_cast<Reading>(known[character.code].load(std::memory_order_relaxed));
  if (reading.kind == Reading::kUnknown) {
    reading = AskIcuAbout(c);
    known[character.code].store(std::bit_cast<std::uint32_t>(reading), std::memory_order_relaxed);
  }
  return reading;
}

// Takes a word, or else one character that ends words, from the front. Returns the kinds of its characters.
unsigned TakeKindsOfWord(std::string_view text, std::size_t* at) {
  const Reading first = TakeReading(text, at);
  unsigned kinds = first.kind;
  for (std::size_t next = *at; !first.ends_word() && next < text.size(); *at = next) {
    const Reading reading = TakeReading(text, &next);
    if (reading.ends_word()) break;
    kinds |= reading.kind;
  }
  return kinds;
}

// ASCII, kana, most ideographs and Hangul syllables are passed over, sixteen bytes at a time.
__m128i MayBeginFoldedCharacter(__m128i bytes, __m128i next) {
  const auto is_within = [](__m128i these, char least, char most) {
    return IsAtLeast(these, least) & IsAtMost(these, most);
  };
  const __m128i is_kana = IsAnyOf<'\xe3'>(bytes) & is_within(next, '\x81', '\x83');
  return IsAtLeast(bytes, '\xc2') & ~(is_kana | is_within(bytes, '\xe4', '\xe9') | is_within(bytes, '\xeb', '\xed'));
}

// `kinds_to_replace` is given the kinds in a word that is not all ASCII.
std::string ReplaceInWords(std::string_view text, auto kinds_to_replace) {
  std::string out;
  out.reserve(text.size());
  std::size_t copied = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t searched = at;
    at += FindFirst(text.substr(at), MayBeginFoldedCharacter);
    if (at == text.size()) break;
    while (at > searched && IsAsciiAlpha(text[at - 1])) --at;
    const std::size_t begin = at;
    const unsigned kinds = TakeKindsOfWord(text, &at);
    const unsigned replaced = kinds & kinds_to_replace(kinds);
    for (std::size_t next = begin; replaced != 0 && next < at;) {
      const std::size_t character = next;
      const Reading reading = TakeReading(text, &next);
      if ((reading.kind & replaced) == 0) continue;
      out += text.substr(copied, character - copied);
      reading.AppendTo(&out);
      copied = next;
    }
  }
  return out += text.substr(copied);
}

}  // namespace

std::string FoldLetters(std::string_view text) {
  return ReplaceInWords(text, [](unsigned kinds) -> unsigned {
    constexpr unsigned kAlways = Reading::kSign | Reading::kInvisible | Reading::kStyled;
    return (kinds & Reading::kForeign) != 0 ? kAlways : kAlways | Reading::kAccented | Reading::kLookalike;
  });
}

std::string WithoutDisguise(std::string_view text) {
  return ReplaceInWords(text, [](unsigned kinds) -> unsigned {
    const bool is_latin = (kinds & (Reading::kAscii | Reading::kStyled)) != 0 && (kinds & Reading::kForeign) == 0;
    return is_latin ? Reading::kStyled | Reading::kInvisible | Reading::kLookalike : 0;
  });
}

std::string PlainLetters(std::string_view text) {
  if (IsAscii(text)) return LowerAscii(text);
  const auto all = icu::UnicodeString::fromUTF8(icu::StringPiece(text.data(), static_cast<std::int32_t>(text.size())));
  std::string plain;
  icu::UnicodeString word;
  for (std::int32_t at = 0; at < all.length(); at = all.moveIndex32(at, 1)) {
    const UChar32 character = all.char32At(at);
    if (u_hasBinaryProperty(character, UCHAR_DEFAULT_IGNORABLE_CODE_POINT) != 0) continue;
    if (IsPartOfWord(character)) {
      word.append(character);
      continue;
    }
    plain += PlainWord(std::exchange(word, {}));
    const std::string sign = NameKey(FoldLetters(Utf8OfIcuText(icu::UnicodeString(character))));
    plain += IsAscii(sign) ? sign : " ";
  }
  return plain + PlainWord(word);
}

std::string LabelInUnicode(std::string_view label) {
  std::string text(label);
  char* decoded = nullptr;
  if (label.starts_with("xn--") && idn2_to_unicode_8z8z(text.c_str(), &decoded, 0) == IDN2_OK) text = decoded;
  idn2_free(decoded);
  return text;
}

}  // namespace mail
