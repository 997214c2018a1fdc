// Schedule: the times at which a periodic job is due. docs/reference/backup.md, "Schedule and status"
#pragma once

#include <chrono>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/result.h"
#include "vobject/time/zone.h"

namespace node {

// A set of minutes of the week. They are the local times of a zone. A time that summer time skips comes an hour later,
// and one that occurs twice counts once.
class Schedule {
 public:
  // "03:30" is daily, "*:15" hourly and "Sun 03:30" weekly; commas separate several. Errors: kInvalid.
  static base::Result<Schedule> Parse(std::string_view text, vobject::Zone zone = vobject::Zone());

  bool is_empty() const { return times_.empty(); }
  // The first of its times that is later than `time`. This and LongestGap() need a schedule that is not empty.
  base::WallTime NextAfter(base::WallTime time) const;
  // The end of summer time makes one gap an hour longer than this.
  std::chrono::minutes LongestGap() const;

 private:
  base::Result<> Add(std::string_view entry);

  vobject::Zone zone_;
  std::vector<std::chrono::minutes> times_;  // Since the start of Monday, ascending.
};

}  // namespace node
