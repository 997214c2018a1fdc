// The keywords of an Email as the flags of a message (RFC 8621 §4.1.1). Pure functions.
#pragma once

#include <optional>
#include <string_view>

#include "jmap/proto/failure.h"
#include "store/types.h"

namespace jmap {

// One system flag, or one IMAP keyword. Nothing: it is no valid keyword. One that is longer than
// store::kKeywordBytesMax is valid, but no message has it.
std::optional<store::Flags> FlagOfKeyword(std::string_view keyword);

// The value of the property "keywords".
json::object KeywordsOf(const store::Flags& flags);

}  // namespace jmap
