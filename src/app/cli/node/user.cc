// posthorn user
#include <string_view>
#include <utility>

#include <boost/json/value_to.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/operations/access.h"
#include "admin/operations/accounts.h"
#include "admin/operations/compliance.h"
#include "app/cli/accounts/guided_steps.h"
#include "app/cli/accounts/selection.h"
#include "app/cli/password.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "base/counted.h"
#include "base/size.h"
#include "node/config/config.h"
#include "node/config/password_file.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;

std::string ReadableLimit(const json::object& account, std::string_view name) {
  const std::uint64_t limit = NumberOf(account, name);
  if (limit == 0) return "none";
  return name == "bytes_max" ? ReadableBytes(limit) : std::to_string(limit);
}

// "2.0 GiB (its own)"
std::string LimitText(const json::object& account, std::string_view name) {
  return ReadableLimit(account, name) +
         (FlagOf(account, "own_" + std::string(name)) ? " (its own)" : " (as configured)");
}

// "2.0 GiB", "2.0 GiB, 1000 mails"
std::string LimitsText(const json::object& account, std::string_view /*name*/) {
  std::string text;
  if (NumberOf(account, "bytes_max") > 0) text = ReadableLimit(account, "bytes_max");
  if (NumberOf(account, "mails_max") > 0) {
    text += (text.empty() ? "" : ", ") + base::Counted(NumberOf(account, "mails_max"), "mail");
  }
  return text.empty() ? "-" : text;
}

std::string UsedText(const json::object& account, std::string_view name) {
  if (NumberOf(account, "bytes_max") + NumberOf(account, "mails_max") == 0) return "-";
  return std::to_string(NumberOf(account, name)) + "%";
}

// Connects first, so that nobody types a password for a node that is not there.
Result<json::object> CallWithPassword(CommandCall* call) {
  RETURN_IF_ERROR(call->Node());
  if (call->Flag("no_password")) return call->Call();
  ASSIGN_OR_RETURN(std::string password, call->Flag("password_stdin")
                                             ? node::ReadPasswordLine(call->invocation.terminal().in)
                                             : AskForPassword(Printable(call->Text("address"))));
  ASSIGN_OR_RETURN(password, node::CheckNewPassword(std::move(password)));
  call->arguments["password"] = password;
  return call->Call();
}

// `done` is the first line, and may be empty.
Result<> ReportEnded(const CommandCall& call, const json::object& result, const std::string& done) {
  if (call.PrintsJson(result)) return {};
  call.invocation.out() << done;
  if (const std::uint64_t ended = NumberOf(result, "sessions_ended"); ended > 0) {
    call.invocation.out() << "ended " << base::Counted(ended, "session") << '\n';
  }
  call.PrintWarnings(result);
  return {};
}

Result<> AddUser(CommandCall* call) {
  ASSIGN_OR_RETURN(const json::object account, CallWithPassword(call));
  if (call->PrintsJson(account)) return {};
  const std::string address = TextOf(account, "address");
  call->invocation.out() << "added " << address << '\n';
  call->PrintWarnings(account);
  return {};
}

Result<> SetUserPassword(CommandCall* call) {
  ASSIGN_OR_RETURN(const json::object account, CallWithPassword(call));
  std::string done = "the password of " + TextOf(account, "address") + " is set\n";
  if (const std::uint64_t revoked = NumberOf(account, "app_passwords_revoked"); revoked > 0)
    done += fmt::format("app passwords revoked: {}\n", revoked);
  return ReportEnded(*call, account, done);
}

Result<> RemoveUser(CommandCall* call) {
  RETURN_IF_ERROR(call->Node());
  RETURN_IF_ERROR(call->Confirm("Remove " + call->Text("address") +
                                (call->Flag("purge") ? " and all its mail for good?" : " and all its mail?")));
  ASSIGN_OR_RETURN(const json::object removed, call->Call());
  std::string done = "removed " + TextOf(removed, "address") + '\n';
  if (const std::uint64_t days = NumberOf(removed, "kept_days"); days > 0)
    done +=
        fmt::format("`posthorn user undelete {}` brings it back within {} days\n", TextOf(removed, "address"), days);
  return ReportEnded(*call, removed, done);
}

Result<> SpreadUsersArchive(CommandCall* call) {
  RETURN_IF_ERROR(call->Node());
  RETURN_IF_ERROR(call->Confirm("Spread " + call->Text("address") +
                                " for good? Its logins and Sieve scripts will not see the new copies."));
  ASSIGN_OR_RETURN(const json::object spread, call->Call());
  return call->Report(spread, fmt::format("new copies for {} go to {} shards; `posthorn compliance search` finds them",
                                          Printable(TextOf(spread, "address")), TextsOf(spread, "shards").size()));
}

Result<> KickUser(CommandCall* call) {
  ASSIGN_OR_RETURN(const json::object kicked, call->Call());
  const bool had_none = NumberOf(kicked, "sessions_ended") == 0;
  return ReportEnded(*call, kicked, had_none ? TextOf(kicked, "address") + " has no session\n" : "");
}

Result<> ListSessions(CommandCall* call) {
  ASSIGN_OR_RETURN(admin::ControlClient* const node, call->Node());
  TextTable table({{"ADDRESS"}, {"PROTOCOL"}, {"CLIENT"}, {"TLS"}, {"SINCE"}, {"NODE"}});
  std::uint64_t silent_nodes = 0;
  PagedCommand paged{
      .command = call->operation.name, .rows = "sessions", .page_size = 1000, .arguments = call->Declared()};
  paged.on_page = [&](const json::object& page) {
    silent_nodes = std::max(silent_nodes, NumberOf(page, "silent_nodes"));
  };
  RETURN_IF_ERROR(ForEachRow(node, paged, [&](const json::object& session) {
    if (call->PrintsJson(session)) return;
    std::string login = TextOf(session, "address");
    if (session.contains("administrator")) login += '*' + TextOf(session, "administrator");
    table.AddRow({login, TextOf(session, "protocol"), TextOf(session, "client"), FlagOf(session, "tls") ? "yes" : "no",
                  TimeCell(session, "since"), TextOf(session, "node")});
  }));
  if (!call->invocation.is_json())
    call->invocation.out() << (table.size() == 0 ? "no session is logged in\n" : table.ToString());
  call->PrintWarnings({{"sessions", json::array()}, {"silent_nodes", silent_nodes}});
  return {};
}

Result<> ShowOrSetQuota(CommandCall* call) {
  RETURN_IF_ERROR(call->Node());
  if (const std::string size = call->Text("bytes_max"); !size.empty() && size != "none" && size != "default") {
    ASSIGN_OR_RETURN(const std::uint64_t bytes, base::ParseSize(size));
    call->arguments["bytes_max"] = std::to_string(bytes);
  }
  ASSIGN_OR_RETURN(const json::object account, call->Call());
  const std::string used = UsedText(account, "percent");
  return call->Report(account, fmt::format("{} has {}, {}\nsize   {}\nmails  {}{}", TextOf(account, "address"),
                                           base::Counted(NumberOf(account, "mails"), "mail"),
                                           BytesCell(account, "bytes"), LimitText(account, "bytes_max"),
                                           LimitText(account, "mails_max"), used == "-" ? "" : "\nused   " + used));
}

std::string ScramCell(const json::object& account, std::string_view name) {
  return FlagOf(account, name) ? "yes" : "no";
}

std::string LockedCell(const json::object& account, std::string_view name) {
  if (FlagOf(account, "offboarded")) return "offboarded";
  return FlagOf(account, name) ? "locked" : "";
}

Result<> ListUsers(CommandCall* call) {
  const char* const none =
      call->arguments.empty() ? "there is no account yet; `posthorn user add` creates one" : "there is no such account";
  return Table("accounts",
               {{"ADDRESS", "address"},
                {"MAILS", "mails", nullptr, true},
                {"SIZE", "bytes", BytesCell, true},
                {"QUOTA", "", LimitsText, true},
                {"USED", "percent", UsedText, true},
                {"SCRAM", "scram", ScramCell},
                {"", "locked", LockedCell}},
               none)(call);
}

}  // namespace

// clang-format off
Subcommand UserSubcommand() {
  const CommandOption from_stdin{"--password-stdin", "password_stdin", CommandOption::Kind::kFlag,
      "Read the password from the first line of standard input"};
  CommandOption unless_none = from_stdin;
  unless_none.excludes = {"--no-password"};
  const std::vector<const char*> with_password{"alice@example.test",
      "alice@example.test --password-stdin < password-file"};
  std::vector<Subcommand> commands{
      {"add", Of<op::UserAdd>("Create an account; asks for its password"), with_password, AddUser, {unless_none}},
      {"passwd", Of<op::UserPasswd>("Change an account's password and end its sessions; asks for the password"),
       with_password, SetUserPassword, {from_stdin}},
      {"remove", Of<op::UserRemove>(), {"alice@example.test", "alice@example.test --purge --yes"}, RemoveUser, {YesOption()}},
      {"quota", Of<op::UserQuota>(),
       {"alice@example.test", "alice@example.test --bytes 2GiB --mails none", "alice@example.test --bytes default"},
       ShowOrSetQuota},
      UserListSubcommand(ListUsers),
      ChangeManySubcommand(),
      UserValuesSubcommand(),
      {"sessions", Of<op::UserSessions>(), {"", "alice@example.test --json"}, ListSessions},
      {"kick", Of<op::UserKick>(), {"alice@example.test"}, KickUser},
      {"spread-archive", Of<op::UserSpreadArchive>(), {"archive@example.test"}, SpreadUsersArchive, {YesOption()}},
  };
  AppendPersonSubcommands(&commands);
  AppendGuidedStepSubcommands(&commands);
  AppendRecoverySubcommands(&commands);
  const std::vector<HelpTopic> topics{
      {"Daily work", {"list", "show", "overview", "add", "passwd", "set", "quota", "lock", "unlock", "rename"}},
      {"Sessions, security and recovery",
       {"sessions", "kick", "secure", "reset-second-factor", "invite", "recovery", "set-recovery"}},
      {"People who leave", {"offboard", "handover", "remove", "removed", "undelete", "purge", "erase", "erasures"}},
      {"Bulk changes and scripts", {"import", "check-passwords", "change-many", "values", "spread-archive"}},
      {"Addresses that are reused in a directory", {"waiting", "same-person", "new-person"}},
  };
  return Group("user", "Manage accounts: add, import, passwd, lock, rename, remove, erase, list and more",
      ByTopic(std::move(commands), topics), {"add alice@example.test"});
}
// clang-format on

}  // namespace app
