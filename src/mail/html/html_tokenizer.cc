#include "mail/html/html_tokenizer.h"

#include <algorithm>
#include <bit>
#include <optional>
#include <utility>

#include "mail/ascii.h"
#include "mail/byte_search.h"
#include "mail/html/html_entities.h"

namespace mail {
namespace {

constexpr std::string_view kCdataOpen = "<![CDATA[";
constexpr std::size_t kRawEndTagBytesMax = std::string_view("</noframes>").size();
constexpr std::uint32_t kNoCharacter = 0x110000;
constexpr std::size_t kContinuationBytesMax = 3;  // Of a character in UTF-8.

bool IsHtmlSpace(char c) {
  return IsSpace(c) || c == '\f';
}

// kNoCharacter: it is no digit, even of base 16.
std::uint32_t ValueOfDigit(char c) {
  if (IsAsciiDigit(c)) return static_cast<std::uint32_t>(c - '0');
  const char lower = LowerAscii(c);
  return lower >= 'a' && lower <= 'f' ? static_cast<std::uint32_t>(lower - 'a' + 10) : kNoCharacter;
}

bool IsKeyAttribute(std::string_view name) {
  return name == "style" || name == "href" || name == "src" || name == "action" || name == "background" ||
         name == "hidden" || name == "type";
}

// A small letter, and then up to 15 of those, digits, '-' and ':'. Empty: there is none.
[[gnu::always_inline]] inline std::string_view TakePlainName(std::string_view* html) {
  if (html->size() < sizeof(__m128i) || html->front() < 'a' || html->front() > 'z') return {};
  const __m128i bytes = LoadSixteen(&html->front());
  const __m128i is_plain = (IsAtLeast(bytes, 'a') & IsAtMost(bytes, 'z')) |
                           (IsAtLeast(bytes, '0') & IsAtMost(bytes, ':')) | IsAnyOf<'-'>(bytes);
  const auto size = static_cast<std::size_t>(std::countr_one(static_cast<std::uint32_t>(_mm_movemask_epi8(is_plain))));
  const std::string_view name = html->substr(0, size);
  html->remove_prefix(size);
  return name;
}

// name="value", where the value is not long and needs no decoding.
[[gnu::always_inline]] inline std::optional<HtmlAttribute> TakePlainAttribute(std::string_view* html) {
  const std::string_view name = TakePlainName(html);
  if (name.empty() || !html->starts_with("=\"")) return std::nullopt;
  const std::string_view rest = html->substr(2, HtmlTokenizer::kOtherValueBytesMax);
  const std::size_t size = FindAnyOf<'"', '&', '\0'>(rest);
  if (size == rest.size() || rest[size] != '"') return std::nullopt;
  html->remove_prefix(size + 3);
  return HtmlAttribute{.name = name, .value = rest.substr(0, size)};
}

}  // namespace

void HtmlTokenizer::Add(std::string_view html) {
  const std::string joined = held_.empty() ? std::string() : std::move(held_.append(html));
  rest_ = joined.empty() ? html : joined;
  while (!rest_.empty() && Step()) {
  }
  held_ = std::exchange(rest_, {});
}

void HtmlTokenizer::Finish() {
  is_at_end_ = true;
  Add({});
  if (state_ != State::kNumber) return;
  state_ = after_number_;
  EmitReferenced(TextOfNumericReference(number_));
}

bool HtmlTokenizer::Step() {
  switch (state_) {
    case State::kData:
      return ReadData();
    case State::kRawText:
      return ReadRawText();
    case State::kCdata:
      return ReadCdata();
    case State::kComment:
      return ReadComment();
    case State::kBeforeName:
      return ReadBeforeName();
    case State::kValue:
      return ReadValue();
    case State::kBogusComment:
      ReadBogusComment();
      break;
    case State::kNumber:
      ReadNumber();
      break;
    case State::kTagName:
      ReadTagName();
      break;
    case State::kName:
      ReadName();
      break;
    case State::kAfterName:
      ReadAfterName();
      break;
    case State::kBeforeValue:
      ReadBeforeValue();
      break;
  }
  return true;
}

bool HtmlTokenizer::ReadData() {
  EmitText(Take(FindAnyOf<'<', '&'>(rest_)));
  if (rest_.empty()) return true;
  return rest_.front() == '<' ? ReadTagOpen() : ReadReference();
}

bool HtmlTokenizer::ReadTagOpen() {
  if (Lacks(kCdataOpen.size())) return false;
  bytes_from_tag_ = rest_.size();
  if (ReadPlainTag()) return true;
  const char second = rest_.size() > 1 ? rest_[1] : ' ';
  if (IsAsciiAlpha(second)) {
    BeginTag(false);
  } else if (second == '/' && rest_.size() > 2 && IsAsciiAlpha(rest_[2])) {
    BeginTag(true);
  } else if (second == '!' || second == '?' || (second == '/' && rest_.size() > 2)) {
    ReadDeclarationOpen();
  } else {
    EmitText(Take(1));
  }
  return true;
}

// Most tags lie in one piece and have only names in lower case and values that TakePlainAttribute() accepts.
bool HtmlTokenizer::ReadPlainTag() {
  const bool is_end_tag = rest_.starts_with("</");
  std::string_view rest = rest_.substr(is_end_tag ? 2 : 1);
  const std::string_view name = TakePlainName(&rest);
  if (name.empty()) return false;
  attribute_views_.clear();
  while (!rest.empty() && IsHtmlSpace(rest.front())) {
    rest = {std::ranges::find_if_not(rest, IsHtmlSpace), rest.end()};
    if (rest.starts_with('>') || rest.starts_with('/')) break;
    const std::optional<HtmlAttribute> attribute = TakePlainAttribute(&rest);
    if (!attribute || attribute_views_.size() == kOtherAttributesMax) return false;
    const auto has_the_name = [&attribute](const HtmlAttribute& other) {
      return other.name.front() == attribute->name.front() && other.name == attribute->name;
    };
    if (std::ranges::any_of(attribute_views_, has_the_name)) return false;
    attribute_views_.push_back(*attribute);
  }
  const bool closes_itself = rest.starts_with("/>");
  if (!closes_itself && !rest.starts_with('>')) return false;
  rest_ = rest.substr(closes_itself ? 2 : 1);
  if (is_end_tag) {
    sink_->OnEndTag(name);
  } else {
    EmitStartTag(name, closes_itself);
  }
  return true;
}

// A document type ends like a bogus comment, at the first '>'.
void HtmlTokenizer::ReadDeclarationOpen() {
  if (TakeIf("<!--")) {
    if (!TakeIf(">") && !TakeIf("->")) state_ = State::kComment;
  } else {
    state_ = sink_->IsInForeignElement() && TakeIf(kCdataOpen) ? State::kCdata : State::kBogusComment;
  }
}

bool HtmlTokenizer::ReadRawText() {
  if (content_ == HtmlContent::kRest) {
    EmitText(Take(rest_.size()));
  } else if (content_ == HtmlContent::kText) {
    EmitText(Take(FindAnyOf<'<', '&'>(rest_)));
  } else {
    EmitText(Take(escape_ == Escape::kNone ? FindAnyOf<'<'>(rest_) : FindAnyOf<'<', '-'>(rest_)));
  }
  if (rest_.empty()) return true;
  if (rest_.front() == '&') return ReadReference();
  if (Lacks(kRawEndTagBytesMax)) return false;
  if (escape_ != Escape::kTwice && IsAtTag("</", raw_element_)) {
    BeginTag(true);
    return true;
  }
  if (content_ == HtmlContent::kScript) ReadScriptMark();
  EmitText(Take(1));
  return true;
}

void HtmlTokenizer::ReadScriptMark() {
  if (rest_.starts_with("-->")) {
    escape_ = Escape::kNone;
  } else if (escape_ == Escape::kOnce) {
    if (IsAtTag("<", raw_element_)) escape_ = Escape::kTwice;
  } else if (escape_ == Escape::kNone ? rest_.starts_with("<!--") : IsAtTag("</", raw_element_)) {
    escape_ = Escape::kOnce;
  }
}

bool HtmlTokenizer::ReadCdata() {
  constexpr std::string_view kClose = "]]>";
  EmitText(Take(FindAnyOf<']'>(rest_)));
  if (Lacks(kClose.size())) return false;
  if (TakeIf(kClose)) {
    state_ = State::kData;
  } else {
    EmitText(Take(1));
  }
  return true;
}

bool HtmlTokenizer::ReadComment() {
  constexpr std::string_view kLongClose = "--!>";
  Take(FindAnyOf<'-'>(rest_));
  if (Lacks(kLongClose.size())) return false;
  if (TakeIf("-->") || TakeIf(kLongClose)) {
    state_ = State::kData;
  } else {
    Take(1);
  }
  return true;
}

void HtmlTokenizer::ReadBogusComment() {
  Take(FindAnyOf<'>'>(rest_));
  if (TakeIf(">")) state_ = State::kData;
}

bool HtmlTokenizer::ReadReference() {
  if (Lacks(kEntityNameBytesMax + 2)) return false;
  if (rest_.starts_with("&#")) {
    const bool is_hexadecimal = StartsWithIgnoreCase(rest_, "&#x");
    const std::size_t digits = is_hexadecimal ? 3 : 2;
    radix_ = is_hexadecimal ? 16 : 10;
    if (rest_.size() > digits && ValueOfDigit(rest_[digits]) < radix_) {
      Take(digits);
      number_ = 0;
      after_number_ = std::exchange(state_, State::kNumber);
      return true;
    }
  }
  const NamedReference named = FindNamedReference(rest_.substr(1), state_ == State::kValue);
  Take(1 + named.size);
  EmitReferenced(named.size > 0 ? named.text : "&");
  return true;
}

// A state of its own, because any number of zeros may lead.
void HtmlTokenizer::ReadNumber() {
  for (; !rest_.empty() && ValueOfDigit(rest_.front()) < radix_; rest_.remove_prefix(1)) {
    number_ = std::min(number_ * radix_ + ValueOfDigit(rest_.front()), kNoCharacter);
  }
  if (rest_.empty()) return;
  TakeIf(";");
  state_ = after_number_;
  EmitReferenced(TextOfNumericReference(number_));
}

void HtmlTokenizer::ReadTagName() {
  if (!AddToName(FindAnyOf<' ', '\t', '\r', '\n', '\f', '/', '>'>(rest_))) return;
  tag_name_size_ = tag_.size();
  state_ = State::kBeforeName;
}

bool HtmlTokenizer::ReadBeforeName() {
  if (!SkipSpace()) return true;
  if (TakeIf(">")) {
    EndTag(false);
  } else if (rest_.front() == '/') {
    if (Lacks(2)) return false;
    Take(1);
    if (TakeIf(">")) EndTag(true);
  } else {
    name_begin_ = tag_.size();
    if (TakeIf("=")) tag_ += '=';  // Only as its first character.
    state_ = State::kName;
  }
  return true;
}

void HtmlTokenizer::ReadName() {
  if (!AddToName(FindAnyOf<' ', '\t', '\r', '\n', '\f', '/', '>', '='>(rest_))) return;
  EndName();
  state_ = State::kAfterName;
  ReadAfterName();
}

void HtmlTokenizer::ReadAfterName() {
  if (!SkipSpace()) return;
  state_ = TakeIf("=") ? State::kBeforeValue : State::kBeforeName;
  if (state_ == State::kBeforeValue) ReadBeforeValue();
}

void HtmlTokenizer::ReadBeforeValue() {
  if (!SkipSpace()) return;
  quote_ = rest_.front() == '"' || rest_.front() == '\'' ? Take(1).front() : '\0';
  state_ = State::kValue;
}

bool HtmlTokenizer::ReadValue() {
  if (quote_ == '"') {
    AddToValue(Take(FindAnyOf<'"', '&', '\0'>(rest_)));
  } else if (quote_ == '\'') {
    AddToValue(Take(FindAnyOf<'\'', '&', '\0'>(rest_)));
  } else {
    AddToValue(Take(FindAnyOf<' ', '\t', '\r', '\n', '\f', '>', '&', '\0'>(rest_)));
  }
  if (rest_.empty()) return true;
  if (rest_.front() == '&') return ReadReference();
  if (rest_.front() == '\0') {
    Take(1);
    AddToValue(TextOfNumericReference(0));
    return true;
  }
  if (quote_ != '\0') Take(1);
  state_ = State::kBeforeName;
  return true;
}

std::string_view HtmlTokenizer::Take(std::size_t size) {
  const std::string_view taken = rest_.substr(0, size);
  rest_.remove_prefix(taken.size());
  return taken;
}

[[gnu::always_inline]] inline bool HtmlTokenizer::TakeIf(std::string_view prefix) {
  if (!rest_.starts_with(prefix)) return false;
  rest_.remove_prefix(prefix.size());
  return true;
}

bool HtmlTokenizer::SkipSpace() {
  rest_ = {std::ranges::find_if_not(rest_, IsHtmlSpace), rest_.end()};
  return !rest_.empty();
}

bool HtmlTokenizer::IsAtTag(std::string_view open, std::string_view name) const {
  const std::size_t end = open.size() + name.size();
  return rest_.size() > end && rest_.starts_with(open) && StartsWithIgnoreCase(rest_.substr(open.size()), name) &&
         (IsHtmlSpace(rest_[end]) || rest_[end] == '/' || rest_[end] == '>');
}

void HtmlTokenizer::BeginTag(bool is_end_tag) {
  Take(is_end_tag ? 2 : 1);
  is_end_tag_ = is_end_tag;
  tag_.clear();
  attributes_.clear();
  name_begin_ = 0;
  state_ = State::kTagName;
}

bool HtmlTokenizer::AddToName(std::size_t size) {
  const std::size_t begin = tag_.size();
  tag_ += Take(size).substr(0, kNameBytesMax - (begin - name_begin_));
  for (char& c : std::span(tag_).subspan(begin)) {
    if (c >= 'A' && c <= 'Z') c = LowerAscii(c);
  }
  return !rest_.empty();
}

// Of several attributes of one name, the first counts.
void HtmlTokenizer::EndName() {
  const std::string_view tag = tag_;
  const std::string_view name = tag.substr(name_begin_);
  const auto has_the_name = [&](const Attribute& other) {
    return tag.substr(other.begin, other.value_begin - other.begin) == name;
  };
  const bool is_key = IsKeyAttribute(name);
  if ((!is_key && attributes_.size() >= kOtherAttributesMax) || std::ranges::any_of(attributes_, has_the_name)) {
    tag_.resize(name_begin_);
    value_end_max_ = 0;
    return;
  }
  attributes_.push_back({.begin = name_begin_, .value_begin = tag_.size(), .end = tag_.size()});
  const std::size_t key_bytes_max = name == "src" ? kSourceBytesMax : kKeyValueBytesMax;
  value_end_max_ = tag_.size() + (is_key ? key_bytes_max : kOtherValueBytesMax);
  is_value_long_ = false;
}

void HtmlTokenizer::AddToValue(std::string_view text) {
  if (value_end_max_ == 0) return;
  if (!is_value_long_ && tag_.size() + text.size() <= value_end_max_) {
    tag_ += text;
  } else {
    if (!std::exchange(is_value_long_, true)) {
      const std::string so_far = tag_.substr(attributes_.back().value_begin);
      tag_.resize(attributes_.back().value_begin);
      AddToLongValue(so_far);
    }
    AddToLongValue(text);
  }
  attributes_.back().end = tag_.size();
}

// Browsers ignore white space around a URL and line breaks inside it, so these must not push it out.
void HtmlTokenizer::AddToLongValue(std::string_view text) {
  for (const char c : text) {
    if (IsHtmlSpace(c) && IsHtmlSpace(tag_.back())) continue;
    const bool begins_character = (c & 0xc0) != 0x80;
    if (tag_.size() >= value_end_max_ + (begins_character ? 0 : kContinuationBytesMax)) {
      attributes_.back().is_cut = true;
      value_end_max_ = 0;
      return;
    }
    tag_ += c;
  }
}

void HtmlTokenizer::EndTag(bool closes_itself) {
  const std::string_view tag = tag_;
  const std::string_view name = tag.substr(0, tag_name_size_);
  state_ = State::kData;
  escape_ = Escape::kNone;
  if (is_end_tag_) return sink_->OnEndTag(name);
  attribute_views_.clear();
  for (const Attribute& attribute : attributes_) {
    attribute_views_.push_back({.name = tag.substr(attribute.begin, attribute.value_begin - attribute.begin),
                                .value = tag.substr(attribute.value_begin, attribute.end - attribute.value_begin),
                                .is_cut = attribute.is_cut});
  }
  EmitStartTag(name, closes_itself);
}

void HtmlTokenizer::EmitStartTag(std::string_view name, bool closes_itself) {
  content_ = sink_->OnStartTag({.name = name, .attributes = attribute_views_, .closes_itself = closes_itself});
  if (content_ == HtmlContent::kMarkup) return;
  raw_element_ = name;
  state_ = State::kRawText;
}

void HtmlTokenizer::EmitText(std::string_view text) {
  if (!text.empty()) sink_->OnCharacters(text);
}

void HtmlTokenizer::EmitReferenced(std::string_view text) {
  if (state_ == State::kValue) return AddToValue(text);
  EmitText(text);
}

}  // namespace mail
