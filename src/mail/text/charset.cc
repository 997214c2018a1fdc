#include "mail/text/charset.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <utility>

#include <unicode/bytestream.h>
#include <unicode/casemap.h>
#include <unicode/locid.h>
#include <unicode/normalizer2.h>
#include <unicode/ucnv.h>
#include <unicode/ucnv_cb.h>
#include <unicode/unistr.h>
#include <unicode/utf8.h>

#include "base/check.h"
#include "mail/ascii.h"
#include "mail/byte_search.h"
#include "mail/eight_bytes.h"
#include "mail/gmime.h"

namespace mail {
namespace {

constexpr std::size_t kCharsetNameBytesMax = 64;
constexpr std::size_t kBlockBytes = 4u << 10;
constexpr std::size_t kFoldStepBytes = 8;  // ICU is left at so many bytes of ASCII.

struct CloseConverter {
  void operator()(UConverter* converter) const { ucnv_close(converter); }
};
using Converter = std::unique_ptr<UConverter, CloseConverter>;

bool IsUtf8Name(std::string_view charset);
// Null when ICU does not know the charset, or it says nothing: nearly everything is sent as us-ascii.
Converter OpenConverter(std::string_view charset);
std::string DecodeUnlabelled(std::string_view bytes);

}  // namespace

ByteOrderMark ByteOrderMarkOf(std::string_view bytes) {
  UErrorCode error = U_ZERO_ERROR;
  std::int32_t size = 0;
  const std::string_view start = bytes.substr(0, 4);
  const char* const charset =
      ucnv_detectUnicodeSignature(start.data(), static_cast<std::int32_t>(start.size()), &size, &error);
  // ICU also knows marks of UTF-7, SCSU and others, which no browser or mail client follows.
  constexpr std::string_view kFollowed[] = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"};
  if (charset == nullptr || std::ranges::count(kFollowed, charset) == 0) return {};
  return {.charset = charset, .size_bytes = static_cast<std::size_t>(size)};
}

bool IsValidUtf8(std::string_view text) {
  const auto is_high = [](__m128i bytes, __m128i) { return bytes; };
  for (std::size_t at = 0; (at += FindFirst(text.substr(at), is_high)) < text.size();) {
    while (at < text.size() && IsHighByte(text[at])) {
      UChar32 code_point = 0;
      U8_NEXT(text.data(), at, text.size(), code_point);
      if (code_point < 0) return false;
    }
  }
  return true;
}

bool IsKnownCharset(std::string_view charset) {
  return OpenConverter(charset) != nullptr;
}

std::string ToUtf8(std::string_view bytes, std::string_view charset) {
  // Most header fields end here. The libraries would return the same bytes, but take many times as long.
  const bool is_unlabelled = !IsUtf8Name(charset) && !IsKnownCharset(charset);
  if ((is_unlabelled || IsUtf8Name(charset)) && IsValidUtf8(bytes)) return std::string(bytes);
  if (is_unlabelled) return DecodeUnlabelled(bytes);
  Utf8Converter converter(charset);
  std::string text = converter.Add(bytes);
  text += converter.Finish();
  return text;
}

void PreloadCharsets() {
  SetUpGMime();
}

std::optional<std::string> FromUtf8(std::string_view text, std::string_view charset) {
  const Converter converter = OpenConverter(charset);
  if (converter == nullptr) return std::nullopt;
  UErrorCode error = U_ZERO_ERROR;
  ucnv_setFromUCallBack(converter.get(), UCNV_FROM_U_CALLBACK_STOP, nullptr, nullptr, nullptr, &error);
  std::string bytes(4 * text.size() + 16, '\0');
  const std::int32_t size =
      ucnv_fromAlgorithmic(converter.get(), UCNV_UTF8, bytes.data(), static_cast<std::int32_t>(bytes.size()),
                           text.data(), static_cast<std::int32_t>(text.size()), &error);
  if (U_FAILURE(error)) return std::nullopt;
  bytes.resize(static_cast<std::size_t>(size));
  return bytes;
}

// The state that ucnv_convertEx keeps between two pieces.
struct Utf8Converter::Icu {
  Icu(Converter opened, bool* has_found_malformed) : from(std::move(opened)) {
    UErrorCode error = U_ZERO_ERROR;
    to.reset(ucnv_open("UTF-8", &error));
    ucnv_setToUCallBack(from.get(), Replace, has_found_malformed, nullptr, nullptr, &error);
    CHECK(U_SUCCESS(error));
  }

  // Writes U+FFFD for malformed bytes, and sets the flag that `context` points to.
  // NOLINTNEXTLINE(readability-function-size): ICU prescribes the parameters.
  static void Replace(const void* context, UConverterToUnicodeArgs* arguments, const char*, std::int32_t,
                      UConverterCallbackReason reason, UErrorCode* error) {
    if (reason > UCNV_IRREGULAR) return;
    *static_cast<bool*>(const_cast<void*>(context)) = true;
    *error = U_ZERO_ERROR;
    ucnv_cbToUWriteUChars(arguments, u"\ufffd", 1, 0, error);
  }

  std::string Convert(std::string_view bytes, bool at_end) {
    // ICU copies valid UTF-8 several times slower than this.
    UErrorCode error = U_ZERO_ERROR;
    if (ucnv_getType(from.get()) == UCNV_UTF8 && ucnv_toUCountPending(from.get(), &error) == 0 && IsValidUtf8(bytes))
      return std::string(bytes);
    std::string text;
    std::array<char, 16u << 10> out;
    const char* source = bytes.empty() ? "" : bytes.data();  // ICU refuses a null pointer.
    const char* const end = source + bytes.size();
    do {
      error = U_ZERO_ERROR;
      char* target = out.data();
      ucnv_convertEx(to.get(), from.get(), &target, out.data() + out.size(), &source, end, pivot.data(), &pivot_source,
                     &pivot_target, pivot.data() + pivot.size(), false, at_end, &error);
      text.append(out.data(), target);
    } while (error == U_BUFFER_OVERFLOW_ERROR);
    return text;
  }

  Converter from;
  Converter to;
  std::array<UChar, 1024> pivot;
  UChar* pivot_source = pivot.data();
  UChar* pivot_target = pivot.data();
};

Utf8Converter::Utf8Converter(std::string_view charset) {
  if (Converter converter = OpenConverter(charset))
    icu_ = std::make_unique<Icu>(std::move(converter), &has_found_malformed_);
}

Utf8Converter::~Utf8Converter() = default;

// GMime takes only whole texts, so it gets blocks. Each begins at an 8-bit byte, wherever the pieces are cut.
std::string Utf8Converter::Add(std::string_view bytes) {
  if (icu_ != nullptr) return icu_->Convert(bytes, false);
  std::string text;
  while (!bytes.empty()) {
    const std::size_t ascii = block_.empty() ? FindHighByte(bytes) : 0;
    const std::string_view taken = bytes.substr(ascii, kBlockBytes - block_.size());
    text += bytes.substr(0, ascii);
    block_ += taken;
    bytes.remove_prefix(ascii + taken.size());
    if (block_.size() == kBlockBytes) text += ConvertWholeCharacters();
  }
  return text;
}

std::string Utf8Converter::Finish() {
  if (icu_ != nullptr) return icu_->Convert({}, true);
  // A preview cuts its text anywhere. With a broken last character, GMime would take UTF-8 for windows-1252.
  std::string text = ConvertWholeCharacters();
  text += ConvertBlock(block_.size());
  return text;
}

// NOLINTNEXTLINE(readability-function-size): the nesting is that of ICU's macro.
std::string Utf8Converter::ConvertWholeCharacters() {
  // With an unsigned length, the macro would read before the start of a short block.
  auto whole = static_cast<std::int32_t>(block_.size());
  U8_TRUNCATE_IF_INCOMPLETE(block_.data(), 0, whole);
  return ConvertBlock(static_cast<std::size_t>(whole));
}

std::string Utf8Converter::ConvertBlock(std::size_t size_bytes) {
  const std::string_view bytes = std::string_view(block_).substr(0, size_bytes);
  std::string text = ToUtf8(bytes, "");
  has_found_malformed_ = has_found_malformed_ || text != bytes;
  block_.erase(0, size_bytes);
  return text;
}

std::string LowerUtf8(std::string_view text) {
  icu::UnicodeString unicode =
      icu::UnicodeString::fromUTF8(icu::StringPiece(text.data(), static_cast<int>(text.size())));
  unicode.toLower(icu::Locale::getRoot());
  UErrorCode error = U_ZERO_ERROR;
  const icu::Normalizer2* nfc = icu::Normalizer2::getNFCInstance(error);
  if (U_SUCCESS(error)) {
    icu::UnicodeString normal = nfc->normalize(unicode, error);
    if (U_SUCCESS(error)) unicode = std::move(normal);
  }
  std::string lower;
  unicode.toUTF8String(lower);
  return lower;
}

// No character's folding depends on its neighbours, and most text is mostly ASCII, for which ICU takes ten times as
// long.
std::string FoldUtf8(std::string_view text) {
  std::string lower = LowerAscii(text);
  if (FindHighByte(text) == text.size()) return lower;
  std::string folded;
  folded.reserve(text.size());
  icu::StringByteSink<std::string> sink(&folded);
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t begin = FindHighByte(text, at);
    folded.append(lower, at, begin - at);
    for (at = begin; at < text.size() && (at == begin || !IsAscii(text.substr(at, kFoldStepBytes)));) {
      at = std::min(at + kFoldStepBytes, text.size());
    }
    UErrorCode error = U_ZERO_ERROR;
    icu::CaseMap::utf8Fold(0, icu::StringPiece(text.data() + begin, static_cast<std::int32_t>(at - begin)), sink,
                           nullptr, error);
    if (U_FAILURE(error)) return lower;
  }
  return folded;
}

namespace {

bool IsUtf8Name(std::string_view charset) {
  return EqualsIgnoreCase(charset, "utf-8") || EqualsIgnoreCase(charset, "utf8");
}

Converter OpenConverter(std::string_view charset) {
  if (charset.empty() || EqualsIgnoreCase(charset, "us-ascii")) return nullptr;
  if (charset.size() > kCharsetNameBytesMax || charset.contains('\0')) return nullptr;
  // ICU takes options after a comma in the name; a mail must not reach them.
  if (charset.find_first_of(",=+") != std::string_view::npos) return nullptr;
  UErrorCode error = U_ZERO_ERROR;
  Converter converter(ucnv_open(std::string(charset).c_str(), &error));
  return U_SUCCESS(error) ? std::move(converter) : nullptr;
}

std::string DecodeUnlabelled(std::string_view bytes) {
  // GMime returns a C string, in which a NUL would hide the rest of the text. So each NUL passes through it as a space.
  std::string spaced(bytes);
  std::ranges::replace(spaced, '\0', ' ');
  SetUpGMime();
  const std::unique_ptr<char, decltype(&g_free)> decoded(
      g_mime_utils_decode_8bit(nullptr, spaced.data(), spaced.size()), g_free);
  // GMime's iconv lets code points above U+10FFFF pass.
  std::string text = ToUtf8(decoded.get(), "utf-8");
  for (std::size_t from = spaced.find(' '), to = text.find(' '); from < spaced.size() && to < text.size();
       from = spaced.find(' ', from + 1), to = text.find(' ', to + 1)) {
    text[to] = bytes[from];
  }
  return text;
}

}  // namespace
}  // namespace mail
