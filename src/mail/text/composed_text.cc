#include "mail/text/composed_text.h"

#include <cstdint>
#include <string_view>

#include <unicode/bytestream.h>
#include <unicode/normalizer2.h>

#include "mail/byte_search.h"

namespace mail {
namespace {

// ICU sorts a run of combining marks in quadratic time, so it gets the text in pieces.
constexpr std::size_t kComposedAtOnceBytes = 1024;

// A piece ends before an ASCII character if it can, since none combines with what precedes it.
std::size_t SizeOfNextPiece(std::string_view text) {
  if (text.size() <= kComposedAtOnceBytes) return text.size();
  std::size_t character = kComposedAtOnceBytes;
  for (std::size_t at = kComposedAtOnceBytes / 2; at <= kComposedAtOnceBytes; ++at) {
    const auto byte = static_cast<unsigned char>(text[at]);
    if (byte < 0x80) return at;
    if (byte >= 0xc0) character = at;
  }
  return character;
}

// Nothing below U+0300 is changed or combines with what precedes it.
bool MayCompose(std::string_view text) {
  return FindFirst(text, [](__m128i bytes, __m128i) { return IsAtLeast(bytes, '\xcc'); }) < text.size();
}

}  // namespace

std::string Composed(std::string text) {
  if (!MayCompose(text)) return text;
  UErrorCode error = U_ZERO_ERROR;
  const icu::Normalizer2* const nfc = icu::Normalizer2::getNFCInstance(error);
  std::string composed;
  composed.reserve(text.size());
  icu::StringByteSink<std::string> sink(&composed);
  for (std::string_view rest = text; !rest.empty() && U_SUCCESS(error);) {
    const std::string_view piece = rest.substr(0, SizeOfNextPiece(rest));
    if (MayCompose(piece)) {
      nfc->normalizeUTF8(0, {piece.data(), static_cast<std::int32_t>(piece.size())}, sink, nullptr, error);
    } else {
      composed += piece;
    }
    rest.remove_prefix(piece.size());
  }
  return U_SUCCESS(error) ? composed : text;
}

}  // namespace mail
