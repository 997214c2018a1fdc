// Repairs iCalendar and vCard lines that were folded within a UTF-8 character (RFC 5545 §3.1). A pure function of
// hostile bytes.
#pragma once

#include <string>
#include <string_view>

namespace mail {

// Returns the text without those folds, which is then UTF-8 that XML can carry. All else stays.
std::string JoinSplitCharacters(std::string_view text);

}  // namespace mail
