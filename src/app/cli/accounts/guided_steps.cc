#include "app/cli/accounts/guided_steps.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/operations/guided_steps.h"
#include "admin/operations/overview.h"
#include "app/cli/pages.h"
#include "app/cli/progress_bar.h"
#include "app/cli/text.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;

// "{0}" stands for the items, and "{1}" for the count.
constexpr auto kActionTexts = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"lock", "lock the account"},
    {"convert", "make it a team, which has no password"},
    {"password", "set a new password"},
    {"sessions", "end the sessions of mail clients: {1}, from {0}"},
    {"console_logins", "end the logins to the console and the API: {1}"},
    {"app_passwords", "revoke the app passwords: {0}"},
    {"tokens", "revoke its tokens: {0}"},
    {"created_tokens", "revoke the tokens that it has created: {0}"},
    {"role", "take the role {0} away"},
    {"queue", "put its mail in the queue on hold: {1}; see `posthorn queue list --account {0}`"},
    {"scheduled", "hold its scheduled mail: {1}; see `posthorn scheduled list {0}`"},
    {"second_factors", "remove the second factors that were added lately: {0}"},
    {"feeds", "revoke the feeds of the calendars {0}"},
    {"calendars_given", "revoke the rights on its calendars and address books of {0}"},
    {"calendars_held", "take its rights away on the calendars and address books of {0}"},
    {"recovery_codes", "revoke the recovery codes"},
    {"recovery_address", "remove the recovery address and the open password links: {0}"},
    {"invitations", "end any invitations and recovery addresses that it has set for others"},
    {"identities",
     "reset the names, signatures, Reply-To and Bcc of its identities, with a copy in its INBOX if possible: {1}"},
    {"senders", "remove these from its allowlist (good), blocklist (bad) and consent to remote images: {0}"},
    {"rules", "deactivate its rules and automatic reply; `posthorn sieve get` shows them as the scripts {0}"},
    {"forwarding", "stop the forwarding to {0}"},
    {"lists", "take it off the lists {0}"},
    {"list_members", "remove the outside members that it has lately added to lists: {0}"},
    {"aliases", "take it out of the aliases {0}"},
    {"rights_held", "take its rights away on {0}"},
    {"rights_given", "revoke the rights of {0}"},
    {"send_as", "stop it from sending as {0}"},
    {"meetings", "make {0} the organizer of its meetings: {1}"},
    {"cancel_meetings", "cancel its meetings: {1}"},
    {"share", "let {0} read its folders"},
    {"forward", "forward new mail to {0}"},
    {"reply", "answer new mail automatically"},
    {"handover", "copy its mail to {0}; messages: {1}"},
    {"remove", "remove the account"},
});

std::string LineOfAction(const json::object& action) {
  const std::string name = TextOf(action, "action");
  const std::string items = fmt::format("{}", fmt::join(TextsOf(action, "items"), ", "));
  const auto* const known = std::ranges::find(kActionTexts, name, [](const auto& row) { return row.first; });
  std::string line =
      known == kActionTexts.end() ? name : fmt::format(fmt::runtime(known->second), items, NumberOf(action, "count"));
  if (name == "remove" && !items.empty()) line += ", with its aliases " + items;
  if (name == "identities" && !items.empty()) line += " (" + items + ")";
  if (action.contains("error")) line = fmt::format("FAILED: {} ({})", line, TextOf(action, "error"));
  return "  " + Printable(line) + "\n";
}

// Follows "next", and joins the reports.
Result<json::object> CallUntilDone(CommandCall* call) {
  ProgressBar bar(call->invocation, call->invocation.is_json());
  json::object arguments = call->Declared();
  json::array actions;
  json::array warnings;
  for (std::uint64_t mails = 0;;) {
    ASSIGN_OR_RETURN(json::object report, call->Call(arguments));
    std::ranges::move(report["actions"].as_array(), std::back_inserter(actions));
    std::ranges::move(report["warnings"].as_array(), std::back_inserter(warnings));
    if (!report.contains("next")) {
      bar.Finish();
      report["actions"] = std::move(actions);
      report["warnings"] = std::move(warnings);
      report.erase("handover");
      return report;
    }
    const json::object batch = ObjectOf(report, "handover");
    mails += NumberOf(batch, "mails");
    bar.Update("copying", ProgressUnit::kThings, mails, NumberOf(batch, "total"));
    arguments["after"] = TextOf(report, "next");
  }
}

Result<> RunGuidedStep(CommandCall* call) {
  if (!call->Flag("dry_run") && !call->Flag("yes")) {
    json::object arguments = call->Declared();
    arguments["dry_run"] = true;
    ASSIGN_OR_RETURN(const json::object preview, call->Call(std::move(arguments)));
    if (!call->invocation.is_json()) PrintStepReport(call->invocation, preview);
    RETURN_IF_ERROR(call->Confirm("Do this?"));
  }
  ASSIGN_OR_RETURN(const json::object report, CallUntilDone(call));
  if (!call->PrintsJson(report)) PrintStepReport(call->invocation, report);
  if (!FlagOf(report, "failed")) return {};
  return base::Error(base::Errc::kBusy, "not all actions have succeeded; run the command again");
}

// A cell that joins the rows of a list, each as `describe` gives it.
template <std::string (*Describe)(const json::object&)>
std::string JoinedRowsCell(const json::object& result, std::string_view name) {
  std::vector<std::string> texts;
  for (const json::object& row : RowsOf(result, name)) texts.push_back(Describe(row));
  return fmt::format("{}", fmt::join(texts, ", "));
}

std::string NameOfRow(const json::object& row) {
  return TextOf(row, "name");
}

std::string RightsOfRow(const json::object& row) {
  const std::string folder = TextOf(row, "folder");
  return fmt::format("{}{}{} ({}{}{})", TextOf(row, "owner"), TextOf(row, "user"), TextOf(row, "group"), folder,
                     folder.empty() ? "" : ": ", TextOf(row, "rights"));
}

std::string ForwardOfRow(const json::object& row) {
  return fmt::format("{} ({})", TextOf(row, "to"), TextOf(row, "source"));
}

std::string SessionOfRow(const json::object& row) {
  const std::string who = row.contains("administrator")
                              ? fmt::format(" ({} as {})", TextOf(row, "administrator"), TextOf(row, "address"))
                              : "";
  return fmt::format("{} from {}{}", TextOf(row, "protocol"), TextOf(row, "client"), who);
}

}  // namespace

void PrintStepReport(const Invocation& invocation, const json::object& report) {
  std::string text = Printable(fmt::format("{} {}:", FlagOf(report, "dry_run") ? "To do for" : "Done for",
                                           TextOf(report, "address"))) +
                     "\n";
  for (const json::object& action : RowsOf(report, "actions")) text += LineOfAction(action);
  if (report.contains("password"))
    text += fmt::format("The new password, which is shown only now: {}\n", TextOf(report, "password"));
  invocation.Print(text);
  for (const std::string& warning : TextsOf(report, "warnings"))
    invocation.Warn("warning: " + Printable(warning) + "\n");
}

// clang-format off
void AppendGuidedStepSubcommands(std::vector<Subcommand>* commands) {
  commands->insert(commands->end(), {
      {"overview", Of<op::UserOverview>(), {"alice@example.test"}, Show({{"address", "address"}, {"locked", "locked"},
       {"offboarded", "offboarded"},
       {"role", "role"}, {"domains", "domains"}, {"second factor", "second_factor"}, {"aliases", "aliases"},
       {"shared aliases", "shared_aliases"}, {"aliases in files", "configured_aliases"}, {"lists", "lists"},
       {"runs the lists", "owned_lists"},
       {"has rights on", "reaches", JoinedRowsCell<RightsOfRow>}, {"shared with", "grants", JoinedRowsCell<RightsOfRow>},
       {"shared with groups", "groups", JoinedRowsCell<RightsOfRow>}, {"search right", "search_right"},
       {"may send as", "send_as"},
       {"may be sent as by", "sent_as_by"}, {"forwards to", "forwarding", JoinedRowsCell<ForwardOfRow>},
       {"app passwords", "app_passwords", JoinedRowsCell<NameOfRow>},
       {"sessions", "sessions", JoinedRowsCell<SessionOfRow>}, {"console logins", "console_logins", LimitCell},
       {"tokens", "tokens", JoinedRowsCell<NameOfRow>},
       {"tokens created", "created_tokens", JoinedRowsCell<NameOfRow>},
       {"nodes left out", "silent_nodes", LimitCell}})},
      {"offboard", Of<op::UserOffboard>(), {"alice@example.test --dry-run",
       "alice@example.test --share-with bob@example.test --reply 'Please write to bob@example.test.'",
       "alice@example.test --meetings-to bob@example.test",
       "alice@example.test --hand-over-to bob@example.test --forward-to bob@example.test --remove"}, RunGuidedStep,
       {YesOption()}},
      {"secure", Of<op::UserSecure>(), {"alice@example.test --dry-run", "alice@example.test --yes"}, RunGuidedStep,
       {YesOption()}},
  });
}
// clang-format on

}  // namespace app
