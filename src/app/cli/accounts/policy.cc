// posthorn policy, and the commands for invitations and recovery addresses.
#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/serialize.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/operations/policies.h"
#include "app/cli/accounts/import_file.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "mail/text/charset.h"
#include "mail/text/typed_text.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;

// Calls the operation of the site, or its twin for the domain or the account that an option names.
Result<json::object> CallForHolder(CommandCall* call, std::string name, json::object arguments) {
  if (arguments.contains("domain")) name += "_domain";
  if (arguments.contains("address")) name += "_account";
  return call->Call(name, std::move(arguments));
}

Result<json::object> ReadPolicyOfHolder(CommandCall* call) {
  json::object holder;
  for (const char* const name : {"domain", "address"}) {
    if (call->arguments.contains(name)) holder[name] = call->arguments.at(name);
  }
  return CallForHolder(call, std::string(op::PolicyShow::kDeclaration.name), std::move(holder));
}

// Replaces each argument NAME_file by the argument NAME with the text of that file.
Result<> ReadPolicyFiles(CommandCall* call) {
  for (const op::Argument& argument : call->operation.arguments) {
    const std::string option = fmt::format("{}_file", argument.name);
    if (!call->arguments.contains(option)) continue;
    const std::string path = call->Text(option);
    const base::Error too_long(base::Errc::kInvalid,
                               fmt::format("it has more than {} KiB", op::kPolicyTextBytesMax >> 10));
    ASSIGN_OR_RETURN(std::string bytes,
                     ReadImportFile(call->invocation, path,
                                    [&too_long](const std::string&) -> Result<> { return base::Error(too_long); }));
    const std::string text = mail::TextOfFile(std::move(bytes));
    if (text.contains('\0'))
      return base::Error(base::Errc::kInvalid, fmt::format("{} is not a text file; save it as UTF-8", path));
    call->arguments[argument.name] = text;
    call->arguments.erase(option);
  }
  return {};
}

// The table has the beginning of a long text, and --json has all of it.
std::string PolicyCell(const json::value& value) {
  constexpr std::size_t kShownBytesMax = 48;
  if (!value.is_string()) return value == 0 ? "none" : json::serialize(value);
  const std::string_view text = value.get_string();
  std::size_t end = std::min({text.find('\n'), text.size(), kShownBytesMax});
  while (!mail::IsValidUtf8(text.substr(0, end))) --end;
  return fmt::format("{}{}", text.substr(0, end), end < text.size() ? " ..." : "");
}

std::string OptionOfSetting(std::string name) {
  std::ranges::replace(name, '_', '-');
  return name;
}

std::string SourceOfSetting(const json::object& setting) {
  const std::string name = TextOf(setting, "name");
  const bool has_key = name.ends_with("_per_hour") || name == "from_check";
  const std::string source = TextOf(setting, "source");
  if (source == "configuration" && !has_key) return "default";
  return FlagOf(setting, "exception") ? source + ", as an exception" : source;
}

std::string PolicyTable(const json::object& policy) {
  TextTable table({{"SETTING"}, {"VALUE"}, {"SET BY"}});
  for (const json::object& setting : RowsOf(policy, "settings")) {
    const std::string name = TextOf(setting, "name");
    table.AddRow({OptionOfSetting(name), PolicyCell(policy.at("effective").at(name)), SourceOfSetting(setting)});
  }
  return table.ToString();
}

// Lists the settings whose own or effective value differs, so also those that only follow another, as `jmap` follows
// `imap`.
std::string PolicyChangesTable(const json::object& before, const json::object& after) {
  TextTable table({{"SETTING"}, {"BEFORE"}, {"AFTER"}, {"SET BY"}});
  for (const json::object& setting : RowsOf(after, "settings")) {
    const std::string name = TextOf(setting, "name");
    const json::value* const old = before.at("effective").as_object().if_contains(name);
    if (old == nullptr) continue;  // A node of an older release has answered the first call.
    const json::value& value = after.at("effective").at(name);
    if (*old == value && before.at(name) == after.at(name)) continue;
    table.AddRow({OptionOfSetting(name), PolicyCell(*old), PolicyCell(value), SourceOfSetting(setting)});
  }
  return table.size() == 0 ? "the policy has these values already\n" : table.ToString();
}

Result<> ShowPolicyOfHolder(CommandCall* call) {
  ASSIGN_OR_RETURN(const json::object policy, ReadPolicyOfHolder(call));
  if (!call->PrintsJson(policy)) call->invocation.out() << PolicyTable(policy);
  return {};
}

std::string_view SentenceOfEffect(std::string_view effect) {
  if (effect == "must_enrol") return "must add a second factor";
  if (effect == "needs_app_password") return "needs app passwords in mail clients";
  if (effect == "loses_network") return "can log in from fewer networks";
  return effect == "loses_protocol" ? "loses a protocol" : effect;
}

std::string AffectedTable(const json::object& preview) {
  TextTable table({{"ADDRESS"}, {"EFFECT"}});
  for (const json::object& row : RowsOf(preview, "affected")) {
    std::vector<std::string> effects;
    for (const std::string& effect : TextsOf(row, "effects")) effects.emplace_back(SentenceOfEffect(effect));
    if (row.contains("enrol_by")) effects.front() += " by " + TimeCell(row, "enrol_by");
    table.AddRow({TextOf(row, "address"), fmt::format("{}", fmt::join(effects, "; "))});
  }
  return fmt::format("\n{}nothing was changed; accounts whose logins would change: {}\n",
                     table.size() == 0 ? "" : table.ToString(), table.size());
}

Result<> SetPolicyOfHolder(CommandCall* call) {
  RETURN_IF_ERROR(ReadPolicyFiles(call));
  ASSIGN_OR_RETURN(const json::object before, ReadPolicyOfHolder(call));
  const std::string name(call->operation.name);
  ASSIGN_OR_RETURN(json::object result, CallForHolder(call, name, call->arguments));
  while (result.contains("next")) {
    call->arguments["after"] = result.at("next");
    json::array affected = std::move(result.at("affected").as_array());
    ASSIGN_OR_RETURN(result, CallForHolder(call, name, call->arguments));
    for (json::value& row : result.at("affected").as_array()) affected.push_back(std::move(row));
    result["affected"] = std::move(affected);
  }
  if (call->PrintsJson(result)) return {};
  call->invocation.out() << PolicyChangesTable(before, result) << (call->Flag("dry_run") ? AffectedTable(result) : "");
  call->PrintWarnings(result);
  return {};
}

Result<> PreviewPolicyFooter(CommandCall* call) {
  ASSIGN_OR_RETURN(const json::object footer, call->Call(std::string(call->operation.name), call->arguments));
  if (call->PrintsJson(footer)) return {};
  const std::string html = TextOf(footer, "html");
  call->invocation.out() << (html.empty() ? "none\n"
                                          : fmt::format("{}\n\nIn HTML:\n{}\n", TextOf(footer, "text"), html));
  return {};
}

std::string TellOfInvitation(const json::object& invitation) {
  const std::string sent_to = TextOf(invitation, "sent_to");
  return fmt::format("{}\nit works once, until {}; {}", TextOf(invitation, "link"), TimeCell(invitation, "expires"),
                     sent_to.empty() ? "hand it to the user yourself" : "it was mailed to " + sent_to);
}

}  // namespace

// clang-format off
Subcommand PolicySubcommand() {
  const std::vector<CommandOption> holder{
      {"--domain DOMAIN", "domain", CommandOption::Kind::kText, "That of a domain, in place of the site's"},
      {"--account ADDRESS", "address", CommandOption::Kind::kText, "That of one account", {"--domain"}}};
  const auto file = [](const char* spelling, const char* argument, const char* replaced) {
    return CommandOption{spelling, argument, CommandOption::Kind::kText, "The same option, with its text in a file", {replaced}};
  };
  std::vector<CommandOption> changes = holder;
  changes.insert(changes.end(), {
      file("--footer-text-file FILE", "footer_text_file", "--footer-text"),
      file("--footer-html-file FILE", "footer_html_file", "--footer-html"),
      file("--signature-text-file FILE", "signature_text_file", "--signature-text"),
      file("--signature-html-file FILE", "signature_html_file", "--signature-html")});
  return Group("policy", "Set the rules for logins, passwords, forwarding, sending, receiving and footers", {
      {"show", Of<op::PolicyShow>("Show the policy of the site, a domain or an account, and what is inherited"),
       {"", "--account alice@example.test"}, ShowPolicyOfHolder, holder},
      {"set", Of<op::PolicySet>("Change a policy; the value `inherit` removes a setting"),
       {"--second-factor everybody --dry-run", "--domain example.test --forwarding forbidden",
        "--account scanner@example.test --imap forbidden --mails-per-hour 20",
        "--account news@example.test --recipients-per-hour 50000 --exception"}, SetPolicyOfHolder, changes},
      {"preview", Of<op::PolicyPreview>(), {"alice@example.test", "alice@example.test --text 'Sent by {name}'"},
       PreviewPolicyFooter},
  });
}

void AppendRecoverySubcommands(std::vector<Subcommand>* commands) {
  const std::vector<ListColumn> recovery{{"address", "address"}, {"recovery address", "recovery_address"},
      {"confirmed", "confirmed"}, {"invited until", "invitation_expires", TimeCell}};
  commands->insert(commands->end(), {
      {"invite", Of<op::UserInvite>(), {"alice@example.test --to alice@home.example", "alice@example.test --days 2"},
       Tell(TellOfInvitation), {},
       "For many users, see --invite of `posthorn user change-many` and `posthorn user import`.\n\n{}"},
      {"recovery", Of<op::UserRecovery>(), {"alice@example.test"}, Show(recovery)},
      {"set-recovery", Of<op::UserSetRecovery>(), {"alice@example.test alice@home.example", "alice@example.test ''"},
       Show(recovery)},
  });
}
// clang-format on

}  // namespace app
