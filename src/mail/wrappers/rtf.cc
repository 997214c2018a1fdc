#include "mail/wrappers/rtf.h"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <map>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/utf8.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"

namespace mail {
namespace {

// MS-OXRTFCP §2.1.2.1.
constexpr std::string_view kRtfDictionary =
    R"({\rtf1\ansi\mac\deff0\deftab720{\fonttbl;}{\f0\fnil \froman \fswiss \fmodern \fscript \fdecor MS Sans Serif)"
    R"(SymbolArialTimes New RomanCourier{\colortbl\red0\green0\blue0)"
    "\r\n"
    R"(\par \pard\plain\f0\fs20\b\i\u\tab\tx)";
static_assert(kRtfDictionary.size() == 207);
constexpr std::size_t kRtfWindowBytes = 4096;
constexpr std::size_t kRtfGroupsMax = 256;
constexpr std::size_t kRtfFontsMax = 1024;

// False: it marks the end, or points before the start.
bool CopyReference(std::uint16_t reference, std::string* out) {
  const std::size_t distance = (out->size() + kRtfWindowBytes - (reference >> 4u)) % kRtfWindowBytes;
  if (distance == 0 || distance > out->size()) return false;
  for (std::size_t left = (reference & 15u) + 2; left > 0; --left) out->push_back((*out)[out->size() - distance]);
  return true;
}

// 0: that of the document.
std::uint32_t CodePageOfFontCharset(std::int32_t charset) {
  static constexpr auto kCodePages = std::to_array<std::pair<std::int32_t, std::uint32_t>>({
      {0, 1252},
      {128, 932},
      {129, 949},
      {134, 936},
      {136, 950},
      {161, 1253},
      {162, 1254},
      {163, 1258},
      {177, 1255},
      {178, 1256},
      {186, 1257},
      {204, 1251},
      {222, 874},
      {238, 1250},
  });
  const auto* const found = std::ranges::find(kCodePages, charset, &std::pair<std::int32_t, std::uint32_t>::first);
  return found == kCodePages.end() ? 0 : found->second;
}

// 0: the word stands for none.
char32_t CharacterOfWord(std::string_view word) {
  static constexpr auto kCharacters = std::to_array<std::pair<std::string_view, char32_t>>({
      {"par", '\n'},
      {"line", '\n'},
      {"row", '\n'},
      {"tab", '\t'},
      {"cell", '\t'},
      {"endash", 0x2013},
      {"emdash", 0x2014},
      {"lquote", 0x2018},
      {"rquote", 0x2019},
      {"ldblquote", 0x201c},
      {"rdblquote", 0x201d},
      {"bullet", 0x2022},
  });
  const auto* const found = std::ranges::find(kCharacters, word, &std::pair<std::string_view, char32_t>::first);
  return found == kCharacters.end() ? 0 : found->second;
}

class RtfReader {
 public:
  explicit RtfReader(std::string_view rtf) : rest_(rtf) {}

  RtfText Read() && {
    while (!rest_.empty()) {
      const char c = Take(1).front();
      if (c == '\\') {
        ReadControl();
      } else if (c == '{' || c == '}') {
        c == '{' ? OpenGroup() : CloseGroup();
      } else if (c != '\r' && c != '\n' && c != '\0') {
        AddByte(c);
      }
    }
    Flush();
    return std::move(out_);
  }

 private:
  enum class Destination : std::uint8_t { kText, kHtmlTag, kField, kFonts, kNone };
  struct Group {
    Destination destination = Destination::kText;
    bool is_only_for_rtf = false;    // \htmlrtf.
    std::uint32_t code_page = 0;     // Of its font; 0: that of the document.
    std::int32_t fallback_size = 1;  // So many characters follow a \u, for readers without Unicode.
  };

  std::string_view Take(std::size_t size) {
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(taken.size());
    return taken;
  }

  void OpenGroup() {
    if (outer_.size() < kRtfGroupsMax) return outer_.push_back(group_);
    ++groups_too_deep_;
  }

  void CloseGroup() {
    fallback_left_ = 0;
    if (groups_too_deep_ > 0) {
      --groups_too_deep_;
    } else if (!outer_.empty()) {
      group_ = outer_.back();
      outer_.pop_back();
    }
    if (group_.destination != Destination::kField && !field_.empty()) EndField();
  }

  void EndField() {
    const std::string field = std::exchange(field_, {});
    const std::string_view instruction = Trim(field);
    if (out_.is_html || !instruction.starts_with("HYPERLINK ")) return;
    const std::string_view url =
        instruction.substr(std::min(instruction.find_first_not_of(" \"", 9), instruction.size()));
    for (const char c : "<" + std::string(url.substr(0, url.find('"'))) + "> ") AddByte(c);
  }

  void ReadControl() {
    const auto letters = std::ranges::find_if_not(rest_, IsAsciiAlpha) - rest_.begin();
    if (letters == 0) return ReadSymbol();
    const std::string_view word = Take(static_cast<std::size_t>(letters));
    std::int32_t number = 1;  // A switch without a number is on.
    Take(static_cast<std::size_t>(std::from_chars(rest_.data(), rest_.data() + rest_.size(), number).ptr -
                                  rest_.data()));
    if (rest_.starts_with(' ')) Take(1);
    ChooseDestination(word);
    Obey(word, number);
  }

  void ReadSymbol() {
    const std::string_view symbol = Take(1);
    if (symbol == "'") {
      const std::string_view digits = Take(2);
      std::uint8_t byte = 0;
      std::from_chars(digits.data(), digits.data() + digits.size(), byte, 16);
      if (byte != 0) AddByte(static_cast<char>(byte));
    } else if (symbol == "*") {
      is_optional_ = true;
    } else if (symbol == "\\" || symbol == "{" || symbol == "}") {
      AddByte(symbol.front());
    } else if (symbol == "~" || symbol == "_") {
      AddCharacter(symbol == "~" ? 0xa0 : 0x2011);
    } else if (symbol == "\n" || symbol == "\r") {
      AddCharacter('\n');
    }
  }

  void ChooseDestination(std::string_view word) {
    static constexpr auto kUnread = std::to_array<std::string_view>(
        {"colortbl", "stylesheet", "info", "pict", "object", "listtable", "header", "footer"});
    const bool is_optional = std::exchange(is_optional_, false);
    if (group_.destination == Destination::kNone) return;
    if (word == "htmltag" && out_.is_html) {
      group_.destination = Destination::kHtmlTag;
    } else if (word == "fldinst" || word == "fonttbl") {
      group_.destination = word == "fonttbl" ? Destination::kFonts : Destination::kField;
    } else if (is_optional || std::ranges::find(kUnread, word) != kUnread.end()) {
      group_.destination = Destination::kNone;
    }
  }

  void Obey(std::string_view word, std::int32_t number) {
    if (word == "f") {
      font_ = number;
      const auto found = code_pages_.find(font_);
      group_.code_page = found == code_pages_.end() ? 0 : found->second;
    } else if (word == "fcharset" && code_pages_.size() < kRtfFontsMax) {
      code_pages_[font_] = CodePageOfFontCharset(number);
    } else if (word == "ansicpg" && converters_.empty()) {
      code_page_ = static_cast<std::uint32_t>(number);
    } else if (word == "fromhtml") {
      out_.is_html = true;
    } else if (word == "htmlrtf") {
      group_.is_only_for_rtf = out_.is_html && number != 0;
    } else if (word == "uc") {
      group_.fallback_size = number;
    } else if (word == "u") {
      AddUtf16(static_cast<std::uint16_t>(number));
      fallback_left_ = group_.fallback_size;
    } else if (word == "bin") {
      Take(static_cast<std::size_t>(std::max(number, 0)));
    } else if (const char32_t character = CharacterOfWord(word); character != 0) {
      AddCharacter(character);
    }
  }

  bool IsShown() const {
    return group_.destination == Destination::kHtmlTag ||
           (group_.destination == Destination::kText && !group_.is_only_for_rtf);
  }

  void AddByte(char c) {
    if (fallback_left_ > 0) {
      --fallback_left_;
      return;
    }
    if (group_.destination == Destination::kField) field_ += c;
    if (!IsShown()) return;
    const bool has_font = group_.code_page != 0 && group_.destination == Destination::kText;
    const std::uint32_t code_page = has_font ? group_.code_page : code_page_;
    if (code_page != code_page_of_bytes_) Flush();
    code_page_of_bytes_ = code_page;
    bytes_ += c;
  }

  void AddUtf16(char32_t unit) {
    const char32_t high = std::exchange(high_surrogate_, (unit & 0xfc00) == 0xd800 ? unit : 0);
    if ((unit & 0xf800) != 0xd800) return AddCharacter(unit);
    if (high != 0 && high_surrogate_ == 0) AddCharacter(0x10000 + ((high & 0x3ff) << 10 | (unit & 0x3ff)));
  }

  void AddCharacter(char32_t character) {
    if (!IsShown() || character == 0) return;
    Flush();
    if (character == '\n') out_.text += '\r';
    base::AppendUtf8(character, &out_.text);
  }

  void Flush() {
    if (IsAscii(bytes_)) {
      out_.text += bytes_;
    } else {
      if (!converters_.contains(code_page_of_bytes_)) {
        const std::string charset = CharsetOfCodePage(code_page_of_bytes_);
        converters_.try_emplace(code_page_of_bytes_, IsKnownCharset(charset) ? charset : "windows-1252");
      }
      Utf8Converter& converter = converters_.at(code_page_of_bytes_);
      // The blank ends a character that is cut off, which the converter would hold back.
      const std::string text = converter.Add(bytes_ + ' ');
      out_.text.append(text, 0, text.size() - (text.ends_with(' ') ? 1 : 0));
    }
    bytes_.clear();
  }

  std::string_view rest_;
  RtfText out_;
  Group group_;
  std::vector<Group> outer_;
  std::size_t groups_too_deep_ = 0;
  bool is_optional_ = false;  // After \*: the group is skipped unless its word is known.
  std::uint32_t code_page_ = 1252;
  std::map<std::int32_t, std::uint32_t> code_pages_;  // By font.
  std::int32_t font_ = 0;
  std::string bytes_;  // A character may have several, so they are converted together.
  std::uint32_t code_page_of_bytes_ = 0;
  // By code page. To open one takes long, above all if ICU looks for it in vain, so that of the document is fixed at
  // the first.
  std::map<std::uint32_t, Utf8Converter> converters_;
  std::int32_t fallback_left_ = 0;
  char32_t high_surrogate_ = 0;
  std::string field_;
};

}  // namespace

std::optional<std::string> DecompressRtf(std::string_view compressed, std::size_t bytes_max) {
  base::Decoder in(compressed);
  in.U32();
  const std::size_t size = in.U32();
  const std::string_view method = in.Raw(4);
  in.U32();
  if (size > bytes_max || (method != "LZFu" && method != "MELA")) return std::nullopt;
  if (method == "MELA") return std::string(in.Rest().substr(0, size));
  std::string out(kRtfDictionary);
  // The bit above the eight flags tells when they are used up.
  for (unsigned flags = 1; in.remaining() > 0 && out.size() < kRtfDictionary.size() + size; flags >>= 1u) {
    if (flags == 1) flags = in.U8() | 0x100u;
    if ((flags & 1u) == 0) {
      out += in.Raw(1);
    } else if (!CopyReference(std::byteswap(in.U16()), &out)) {
      break;
    }
  }
  return out.substr(kRtfDictionary.size(), size);
}

RtfText ReadRtf(std::string_view rtf) {
  return RtfReader(rtf).Read();
}

std::string CharsetOfCodePage(std::uint32_t code_page) {
  if (code_page == 65001) return "utf-8";
  if (code_page >= 50220 && code_page <= 50222) return "iso-2022-jp";
  return "windows-" + std::to_string(code_page);
}

}  // namespace mail
