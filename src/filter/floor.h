// Floors: the least that a proven fact makes of a message, however many points speak for it. Pure.
// docs/reference/filter.md, "Floors"
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "filter/step.h"
#include "mail/envelope/verdict.h"

namespace filter {

// The points that lift a score to Junk, so that a verdict's reasons still add up.
inline constexpr std::string_view kFloorReason = "floor";

struct Floor {
  enum class Level : std::uint8_t { kWarning, kJunk };
  // The readers for whom the floor does not hold.
  enum class Exception : std::uint8_t { kNobody, kWhoKnowsSenderOrRelay, kWhoTakesItsPrograms };

  Level level = Level::kWarning;
  std::string reason;  // The floor's name in the verdict.
  std::string fact;    // For people. May hold a stranger's bytes.
  Exception exception = Exception::kNobody;

  friend constexpr Level LastOf(Level /*any*/) { return Level::kJunk; }
  friend constexpr Exception LastOf(Exception /*any*/) { return Exception::kWhoTakesItsPrograms; }
  friend auto Fields(base::Of<Floor> auto& v) { return std::tie(v.level, v.reason, v.fact, v.exception); }
};

// Returns the floors of a message whose client has not logged in, once all steps have run. It reads no account's data.
std::vector<Floor> FloorsOf(const Mail& mail);

// Returns those that hold for one reader.
std::vector<Floor> FloorsFor(const Acquaintance& known, std::vector<Floor> floors);

// Lifts a verdict that has its class. A floor of Junk leaves a verdict alone that is spam already.
void RaiseToFloor(const Floor& floor, double suspect_from, mail::Verdict* verdict);

}  // namespace filter
