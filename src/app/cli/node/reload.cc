// posthorn reload
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "admin/operations/node.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"

namespace app {
namespace {

namespace json = boost::json;

void PrintKeys(const Invocation& invocation, const json::object& answer, std::string_view name, std::string_view what) {
  for (const std::string& key : TextsOf(answer, name)) {
    invocation.Print(Printable(key) + " " + std::string(what) + "\n");
  }
}

// Of a key that no reload changes. A restart changes nothing of a volume that is there.
std::string_view WhenItCounts(std::string_view key) {
  if (key == "volume.size") return "only applies to a new volume: `posthorn mffs grow` makes this one larger";
  if (key == "volume.segment_size") return "only applies to a new volume: this one keeps its own value";
  return "takes effect at the next restart";
}

void PrintReloaded(const Invocation& invocation, const json::object& reloaded) {
  invocation.Print("the configuration and the files that it names are in force\n");
  PrintKeys(invocation, reloaded, "changed", "has changed");
  PrintKeys(invocation, reloaded, "config_differs",
            "differs from the cluster's value, which stays in force: see `posthorn cluster config`");
  for (const std::string& key : TextsOf(reloaded, "need_restart")) {
    invocation.Print(fmt::format("{} has changed in the file, and {}\n", Printable(key), WhenItCounts(key)));
  }
  for (const json::object& warning : RowsOf(reloaded, "warnings")) {
    invocation.Warn("warning: " + Printable(TextOf(warning, "key") + ": " + TextOf(warning, "warning")) + "\n");
  }
}

}  // namespace

// clang-format off
Subcommand ReloadSubcommand() {
  return {"reload", Of<op::Reload>(), {"", "--json"}, PrintWith(PrintReloaded), {},
      "{}\nExit codes: 0 reloaded, 1 failed and nothing was changed."};
}
// clang-format on

}  // namespace app
