#include "mail/text/confusables.h"

#include <cstdint>
#include <utility>

#include <idn2.h>
#include <unicode/uchar.h>
#include <unicode/unistr.h>
#include <unicode/uspoof.h>

#include "mail/address/name_key.h"
#include "mail/ascii.h"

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

// The skeleton comes before case folding: the Cyrillic "М" looks like a Latin letter, and its small form does not.
std::string LatinLetterLike(const std::string& letter) {
  std::string plain = NameKey(letter);
  if (IsAscii(plain)) return plain;
  std::string skeleton = NameKey(SkeletonOf(letter));
  return skeleton == "rn" ? "m" : skeleton;  // UTS #39 spells "m" so.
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

}  // namespace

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
    const std::string sign = NameKey(Utf8OfIcuText(icu::UnicodeString(character)));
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
