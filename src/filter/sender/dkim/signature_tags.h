// TagList: "v=1; a=rsa-sha256; ...", which signatures and key records are written in (RFC 6376 §3.2). Pure functions of
// hostile bytes, linear.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace filter::sender {

struct TagSpec {
  std::string_view name;   // Its case counts.
  std::string_view value;  // Without the white space around it; folds within are as they are.
  std::string_view whole;  // All between "=" and ";".
};

class TagList {
 public:
  // Borrows `text`. Nothing when it is no such list, which includes a name that comes twice, or has over 100 tags.
  static std::optional<TagList> Parse(std::string_view text);

  // The value; nothing when there is no such tag.
  std::optional<std::string_view> Find(std::string_view name) const;
  const TagSpec* FindTag(std::string_view name) const;
  const std::vector<TagSpec>& tags() const { return tags_; }

 private:
  std::vector<TagSpec> tags_;
};

// "a : b", without the white space around the parts. "" is one empty part.
std::vector<std::string_view> SplitTagValue(std::string_view value, char separator);
bool HasPart(std::string_view value, char separator, std::string_view part);

// Base64 as tags carry it: white space anywhere, "=" at the end or not.
std::optional<std::string> DecodeTagBase64(std::string_view value);

// Digits only. A number too large for the type is the largest.
std::optional<std::uint64_t> ParseTagNumber(std::string_view value);

// A name that the DNS can have, in letters, digits, hyphens and underscores: that of a domain or a selector.
bool IsPlainName(std::string_view name);

}  // namespace filter::sender
