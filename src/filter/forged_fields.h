// Header fields of a mail from a stranger that claim to be ours.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "mail/header/header.h"

namespace filter {

// The names, in lower case, of the fields that a DKIM or ARC signature lists, valid or not.
std::set<std::string> FindSignedFields(std::string_view header);

// Whether the X-Spam fields of a mail are taken for forged too.
enum class SpamFields : std::uint8_t {
  kHonest,
  kForged,
  kForgedUnlessSigned,  // For mail that is forwarded: without a field that it lists, a signature fails at the next hop.
};

// Returns the fields in which mail programs look for our verdict, and the Authentication-Results that name one of our
// `servers` as their author (RFC 8601 §5). Views into `header`, in their order.
std::vector<mail::HeaderField> FindForgedFields(std::string_view header, const std::vector<std::string>& servers,
                                                SpamFields spam_fields = SpamFields::kForged);

}  // namespace filter
