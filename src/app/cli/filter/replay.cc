// posthorn filter replay: what is held or waits in the queue is judged anew by the running node's filter.
#include <cstdint>
#include <string>

#include <boost/json/object.hpp>
#include <fmt/format.h>

#include "admin/operations/queue.h"
#include "app/cli/progress_bar.h"
#include "app/cli/subcommands.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;

Result<> ReplayQueue(CommandCall* call) {
  const bool is_dry_run = call->Flag("dry_run");
  ProgressBar progress(call->invocation, call->Flag("quiet"));
  ASSIGN_OR_RETURN(const json::object status, call->Call("status", {}));
  const std::uint64_t total = NumberOf(ObjectOf(status, "queue"), "mails");
  json::object sum{{"dry_run", is_dry_run}};
  for (std::string next = "-"; !next.empty(); call->arguments["after"] = next) {
    ASSIGN_OR_RETURN(const json::object step, call->Call());
    for (const char* const name : {"examined", "held", "judged", "reclassed", "to_inbox", "to_junk"})
      sum[name] = NumberOf(sum, name) + NumberOf(step, name);
    progress.Update("mails examined", ProgressUnit::kThings, NumberOf(sum, "examined"), total);
    next = TextOf(step, "next");
  }
  progress.Finish();
  const std::uint64_t judged = NumberOf(sum, "judged");
  return call->Report(
      sum,
      fmt::format("rescanned {} mail{}{}\n{:>8} released to the INBOX\n{:>8} released to Junk\n{:>8} held\n"
                  "{:>8} waiting, with a new class",
                  judged, judged == 1 ? "" : "s", is_dry_run ? ", and changed nothing" : "", NumberOf(sum, "to_inbox"),
                  NumberOf(sum, "to_junk"), NumberOf(sum, "held"), NumberOf(sum, "reclassed")));
}

}  // namespace

// clang-format off
Subcommand FilterReplaySubcommand() {
  return {"replay", Of<op::FilterReplay>(), {"--dry-run", ""}, ReplayQueue,
      {{"--quiet", "quiet", CommandOption::Kind::kFlag, "Show no progress"}},
      "Use this after changing the filter's settings or training. The running node scores the mail with current DNS "
      "data.\nMail that was released, or put on hold by an administrator, is not changed.\n"
      "{}\nExit codes: 0 done, 1 failed (run it again), 75 the node is not running."};
}
// clang-format on

}  // namespace app
