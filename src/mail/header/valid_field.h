// Rewrites a header field whose bytes SMTP cannot carry, so that it reads the same. GMime encodes and folds.
//
// Pure functions of hostile bytes.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "mail/header/header.h"

namespace mail {

// Returns whether the lines have at most 998 bytes each, and are ASCII or, where that is allowed, UTF-8.
bool HasValidBytes(std::string_view lines, bool allows_utf8);

// Returns the field encoded and folded, with its CRLF. Bytes that are not UTF-8 are read in `charset`. Returns nullopt
// if their charset is unknown, or if the result would have other addresses or would still be invalid.
std::optional<std::string> RewriteField(const HeaderField& field, std::string_view charset);

// Returns the addresses and group marks of a field body, in a form that does not depend on how a domain is spelled.
std::vector<std::string> ComparableAddresses(std::string_view body);

}  // namespace mail
