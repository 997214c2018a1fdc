#include "filter/sender/dkim/signature_tags.h"

#include <algorithm>
#include <limits>

#include "base/base64.h"
#include "base/text.h"
#include "mail/ascii.h"

namespace filter::sender {
namespace {

constexpr std::size_t kTagsMax = 100;
constexpr std::size_t kLabelMax = 63;      // RFC 1035 §2.3.4.
constexpr std::size_t kNameTextMax = 253;  // RFC 1035 §2.3.4: 255 bytes with the length of each label and the root's.

// ALPHA *(ALPHA / DIGIT / "_").
bool IsTagName(std::string_view name);
bool IsTagValueByte(char c);

}  // namespace

std::optional<TagList> TagList::Parse(std::string_view text) {
  TagList list;
  list.tags_.reserve(12);
  while (!mail::Trim(text).empty()) {
    const std::string_view spec = base::TakeUntil(&text, ';');
    const std::size_t equals = spec.find('=');
    if (equals == std::string_view::npos || list.tags_.size() == kTagsMax) return std::nullopt;
    const std::string_view whole = spec.substr(equals + 1);
    const TagSpec tag{.name = mail::Trim(spec.substr(0, equals)), .value = mail::Trim(whole), .whole = whole};
    if (!IsTagName(tag.name) || !std::ranges::all_of(tag.value, IsTagValueByte)) return std::nullopt;
    if (list.FindTag(tag.name) != nullptr) return std::nullopt;
    list.tags_.push_back(tag);
  }
  return list;
}

std::optional<std::string_view> TagList::Find(std::string_view name) const {
  const TagSpec* const tag = FindTag(name);
  if (tag == nullptr) return std::nullopt;
  return tag->value;
}

const TagSpec* TagList::FindTag(std::string_view name) const {
  const auto tag = std::ranges::find(tags_, name, &TagSpec::name);
  return tag == tags_.end() ? nullptr : &*tag;
}

std::vector<std::string_view> SplitTagValue(std::string_view value, char separator) {
  const auto separators = static_cast<std::size_t>(std::ranges::count(value, separator));
  std::vector<std::string_view> parts(separators + 1);
  for (std::string_view& part : parts) part = mail::Trim(base::TakeUntil(&value, separator));
  return parts;
}

bool HasPart(std::string_view value, char separator, std::string_view part) {
  do {
    if (mail::Trim(base::TakeUntil(&value, separator)) == part) return true;
  } while (!value.empty());
  return false;
}

std::optional<std::string> DecodeTagBase64(std::string_view value) {
  std::string text;
  text.reserve(value.size() + 3);
  while (!value.empty()) {
    const auto space = std::ranges::find_if(value, mail::IsSpace);
    text.append(value.begin(), space);
    value = {std::find_if_not(space, value.end(), mail::IsSpace), value.end()};
  }
  text.append((4 - text.size() % 4) % 4, '=');
  auto bytes = base::DecodeBase64(text);
  if (!bytes.has_value()) return std::nullopt;
  return *std::move(bytes);
}

std::optional<std::uint64_t> ParseTagNumber(std::string_view value) {
  constexpr std::uint64_t kMax = std::numeric_limits<std::uint64_t>::max();
  if (value.empty()) return std::nullopt;
  std::uint64_t number = 0;
  for (const char c : value) {
    if (!mail::IsAsciiDigit(c)) return std::nullopt;
    const auto digit = static_cast<std::uint64_t>(c - '0');
    number = number > (kMax - digit) / 10 ? kMax : number * 10 + digit;
  }
  return number;
}

bool IsPlainName(std::string_view name) {
  if (name.empty() || name.size() > kNameTextMax || name.ends_with('.')) return false;
  while (!name.empty()) {
    const std::string_view label = base::TakeUntil(&name, '.');
    if (label.empty() || label.size() > kLabelMax) return false;
    if (!std::ranges::all_of(label, [](char c) { return mail::IsAsciiAlnum(c) || c == '-' || c == '_'; })) return false;
  }
  return true;
}

namespace {

bool IsTagName(std::string_view name) {
  return !name.empty() && mail::IsAsciiAlpha(name.front()) &&
         std::ranges::all_of(name, [](char c) { return mail::IsAsciiAlnum(c) || c == '_'; });
}

// Those of RFC 8616 §3 too, which is where UTF-8 comes in.
bool IsTagValueByte(char c) {
  return (c >= ' ' && c != '\x7f') || mail::IsSpace(c) || mail::IsHighByte(c);
}

}  // namespace
}  // namespace filter::sender
