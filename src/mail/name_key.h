// The form in which the names of people are searched and sorted. Pure.
#pragma once

#include <string>
#include <string_view>

namespace mail {

// Without case, accents and differences of width: "Jürgen Groß" gives "jurgen gross". All white space becomes ' '.
// For short texts: reordering many combining marks is not linear.
std::string NameKey(std::string_view name);

}  // namespace mail
