// The one site value that a full volume accepts. docs/format/model.md, "The raised threshold"
#pragma once

#include <string_view>

namespace store {

// A user can move mail out of Junk on a full volume, and the spam filter must not forget that. So this value, which has
// at most 2 KiB, may use the room that is reserved for removals, as the move does.
inline constexpr std::string_view kRaisedThresholdName = "filter/raised-threshold";

}  // namespace store
