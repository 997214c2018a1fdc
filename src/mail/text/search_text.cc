#include "mail/text/search_text.h"

#include <algorithm>
#include <bit>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <utility>

#include <unicode/bytestream.h>
#include <unicode/normalizer2.h>
#include <unicode/uchar.h>
#include <unicode/utf8.h>

#include "base/check.h"
#include "mail/ascii.h"
#include "mail/byte_search.h"
#include "mail/html/html.h"
#include "mail/text/charset.h"

namespace mail {
namespace {

// Sorting the accents of one letter takes quadratic time. No language has more (UAX #15, "Stream-Safe Text Format").
constexpr int kAccentsPerLetterMax = 30;
constexpr UChar32 kTabulatedCharacters = 0x10000;
constexpr std::size_t kHeldAttributesBytesMax = 256u << 10;

const icu::Normalizer2& NfcRules() {
  UErrorCode error = U_ZERO_ERROR;
  const icu::Normalizer2* const nfc = icu::Normalizer2::getNFCInstance(error);
  CHECK(U_SUCCESS(error));
  return *nfc;
}

bool IsInvisibleCharacter(UChar32 c) {
  return u_hasBinaryProperty(c, UCHAR_DEFAULT_IGNORABLE_CODE_POINT) != 0;
}

bool ComputeIsFolded(UChar32 c) {
  return u_hasBinaryProperty(c, UCHAR_CHANGES_WHEN_CASEFOLDED) == 0 && u_foldCase(c, U_FOLD_CASE_DEFAULT) == c &&
         u_getIntPropertyValue(c, UCHAR_NFC_QUICK_CHECK) == UNORM_YES && u_getCombiningClass(c) == 0 &&
         u_isUWhiteSpace(c) == 0 && !IsInvisibleCharacter(c);
}

// Whether the character stays as it is, and does not combine with the one before it. Nearly all do.
bool IsFoldedCharacter(UChar32 c) {
  static const std::bitset<kTabulatedCharacters> table = [] {
    std::bitset<kTabulatedCharacters> folded;
    for (UChar32 one = 0; one < kTabulatedCharacters; ++one)
      folded[static_cast<std::size_t>(one)] = ComputeIsFolded(one);
    return folded;
  }();
  return c < kTabulatedCharacters ? table[static_cast<std::size_t>(c)] : ComputeIsFolded(c);
}

// All of the folding but the composition.
class CharacterFolder {
 public:
  explicit CharacterFolder(std::size_t input_bytes) : out_(input_bytes + kSlackBytes, '\0') {}

  void Add(std::string_view text) {
    while (!text.empty()) {
      text.remove_prefix(AddPlainAscii(text));
      if (!text.empty()) text.remove_prefix(IsHighByte(text.front()) ? AddWide(text) : AddAscii(text.front()));
    }
  }

  bool needs_composing() const { return needs_composing_; }
  std::string Take() && {
    out_.resize(size_);
    return std::move(out_);
  }

 private:
  static constexpr std::size_t kSlackBytes = sizeof(__m128i);  // So many are stored at a time.

  bool ends_with_space() const { return size_ > 0 && out_[size_ - 1] == ' '; }
  void Append(UChar32 c) { U8_APPEND_UNSAFE(out_.data(), size_, c); }

  // Up to the first byte that is a control character, a second space or no ASCII.
  std::size_t AddPlainAscii(std::string_view text) {
    if (IsHighByte(text.front()) || text.front() == ' ') return 0;
    std::size_t at = 0;
    for (std::size_t plain = sizeof(__m128i); plain == sizeof(__m128i) && at + plain < text.size(); at += plain) {
      const __m128i bytes = LoadSixteen(text.data() + at);
      const __m128i is_capital = IsAtLeast(bytes, 'A') & IsAtMost(bytes, 'Z');
      const __m128i lower = bytes | (is_capital & _mm_set1_epi8('a' - 'A'));
      std::memcpy(out_.data() + size_ + at, &lower, sizeof(lower));
      const __m128i is_double = IsAnyOf<' '>(bytes) & IsAnyOf<' '>(LoadSixteen(text.data() + at + 1));
      const __m128i stops = IsAtMost(bytes, '\x1f') | IsAtLeast(bytes, '\x80') | is_double;
      plain = static_cast<std::size_t>(std::countr_zero(static_cast<std::uint16_t>(_mm_movemask_epi8(stops))));
    }
    size_ += at;
    return at;
  }

  std::size_t AddAscii(char c) {
    const bool is_space = c == ' ' || (c >= '\t' && c <= '\r');
    if (!is_space || !ends_with_space()) out_[size_++] = is_space ? ' ' : LowerAscii(c);
    return 1;
  }

  // Bytes that are no UTF-8 stay as they are.
  std::size_t AddWide(std::string_view text) {
    std::size_t size = 0;
    UChar32 c = 0;
    U8_NEXT(text.data(), size, text.size(), c);
    if (c < 0 || IsFoldedCharacter(c)) {
      for (const char byte : text.substr(0, size)) out_[size_++] = byte;
    } else if (const UChar32 small = u_foldCase(c, U_FOLD_CASE_DEFAULT);
               IsFoldedCharacter(small) && static_cast<std::size_t>(U8_LENGTH(small)) == size) {
      Append(small);
    } else if (u_isUWhiteSpace(c) != 0) {
      AddAscii(' ');
    } else if (!IsInvisibleCharacter(c)) {
      AddUnusual(c, text.substr(0, size));
    }
    return size;
  }

  void AddUnusual(UChar32 c, std::string_view bytes) {
    const bool is_accent = NfcRules().hasBoundaryBefore(c) == 0;
    accents_ = is_accent ? (size_ == accents_end_ ? accents_ : 0) + 1 : 0;
    if (accents_ > kAccentsPerLetterMax) return;
    const std::string folded = FoldUtf8(bytes);
    if (folded.size() > bytes.size()) out_.resize(out_.size() + folded.size() - bytes.size());
    size_ += folded.copy(out_.data() + size_, folded.size());
    accents_end_ = size_;
    // German text would otherwise be composed for nothing.
    needs_composing_ = needs_composing_ || !IsAscii(folded);
  }

  std::string out_;  // Has room for the rest of the input, and the slack.
  std::size_t size_ = 0;
  bool needs_composing_ = false;
  int accents_ = 0;  // That stand in a row before accents_end_.
  std::size_t accents_end_ = 0;
};

// Where the last letter begins, with its accents.
std::size_t StartOfLastLetter(std::string_view text) {
  auto at = static_cast<std::int32_t>(text.size());
  for (UChar32 c = 0; at > 0;) {
    U8_PREV(reinterpret_cast<const std::uint8_t*>(text.data()), 0, at, c);
    if (c < 0x80 || NfcRules().hasBoundaryBefore(c) != 0) break;
  }
  return static_cast<std::size_t>(at);
}

std::string ComposeAccents(std::string_view text) {
  std::string composed;
  icu::StringByteSink<std::string> sink(&composed, static_cast<std::int32_t>(text.size()));
  UErrorCode error = U_ZERO_ERROR;
  NfcRules().normalizeUTF8(0, {text.data(), static_cast<std::int32_t>(text.size())}, sink, nullptr, error);
  return U_SUCCESS(error) ? composed : std::string(text);
}

// Hidden text counts: clients differ in what they hide, and show some of it in their lists. So do the descriptions of
// images (RFC 8621 §4.4.1), and the targets of links, by which administrators find phishing. They come last, where they
// divide no phrase.
class SearchableHtmlText final : public HtmlVisitor {
 public:
  void OnStart(const HtmlElement& element) override {
    const bool is_link = element.name == "a" || element.name == "area";
    for (const HtmlAttribute& attribute : element.attributes) {
      if (attribute.name == "alt" || attribute.name == "title" || (is_link && attribute.name == "href"))
        attributes_.append(" ").append(attribute.value);
    }
    if (attributes_.size() > kHeldAttributesBytesMax) text_ += std::exchange(attributes_, {}) + " ";
  }
  void OnEnd(std::string_view /*name*/) override {}
  void OnText(std::string_view text, bool /*is_visible*/) override {
    if (text != " " || !text_.ends_with(' ')) text_ += text;
  }
  std::string Take() { return std::exchange(text_, {}); }
  std::string Finish() { return Take() + attributes_; }

 private:
  std::string text_;
  std::string attributes_;
};

}  // namespace

std::string FoldForSearch(std::string_view text) {
  return SearchFolder().Finish(text);
}

std::string SearchFolder::Add(std::string_view text) {
  return Fold(text, false);
}

std::string SearchFolder::Finish(std::string_view text) {
  return Fold(text, true);
}

std::string SearchFolder::Fold(std::string_view text, bool is_last) {
  CharacterFolder folder(held_.size() + text.size());
  folder.Add(held_);
  folder.Add(text);
  const bool needs_composing = folder.needs_composing();
  std::string folded = std::move(folder).Take();
  const std::size_t end = is_last ? folded.size() : StartOfLastLetter(folded);
  held_ = std::string_view(folded).substr(end);
  folded.resize(end);
  if (needs_composing) return ComposeAccents(folded);
  return folded;
}

bool HasSearchText(const MimePart& part) {
  return (part.type == "text" || IsHtml(part)) && part.children.empty();
}

class PartSearchText::Page {
 public:
  std::string Add(std::string_view html) {
    reader_.Add(html);
    return shown_.Take();
  }
  std::string Finish(std::string_view html) {
    reader_.Add(html);
    reader_.Finish();
    return shown_.Finish();
  }

 private:
  SearchableHtmlText shown_;
  HtmlReader reader_{&shown_};
};

PartSearchText::PartSearchText(const MimePart& part)
    : decoder_(part), page_(IsHtml(part) ? std::make_unique<Page>() : nullptr) {}

PartSearchText::~PartSearchText() = default;

std::string PartSearchText::Add(std::string_view body) {
  return folder_.Add(page_ == nullptr ? decoder_.Add(body) : page_->Add(decoder_.Add(body)));
}

std::string PartSearchText::Finish() {
  return folder_.Finish(page_ == nullptr ? decoder_.Finish() : page_->Finish(decoder_.Finish()));
}

std::string FoldPartText(const MimePart& part, std::string_view text) {
  if (!IsHtml(part)) return FoldForSearch(text);
  SearchableHtmlText shown;
  ReadHtml(text, &shown);
  return FoldForSearch(shown.Finish());
}

}  // namespace mail
