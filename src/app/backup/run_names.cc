#include "app/backup/run_names.h"

#include <chrono>
#include <ctime>
#include <string>
#include <vector>

#include "base/utc_time.h"

namespace app {
namespace {

constexpr const char* kRunNameFormat = "%Y-%m-%dT%H%M%SZ";

}  // namespace

std::string NameOfRun(base::WallTime now) {
  return base::FormatUtc(std::chrono::floor<std::chrono::seconds>(now), kRunNameFormat);
}

// A restore takes the run whose name sorts last, and --keep removes those that sort first. An older run can have a
// later name: the clock was set back, or release 15f171fa named it in local time.
std::string NameOfNextRun(base::WallTime now, const std::vector<std::string>& runs) {
  for (const std::string& name : runs) {
    std::tm parts{};
    if (name < NameOfRun(now) || ::strptime(name.c_str(), kRunNameFormat, &parts) == nullptr) continue;
    now = base::WallTime(std::chrono::seconds(::timegm(&parts) + 1));
  }
  return NameOfRun(now);
}

}  // namespace app
