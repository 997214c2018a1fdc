// posthorn sieve
#include <istream>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/operations/mail.h"
#include "app/cli/filter/mail_files.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "base/printable.h"
#include "mail/line_ends.h"
#include "mail/text/typed_text.h"
#include "node/sieve/sieve_service.h"
#include "sieve/script.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;
using enum CommandOption::Kind;

// With CRLF, as a delivery would have it.
base::Result<std::string> ReadSavedMail(const std::string& path, std::istream* input) {
  ASSIGN_OR_RETURN(MailFileReader reader, MailFileReader::Open(path, input));
  ASSIGN_OR_RETURN(const std::optional<std::string> saved, reader.NextMail());
  ASSIGN_OR_RETURN(const std::optional<std::string> second, reader.Next());
  if (!saved || second) return base::Error(base::Errc::kInvalid, path + " must hold exactly one mail");
  mail::LineEndNormalizer normalizer;
  std::string text;
  normalizer.Append(*saved, text);
  normalizer.Finish(text);
  return text;
}

Result<std::string> ReadScriptOption(const CommandCall& call) {
  const std::string path = call.Text("script");
  return path == "-" ? node::ReadScript(call.invocation.terminal().in, "standard input") : node::ReadScriptFile(path);
}

Result<> ReportScriptDone(const CommandCall& call, const std::string& done) {
  return call.Report({{"ok", true}}, Printable(done));
}

std::string ActiveCell(const json::object& script, std::string_view name) {
  return FlagOf(script, name) ? "yes" : "";
}

void PrintScript(const Invocation& invocation, const json::object& script) {
  const std::string text = TextOf(script, "text");
  // A user wrote it, so it must not steer the operator's terminal.
  const bool is_terminal = TerminalColumns(invocation.out()) > 0;
  invocation.out() << (is_terminal ? base::ReplaceUnprintable(mail::TextOfFile(text), "?", "\t\n") : text);
}

Result<> StoreScript(CommandCall* call) {
  ASSIGN_OR_RETURN(std::string text, ReadScriptOption(*call));
  ASSIGN_OR_RETURN(admin::ControlClient* const node, call->Node());
  call->arguments.emplace("activate", false);
  RETURN_IF_ERROR(node->CallWithBody(call->operation.name, call->Declared(), {std::move(text)}));
  return ReportScriptDone(*call, fmt::format("stored {}{} for {}", call->Flag("activate") ? "and activated " : "",
                                             call->Text("name"), call->Text("address")));
}

Result<> ChooseScript(CommandCall* call) {
  const std::string name = call->Text("name");
  if (name.empty() && !call->Flag("none")) return base::Error(base::Errc::kInvalid, "name a script, or give --none");
  RETURN_IF_ERROR(call->Call({{"address", call->Text("address")}, {"name", name}}));
  return ReportScriptDone(*call,
                          fmt::format("{} is active for {}", name.empty() ? "no script" : name, call->Text("address")));
}

Result<> DeleteScript(CommandCall* call) {
  RETURN_IF_ERROR(call->Call());
  return ReportScriptDone(*call, fmt::format("removed {} of {}", call->Text("name"), call->Text("address")));
}

Result<> CheckScriptFile(CommandCall* call) {
  ASSIGN_OR_RETURN(const std::string text, ReadScriptOption(*call));
  RETURN_IF_ERROR(sieve::CompileNew(text));
  return ReportScriptDone(*call, "the script is valid");
}

Result<> TryScripts(CommandCall* call) {
  std::vector<std::string> pieces;
  if (!call->Text("script").empty()) {
    ASSIGN_OR_RETURN(pieces.emplace_back(), ReadScriptOption(*call));
    call->arguments["script_bytes"] = pieces.back().size();
  }
  ASSIGN_OR_RETURN(pieces.emplace_back(), ReadSavedMail(call->Text("mail"), call->invocation.terminal().in));
  ASSIGN_OR_RETURN(admin::ControlClient* const node, call->Node());
  ASSIGN_OR_RETURN(const json::object answer, node->CallWithBody(call->operation.name, call->Declared(), pieces));
  TextTable table({{"ACTION"}, {"SCRIPT"}, {"RULE"}, {"REMARK"}});
  for (const json::object& row : RowsOf(answer, "actions")) {
    const std::uint64_t line = NumberOf(row, "line");
    table.AddRow({TextOf(row, "action"), line == 0 ? "(implicit)" : fmt::format("{}:{}", TextOf(row, "script"), line),
                  TextOf(row, "rule"), TextOf(row, "remark")});
  }
  if (!call->PrintsJson(answer)) call->invocation.out() << table.ToString();
  if (!answer.contains("failure")) return {};
  return base::Error(base::Errc::kInvalid, "the script fails: " + TextOf(answer, "failure"));
}

}  // namespace

// clang-format off
Subcommand SieveSubcommand() {
  const CommandOption file{"FILE", "script", kText, "The script; - is standard input"};
  return Group("sieve", "Manage, check and try the Sieve scripts of accounts", {
      {"list", Of<op::SieveList>(), {"alice@example.test"}, Table("scripts", {{"NAME", "name"},
       {"SIZE", "bytes", BytesCell, true}, {"ACTIVE", "active", ActiveCell}}, "there is no script")},
      {"get", Of<op::SieveGet>(), {"alice@example.test main"}, PrintWith(PrintScript)},
      {"put", Of<op::SievePut>(), {"alice@example.test main rules.sieve --activate"}, StoreScript, {file}},
      {"activate", Of<op::SieveActivate>(), {"alice@example.test main"}, ChooseScript, {{"--none", "none", kFlag,
       "Leave no script active", {"NAME"}}}},
      {"remove", Of<op::SieveRemove>(), {"alice@example.test old"}, DeleteScript},
      {"check", About("Check a script file; needs no running node"), {"rules.sieve"}, CheckScriptFile, {file}},
      {"try", Of<op::SieveTry>(), {"alice@example.test mail.eml --script new.sieve"}, TryScripts,
       {{"MAIL", "mail", kText, "A file with one mail; - is standard input"},
       {"--script FILE", "script", kText, "Run this file in place of the active script"}}},
  }, {"put alice@example.test main rules.sieve --activate"});
}
// clang-format on

}  // namespace app
