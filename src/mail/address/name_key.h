// The form in which the names of people are searched and sorted. Pure.
#pragma once

#include <string>
#include <string_view>

namespace mail {

// Without case, accents and differences of width: "Jürgen Groß" gives "jurgen gross". All white space becomes ' '.
// For short texts: reordering many combining marks is not linear.
std::string NameKey(std::string_view name);

// In Latin letters without accents, as far as ICU can: "Größe" gives "Grosse", and "销售" gives "xiao shou". Other
// characters stay. For short texts, and for a worker: the first call compiles ICU's rules.
std::string AsciiSpelling(std::string_view name);

}  // namespace mail
