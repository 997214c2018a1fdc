#include "app/cli/filter/replay.h"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>
#include <fmt/format.h>

#include "app/cli/pages.h"
#include "app/cli/progress_bar.h"

namespace app {

namespace json = boost::json;

namespace {

struct Count {
  std::string_view name;  // In the node's answers.
  std::string_view words;
};
constexpr Count kCounts[] = {{"to_inbox", "released to the INBOX"},
                             {"to_junk", "released to Junk"},
                             {"held", "held"},
                             {"reclassed", "waiting, with a new class"}};

}  // namespace

FilterReplaySubcommand::FilterReplaySubcommand(CLI::App* group, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const replay = group->add_subcommand(
      "replay", "Rescan quarantined and queued mail, and deliver what no longer scores as quarantine");
  replay->add_flag("--dry-run", dry_run_, "Only report what would happen");
  replay->add_flag("--quiet", quiet_, "Show no progress");
  replay->footer(
      "Use this after changing the filter's settings or training. The running node scores the mail with current DNS "
      "data.\n"
      "Mail that was released, or put on hold by an administrator, is not changed.\n"
      "Examples:\n"
      "  posthorn filter replay --dry-run\n"
      "  posthorn filter replay\n"
      "Exit codes: 0 done, 1 failed (run it again), 75 the node is not running.");
  invocation->SetAction(replay, [this] { return Replay(); });
}

int FilterReplaySubcommand::Replay() {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  const base::SystemClock clock;
  std::ostream* const err = invocation_->terminal().err;
  ProgressBar progress(err, StyleFor(err, quiet_), &clock);
  const auto status = node->Call("status", {});
  if (!status) return invocation_->Fail(status.error());
  const std::uint64_t total = NumberOf(ObjectOf(*status, "queue"), "mails");
  std::map<std::string_view, std::uint64_t> counts;
  json::object arguments;
  if (dry_run_) arguments["dry_run"] = true;
  for (std::string next = "-"; !next.empty(); arguments["after"] = next) {
    const auto step = node->Call("filter.replay", arguments);
    if (!step) return invocation_->Fail(step.error());
    for (const std::string_view name : {"examined", "judged", "to_inbox", "to_junk", "held", "reclassed"}) {
      counts[name] += NumberOf(*step, name);
    }
    progress.Update("mails examined", ProgressUnit::kThings, counts["examined"], total);
    next = TextOf(*step, "next");
  }
  progress.Finish();
  if (invocation_->is_json()) {
    json::object answer{{"dry_run", dry_run_}};
    for (const auto& [name, count] : counts) answer[name] = count;
    return invocation_->PrintJson(answer);
  }
  std::ostream& out = invocation_->out();
  out << fmt::format("rescanned {} mail{}{}\n", counts["judged"], counts["judged"] == 1 ? "" : "s",
                     dry_run_ ? ", and changed nothing" : "");
  for (const Count& count : kCounts) out << fmt::format("{:>8} {}\n", counts[count.name], count.words);
  return kExitOk;
}

}  // namespace app
