#include "filter/learn/html_text.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "mail/ascii.h"

namespace filter::learn {
namespace {

constexpr std::size_t kNameBytesMax = 16;    // Of a tag or attribute; longer ones are cut.
constexpr std::size_t kValueBytesMax = 32;   // Of an attribute that leaves a mark.
constexpr std::size_t kLinkBytesMax = 256;   // The rest is left out.
constexpr std::size_t kAttributesMax = 20;   // Of a tag.
constexpr std::size_t kEntityBytesMax = 10;  // From the ampersand to the semicolon.

struct Tag {
  std::string name;  // Lower case.
  bool closes = false;
  std::string_view attributes;  // As written.
};

struct Attribute {
  std::string name;  // Lower case.
  std::string_view value;
};

class HtmlReader {
 public:
  HtmlReader(std::string_view html, std::size_t tags_max, MailText* out) : rest_(html), tags_(tags_max), out_(*out) {}

  void Run();

 private:
  void TakeText(std::string_view text);
  void TakeTag();
  void TakeAttributes(const Tag& tag);
  // Behind the end of an element whose content nobody reads.
  void SkipElement(std::string_view name);

  std::string_view rest_;
  std::size_t tags_;  // That may still leave marks.
  MailText& out_;
  std::string hidden_by_;         // The element that hides its text; empty: it is seen.
  std::size_t hidden_depth_ = 0;  // Elements of that name inside it.
  bool comments_end_ = true;      // False: no end of one lies ahead, so that it is looked for once.
};

// Where the first of these characters is, or the first other one; else the size. find_first_of() makes a call a byte.
template <char... kThese>
std::size_t FindOneOf(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::find_if(text, [](char c) { return ((c == kThese) || ...); }) -
                                  text.begin());
}
template <char... kThese>
std::size_t FindNoneOf(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::find_if(text, [](char c) { return ((c != kThese) && ...); }) -
                                  text.begin());
}

std::size_t EndOfTag(std::string_view html);
Tag ReadTag(std::string_view inside);
std::optional<Attribute> NextAttribute(std::string_view* rest);
bool IsInline(std::string_view tag);
bool IsLink(std::string_view attribute);
bool Hides(const Attribute& attribute);
void AppendWithoutEntities(std::string_view text, std::string* out);
void AppendUtf8(std::uint32_t code_point, std::string* out);
std::optional<std::uint32_t> ReadEntity(std::string_view name);

}  // namespace

void ReadHtml(std::string_view html, std::size_t tags_max, MailText* out) {
  HtmlReader(html, tags_max, out).Run();
}

namespace {

void HtmlReader::Run() {
  while (!rest_.empty()) {
    const std::size_t open = std::min(rest_.find('<'), rest_.size());
    TakeText(rest_.substr(0, open));
    rest_.remove_prefix(open);
    if (!rest_.empty()) TakeTag();
  }
}

void HtmlReader::TakeText(std::string_view text) {
  AppendWithoutEntities(text, hidden_by_.empty() ? &out_.text : &out_.hidden);
}

void HtmlReader::TakeTag() {
  if (comments_end_ && rest_.starts_with("<!--")) {
    const std::size_t end = rest_.find("-->");
    comments_end_ = end != std::string_view::npos;
    if (comments_end_) return rest_.remove_prefix(end + 3);
  }
  const char next = rest_.size() > 1 ? rest_[1] : ' ';
  if (!mail::IsAsciiAlpha(next) && next != '/' && next != '!' && next != '?') {
    TakeText(rest_.substr(0, 1));  // "a < b"
    rest_.remove_prefix(1);
    return;
  }
  const std::size_t end = EndOfTag(rest_);
  const Tag tag = ReadTag(rest_.substr(1, end - 1));
  rest_.remove_prefix(std::min(end + 1, rest_.size()));
  if (!IsInline(tag.name)) (hidden_by_.empty() ? out_.text : out_.hidden) += ' ';
  if (!hidden_by_.empty() && tag.name == hidden_by_) {
    if (!tag.closes) ++hidden_depth_;
    if (tag.closes && hidden_depth_-- == 0) hidden_by_.clear();
  }
  if (tag.closes || tags_ == 0) return;
  --tags_;
  ((out_.marks += "tag:") += tag.name) += '\n';
  TakeAttributes(tag);
  if (tag.name == "script" || tag.name == "style") SkipElement(tag.name);
}

void HtmlReader::TakeAttributes(const Tag& tag) {
  std::string_view rest = tag.attributes;
  for (std::size_t count = 0; count < kAttributesMax; ++count) {
    const auto attribute = NextAttribute(&rest);
    if (!attribute) return;
    if (IsLink(attribute->name)) {
      AppendWithoutEntities(attribute->value.substr(0, kLinkBytesMax), &out_.links);
      out_.links += '\n';
      continue;
    }
    if (hidden_by_.empty() && Hides(*attribute)) {
      hidden_by_ = tag.name;
      hidden_depth_ = 0;
      out_.marks += "hides:" + tag.name + '\n';
    }
    if (attribute->value.size() > kValueBytesMax) continue;
    (((out_.marks += tag.name) += '.') += attribute->name) += '=';
    for (const char c : attribute->value) out_.marks += mail::LowerAscii(c);
    out_.marks += '\n';
  }
}

void HtmlReader::SkipElement(std::string_view name) {
  for (std::size_t at = rest_.find("</"); at != std::string_view::npos; at = rest_.find("</", at + 2)) {
    if (!mail::StartsWithIgnoreCase(rest_.substr(at + 2), name)) continue;
    rest_.remove_prefix(at);
    return;
  }
  rest_ = {};
}

// The '>' of the tag that begins here. A quoted one does not count, unless the quotation never ends.
std::size_t EndOfTag(std::string_view html) {
  constexpr std::size_t kTagBytesMax = 2048;
  char quote = '\0';
  const std::string_view near = html.substr(0, kTagBytesMax);
  for (std::size_t at = 1; at < near.size(); ++at) {
    if (quote != '\0') {
      if (near[at] == quote) quote = '\0';
    } else if (near[at] == '>') {
      return at;
    } else if ((near[at] == '"' || near[at] == '\'') && near[at - 1] == '=') {
      quote = near[at];
    }
  }
  const std::size_t first = near.find('>');
  return first == std::string_view::npos ? near.size() : first;
}

Tag ReadTag(std::string_view inside) {
  Tag tag;
  if (inside.starts_with('/')) {
    tag.closes = true;
    inside.remove_prefix(1);
  }
  const std::size_t end = FindOneOf<' ', '\t', '\r', '\n', '/'>(inside);
  tag.name = mail::LowerAscii(inside.substr(0, std::min(end, kNameBytesMax)));
  tag.attributes = inside.substr(end);
  return tag;
}

std::optional<Attribute> NextAttribute(std::string_view* rest) {
  rest->remove_prefix(FindNoneOf<' ', '\t', '\r', '\n', '/', '=', '"', '\''>(*rest));
  if (rest->empty()) return std::nullopt;
  const std::size_t name_end = FindOneOf<' ', '\t', '\r', '\n', '/', '='>(*rest);
  Attribute attribute = {mail::LowerAscii(rest->substr(0, std::min(name_end, kNameBytesMax))), {}};
  rest->remove_prefix(name_end);
  const std::size_t value = FindNoneOf<' ', '\t', '\r', '\n'>(*rest);
  if (value == rest->size() || (*rest)[value] != '=') return attribute;
  rest->remove_prefix(value + 1);
  rest->remove_prefix(FindNoneOf<' ', '\t', '\r', '\n'>(*rest));
  const char quote = rest->empty() ? '\0' : rest->front();
  const bool is_quoted = quote == '"' || quote == '\'';
  if (is_quoted) rest->remove_prefix(1);
  const std::size_t end =
      std::min(is_quoted ? rest->find(quote) : FindOneOf<' ', '\t', '\r', '\n'>(*rest), rest->size());
  attribute.value = rest->substr(0, end);
  rest->remove_prefix(std::min(end + (is_quoted ? 1 : 0), rest->size()));
  return attribute;
}

// Of these a word may be built: "V<b></b>iagra".
bool IsInline(std::string_view tag) {
  constexpr std::array<std::string_view, 16> kInline = {"a",     "b",    "big",    "em",  "font", "i",  "o:p", "s",
                                                        "small", "span", "strike", "sub", "sup",  "tt", "u",   "wbr"};
  return std::ranges::find(kInline, tag) != kInline.end() || tag.starts_with('!') || tag == "strong";
}

bool IsLink(std::string_view attribute) {
  return attribute == "href" || attribute == "src" || attribute == "action" || attribute == "background";
}

bool Hides(const Attribute& attribute) {
  if (attribute.name != "style") return false;
  std::string style;
  for (const char c : attribute.value.substr(0, kLinkBytesMax)) {
    if (!mail::IsSpace(c)) style += mail::LowerAscii(c);
  }
  constexpr std::array kHiding = {"display:none",  "visibility:hidden", "font-size:0",
                                  "font-size:1px", "opacity:0;",        "max-height:0"};
  return std::ranges::any_of(kHiding, [&](const char* way) { return style.contains(way); });
}

void AppendWithoutEntities(std::string_view text, std::string* out) {
  while (!text.empty()) {
    const std::size_t ampersand = std::min(text.find('&'), text.size());
    out->append(text.substr(0, ampersand));
    text.remove_prefix(ampersand);
    if (text.empty()) return;
    const std::size_t end = text.substr(0, kEntityBytesMax).find(';');
    const auto code_point = end == std::string_view::npos ? std::nullopt : ReadEntity(text.substr(1, end - 1));
    if (code_point) {
      AppendUtf8(*code_point, out);
    } else {
      *out += '&';
    }
    text.remove_prefix(code_point ? end + 1 : 1);
  }
}

std::optional<std::uint32_t> ReadEntity(std::string_view name) {
  constexpr std::array<std::pair<std::string_view, std::uint32_t>, 12> kNamed = {{{"amp", '&'},
                                                                                  {"lt", '<'},
                                                                                  {"gt", '>'},
                                                                                  {"quot", '"'},
                                                                                  {"apos", '\''},
                                                                                  {"nbsp", ' '},
                                                                                  {"copy", 0xa9},
                                                                                  {"reg", 0xae},
                                                                                  {"trade", 0x2122},
                                                                                  {"bull", 0x2022},
                                                                                  {"middot", 0xb7},
                                                                                  {"euro", 0x20ac}}};
  if (!name.starts_with('#')) {
    const auto found = std::ranges::find(kNamed, name, &std::pair<std::string_view, std::uint32_t>::first);
    return found == kNamed.end() ? std::nullopt : std::optional(found->second);
  }
  name.remove_prefix(1);
  const bool is_hex = name.starts_with('x') || name.starts_with('X');
  if (is_hex) name.remove_prefix(1);
  std::uint32_t value = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), value, is_hex ? 16 : 10);
  if (error != std::errc() || end != name.data() + name.size() || value == 0 || value > 0x10ffff) return std::nullopt;
  return value;
}

void AppendUtf8(std::uint32_t code_point, std::string* out) {
  const auto add = [out](std::uint32_t byte) { out->push_back(static_cast<char>(byte)); };
  if (code_point < 0x80) return add(code_point);
  if (code_point < 0x800) {
    add(0xc0 | code_point >> 6);
  } else {
    if (code_point < 0x10000) {
      add(0xe0 | code_point >> 12);
    } else {
      add(0xf0 | code_point >> 18);
      add(0x80 | (code_point >> 12 & 0x3f));
    }
    add(0x80 | (code_point >> 6 & 0x3f));
  }
  add(0x80 | (code_point & 0x3f));
}

}  // namespace
}  // namespace filter::learn
