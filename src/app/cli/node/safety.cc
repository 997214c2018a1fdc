// posthorn safety
#include <string>
#include <vector>

#include <fmt/format.h>

#include "admin/operations/safety/report.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "filter/sender/keys/key_signing.h"

namespace app {
namespace {

namespace json = boost::json;

// The record and the commands are there to be copied, so their lines are not wrapped.
std::string DescribeSafetyItem(const json::object& item) {
  const std::string subject = TextOf(item, "subject");
  std::string text = Printable(TextOf(item, "code") + (subject.empty() ? "" : ": " + subject)) + '\n';
  text += WrapParagraph("  " + TextOf(item, "problem")) + WrapParagraph("  " + TextOf(item, "step"));
  if (const json::object record = ObjectOf(item, "record"); !record.empty()) {
    const std::string type = TextOf(record, "type");
    const std::string value = TextOf(record, "value");
    text += Printable(fmt::format("    {}. {} {}", TextOf(record, "name"), type,
                                  type == "TXT" ? filter::sender::ZoneText(value) : value)) +
            '\n';
  }
  for (const std::string& command : TextsOf(item, "commands")) text += "    " + Printable(command) + '\n';
  return text + '\n';
}

base::Result<> RunSafety(CommandCall* call) {
  ASSIGN_OR_RETURN(const json::object report, call->Call());
  const std::vector<json::object> open = RowsOf(report, "open");
  if (!open.empty()) call->exit_code = kExitFailed;
  std::string text;
  for (const json::object& item : open) text += DescribeSafetyItem(item);
  for (const json::object& note : RowsOf(report, "notes")) text += "note " + DescribeSafetyItem(note);
  text += open.empty() ? "Nothing is open."
                       : fmt::format("{} {} open. Run this again after the steps.", open.size(),
                                     open.size() == 1 ? "item is" : "items are");
  return call->Report(report, text);
}

}  // namespace

// clang-format off
Subcommand SafetySubcommand() {
  return {"safety", Of<op::SafetyShow>(), {"", "--domain example.test", "--json"}, RunSafety, {},
      "{}\nExit codes: 0 nothing is open, 1 an item is open or the report failed."};
}
// clang-format on

}  // namespace app
