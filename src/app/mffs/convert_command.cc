// posthorn mffs convert: has the running nodes pack their existing mail. docs/reference/storage.md
#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "app/cli/progress_bar.h"
#include "app/cli/text.h"
#include "app/mffs/commands.h"

namespace app {

namespace json = boost::json;

namespace {

constexpr std::chrono::milliseconds kConversionPollInterval{250};

std::uint64_t SumOverNodes(const json::object& status, std::string_view member) {
  std::uint64_t sum = 0;
  for (const json::object& node : RowsOf(status, "nodes")) sum += NumberOf(node, member);
  return sum;
}

bool IsAnyNodeConverting(const json::object& status) {
  return std::ranges::any_of(RowsOf(status, "nodes"),
                             [](const json::object& node) { return TextOf(node, "state") == "running"; });
}

std::string NameOfConvertingNode(const json::object& node) {
  const std::uint64_t number = NumberOf(node, "node");
  return (number == 0 ? "" : std::to_string(number) + " ") + TextOf(node, "hostname");
}

std::string ObstacleSentence(const json::object& node) {
  return fmt::format("{} is not packing mail: {}", Printable(NameOfConvertingNode(node)),
                     Printable(TextOf(node, "obstacle")));
}

// Until no node that answers is converting any more.
base::Result<json::object> WatchConversion(CommandCall* call) {
  ProgressBar bar(call->invocation, call->invocation.is_json());
  std::set<std::string> reported;
  for (;;) {
    ASSIGN_OR_RETURN(json::object status, call->Call("volume.conversion", call->Declared()));
    if (!IsAnyNodeConverting(status)) return status;
    for (const json::object& node : RowsOf(status, "nodes")) {
      if (TextOf(node, "state") != "running" || !node.contains("obstacle")) continue;
      const std::string obstacle = ObstacleSentence(node);
      if (!reported.insert(obstacle).second) continue;
      bar.Finish();
      call->invocation.Warn(obstacle + "; it keeps trying\n");
    }
    bar.Update("convert", ProgressUnit::kBytes, SumOverNodes(status, "done_bytes"),
               SumOverNodes(status, "total_bytes"));
    std::this_thread::sleep_for(kConversionPollInterval);
  }
}

void PrintConversion(const Invocation& invocation, const json::object& status) {
  constexpr auto kRight = TextTable::Align::kRight;
  TextTable table({{"NODE"},
                   {"STATE"},
                   {"EXAMINED", kRight},
                   {"OF", kRight},
                   {"CONVERTED", kRight},
                   {"DAMAGED", kRight},
                   {"NEW MAIL PENDING", kRight}});
  std::string obstacles;
  for (const json::object& node : RowsOf(status, "nodes")) {
    const std::string state = TextOf(node, "state");
    table.AddRow({NameOfConvertingNode(node), state == "not_started" ? "not started" : state,
                  BytesCell(node, "done_bytes"), BytesCell(node, "total_bytes"),
                  std::to_string(NumberOf(node, "converted")), std::to_string(NumberOf(node, "damaged")),
                  std::to_string(NumberOf(node, "pending"))});
    if (node.contains("obstacle")) obstacles += ObstacleSentence(node) + "\n";
  }
  invocation.Print(table.ToString() + obstacles);
  if (SumOverNodes(status, "damaged") > 0) {
    invocation.Print("damaged messages were left as they are; `posthorn mffs scrub` names them\n");
  }
}

}  // namespace

base::Result<> MffsConvert(CommandCall* call) {
  const bool begins = !call->Flag("status") && !call->Flag("stop") && !call->Flag("watch");
  const char* const other = call->Flag("stop") ? "volume.convert_stop" : "volume.conversion";
  ASSIGN_OR_RETURN(json::object status, begins ? call->Call() : call->Call(other, call->Declared()));
  if (call->Flag("watch") || (begins && !call->Flag("detach"))) {
    ASSIGN_OR_RETURN(status, WatchConversion(call));
  }
  if (SumOverNodes(status, "damaged") > 0 || NumberOf(status, "silent_nodes") > 0) call->exit_code = kExitWarnings;
  if (call->PrintsJson(status)) return {};
  PrintConversion(call->invocation, status);
  call->PrintWarnings(status);
  return {};
}

}  // namespace app
