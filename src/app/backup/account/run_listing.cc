#include "app/backup/account/run_listing.h"

#include <chrono>
#include <iostream>
#include <string>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <fmt/format.h>
#include <unistd.h>

#include "admin/control/json_values.h"
#include "app/cli/text.h"
#include "base/utc_time.h"

namespace app {
namespace {

boost::json::object JsonOfListedRun(const backup::ListedRun& run) {
  if (run.is_segments()) return {{"name", admin::JsonText(run.name)}};
  const backup::RunHeader& header = run.stored.header;
  return {{"name", admin::JsonText(run.name)},
          {"time", admin::JsonTime(header.time)},
          {"hosts", admin::JsonTexts(header.hosts)},
          {"site", admin::JsonText(header.site)},
          {"server", admin::JsonText(header.volumes.empty() ? "" : header.volumes.back())},
          {"complete", header.is_complete}};
}

boost::json::object JsonOfRunList(const backup::RunList& list) {
  const auto own = list.OwnRuns();
  boost::json::array details;
  boost::json::array own_runs;
  for (const backup::ListedRun& run : list.runs()) {
    details.push_back(JsonOfListedRun(run));
    // A run in the segment format does not tell its site.
    if (own && (run.is_segments() || own->contains(run.name))) own_runs.emplace_back(admin::JsonText(run.name));
  }
  boost::json::object answer{{"runs", admin::JsonTexts(list.names())}, {"details", std::move(details)}};
  if (own) answer["own_runs"] = std::move(own_runs);
  return answer;
}

std::string LineOfListedRun(const backup::ListedRun& run) {
  if (run.is_segments()) return run.name;
  const backup::RunHeader& header = run.stored.header;
  return fmt::format("{}  {}  site {}  server {}  {}{}{}", run.name, backup::TimeOfRun(header),
                     backup::ShortId(header.site),
                     header.volumes.empty() ? "-" : backup::ShortId(header.volumes.back()),
                     header.hosts.empty() ? "-" : header.hosts.front(), header.is_complete ? "" : "  incomplete",
                     header.may_lack_data ? "  started without its data" : "");
}

// A clock that was once ahead leaves its date in the names of all later runs.
std::string WordOfListedRun(const backup::ListedRun& run) {
  if (run.is_segments()) return run.name;
  const auto time = std::chrono::floor<std::chrono::seconds>(run.stored.header.time);
  const std::string day_max = base::FormatUtc(time + std::chrono::hours(1), "%Y-%m-%d");
  return run.name.substr(0, day_max.size()) > day_max ? run.name + "@" + base::FormatUtc(time) : run.name;
}

}  // namespace

base::Result<int> PrintRuns(const Invocation& invocation, const backup::RunList& list) {
  RETURN_IF_ERROR(list.RequireRuns());
  for (const std::string& warning : list.warnings()) invocation.Warn("posthorn: " + Printable(warning) + "\n");
  if (invocation.is_json()) return invocation.PrintJson(JsonOfRunList(list));
  // Scripts for older releases read a name from each line.
  const bool is_terminal = &invocation.out() == &std::cout && ::isatty(STDOUT_FILENO) != 0;
  for (const backup::ListedRun& run : list.runs())
    invocation.out() << Printable(is_terminal ? LineOfListedRun(run) : WordOfListedRun(run)) << '\n';
  return kExitOk;
}

}  // namespace app
