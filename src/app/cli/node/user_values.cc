// posthorn user values
#include <istream>

#include <fmt/format.h>

#include "admin/operations/mail.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "base/base64.h"
#include "base/printable.h"
#include "store/account_value.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;
using enum CommandOption::Kind;

// One byte more than a value may have is enough for the node to refuse it.
std::string ReadValueFrom(std::istream* in) {
  std::string bytes(store::kValueBytesMax + 1, '\0');
  in->read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(in->gcount()));
  return bytes;
}

std::string PreviewCell(const json::object& value, std::string_view name) {
  return FlagOf(value, "secret") ? "(secret)" : TextOf(value, name);
}

Result<> PrintValue(CommandCall* call) {
  ASSIGN_OR_RETURN(const json::object value,
                   call->Call("user.values.get", {{"address", call->Text("address")}, {"name", call->Text("get")}}));
  if (call->PrintsJson(value)) return {};
  if (FlagOf(value, "secret")) return base::Error(base::Errc::kDenied, "a value below secret/ is never shown");
  ASSIGN_OR_RETURN(const std::string bytes, base::DecodeBase64(TextOf(value, "base64")));
  // A user may have chosen the bytes, so they must not steer the operator's terminal. A file or pipe gets them exactly.
  const bool is_terminal = TerminalColumns(call->invocation.out()) > 0;
  call->invocation.out() << (is_terminal ? base::ReplaceUnprintable(bytes, "?", "\t\n") : bytes);
  return {};
}

Result<> SetOrRemoveValue(CommandCall* call) {
  const bool sets = call->arguments.contains("set");
  json::object arguments{{"address", call->Text("address")}, {"name", call->Text(sets ? "set" : "remove")}};
  if (call->arguments.contains("if_revision")) arguments["if_revision"] = call->arguments.at("if_revision");
  ASSIGN_OR_RETURN(admin::ControlClient* const node, call->Node());
  ASSIGN_OR_RETURN(
      const json::object changed,
      sets ? node->CallWithBody("user.values.set", arguments, {ReadValueFrom(call->invocation.terminal().in)})
           : node->Call("user.values.remove", arguments));
  return call->Report(
      changed, Printable(fmt::format("{} {} of {}; revision {}", sets ? "set" : "removed", TextOf(changed, "name"),
                                     TextOf(changed, "address"), NumberOf(changed, "revision"))));
}

Result<> RunUserValues(CommandCall* call) {
  if (call->arguments.contains("set") || call->arguments.contains("remove")) return SetOrRemoveValue(call);
  if (call->arguments.contains("if_revision"))
    return base::Error(base::Errc::kInvalid, "--if-revision needs --set or --remove");
  if (call->arguments.contains("get")) return PrintValue(call);
  return Table("values",
               {{"NAME", "name"},
                {"SIZE", "bytes", BytesCell, true},
                {"REVISION", "revision"},
                {"BEGINS WITH", "preview", PreviewCell}},
               "there is no value")(call);
}

}  // namespace

// clang-format off
Subcommand UserValuesSubcommand() {
  return {"values", Of<op::UserValues>("List, show, set or remove the values stored with an account"),
      {"alice@example.test", "alice@example.test --set site/office < file", "alice@example.test --remove site/office"},
      RunUserValues, {{"--get NAME", "get", kText, "Print this value; those below secret/ are never shown",
      {"--prefix", "--set", "--remove"}}, {"--set NAME", "set", kText, "Set this value to the bytes of standard input",
      {"--prefix", "--remove"}}, {"--remove NAME", "remove", kText, "Remove this value", {"--prefix"}},
      {"--if-revision NUMBER", "if_revision", kInteger,
      "Change it only if it has this revision; 0: if it does not exist"}}};
}
// clang-format on

}  // namespace app
