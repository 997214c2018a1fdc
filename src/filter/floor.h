// Floors: the least that a proven fact makes of a message, however many points speak for it. Pure.
// docs/reference/filter.md, "Floors"
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "filter/step.h"
#include "mail/envelope/verdict.h"

namespace filter {

// The points that lift a score to Junk, so that a verdict's reasons still add up.
inline constexpr std::string_view kFloorReason = "floor";

struct Floor {
  enum class Level : std::uint8_t { kWarning, kJunk };

  Level level = Level::kWarning;
  std::string_view reason;  // Its name in the verdict.
  std::string fact;         // For people. May hold a stranger's bytes.
};

// Returns the floors of a message whose client has not logged in, once all steps have run.
std::vector<Floor> FloorsOf(const Mail& mail);

// Lifts a verdict that has its class. A floor of Junk leaves a verdict alone that is spam already.
void RaiseToFloor(const Floor& floor, double suspect_from, mail::Verdict* verdict);

}  // namespace filter
