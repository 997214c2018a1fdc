#include "mail/address/name_key.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <utility>

#include <unicode/normalizer2.h>
#include <unicode/translit.h>
#include <unicode/uchar.h>
#include <unicode/unistr.h>

#include "mail/ascii.h"

namespace mail {
namespace {

// Unicode does not decompose these, but people without them on their keyboard type the letters on the right.
constexpr std::array<std::pair<UChar32, const char16_t*>, 10> kPlainSpellings = {{{U'æ', u"ae"},
                                                                                  {U'ð', u"d"},
                                                                                  {U'ø', u"o"},
                                                                                  {U'þ', u"th"},
                                                                                  {U'đ', u"d"},
                                                                                  {U'ħ', u"h"},
                                                                                  {U'ı', u"i"},
                                                                                  {U'ł', u"l"},
                                                                                  {U'œ', u"oe"},
                                                                                  {U'’', u"'"}}};

// The marks of other scripts, such as Indic vowel signs, tell names apart and stay.
bool IsAccent(UChar32 character) {
  return ublock_getCode(character) == UBLOCK_COMBINING_DIACRITICAL_MARKS;
}

void AppendPlainSpelling(UChar32 character, icu::UnicodeString* key) {
  const auto* const spelling =
      std::ranges::find_if(kPlainSpellings, [character](const auto& one) { return one.first == character; });
  if (spelling != kPlainSpellings.end()) {
    key->append(icu::UnicodeString(spelling->second));
  } else if (!IsAccent(character)) {
    key->append(u_isUWhiteSpace(character) != 0 ? static_cast<UChar32>(' ') : character);
  }
}

}  // namespace

std::string NameKey(std::string_view name) {
  if (std::ranges::all_of(name, [](unsigned char c) { return c >= ' ' && c <= '~'; })) return LowerAscii(name);
  auto text = icu::UnicodeString::fromUTF8(icu::StringPiece(name.data(), static_cast<std::int32_t>(name.size())));
  UErrorCode error = U_ZERO_ERROR;
  const icu::Normalizer2* const nfkd = icu::Normalizer2::getNFKDInstance(error);
  if (U_SUCCESS(error)) text = nfkd->normalize(text, error);
  text.foldCase();
  icu::UnicodeString plain;
  for (std::int32_t at = 0; at < text.length(); at = text.moveIndex32(at, 1))
    AppendPlainSpelling(text.char32At(at), &plain);
  std::string key;
  plain.toUTF8String(key);
  return key;
}

std::string AsciiSpelling(std::string_view name) {
  if (std::ranges::all_of(name, [](unsigned char c) { return c <= '~'; })) return std::string(name);
  auto text = icu::UnicodeString::fromUTF8(icu::StringPiece(name.data(), static_cast<std::int32_t>(name.size())));
  UErrorCode error = U_ZERO_ERROR;
  const std::unique_ptr<icu::Transliterator> transliterator(
      icu::Transliterator::createInstance("NFKC; Any-Latin; Latin-ASCII", UTRANS_FORWARD, error));
  if (U_SUCCESS(error)) transliterator->transliterate(text);
  std::string spelling;
  text.toUTF8String(spelling);
  return spelling;
}

}  // namespace mail
