#include "app/cli/node/user.h"

#include <string_view>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <boost/json/value_to.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cli/pages.h"
#include "app/cli/password.h"
#include "app/cli/text.h"
#include "base/size.h"
#include "node/config/config.h"
#include "node/config/password_file.h"

namespace app {

namespace json = boost::json;
using base::Result;

namespace {

// "2GiB" as the node wants it; the words stay.
Result<std::string> LimitArgument(const std::string& text) {
  if (text == "none" || text == "default") return text;
  ASSIGN_OR_RETURN(const std::uint64_t bytes, base::ParseSize(text));
  return std::to_string(bytes);
}

std::string ReadableLimit(const json::object& account, std::string_view name) {
  const std::uint64_t limit = NumberOf(account, name);
  if (limit == 0) return "none";
  return name == "bytes_max" ? ReadableBytes(limit) : std::to_string(limit);
}

// "2.0 GiB (its own)"
std::string LimitText(const json::object& account, std::string_view name) {
  const auto* const own = account.if_contains("own_" + std::string(name));
  const bool is_own = own != nullptr && own->is_bool() && own->get_bool();
  return ReadableLimit(account, name) + (is_own ? " (its own)" : " (as configured)");
}

// "2.0 GiB", "2.0 GiB, 1000 mails"
std::string LimitsText(const json::object& account) {
  std::string text;
  if (NumberOf(account, "bytes_max") > 0) text = ReadableLimit(account, "bytes_max");
  if (NumberOf(account, "mails_max") > 0) {
    text += (text.empty() ? "" : ", ") + ReadableLimit(account, "mails_max") + " mails";
  }
  return text.empty() ? "-" : text;
}

std::string UsedText(const json::object& account) {
  if (NumberOf(account, "bytes_max") + NumberOf(account, "mails_max") == 0) return "-";
  return std::to_string(NumberOf(account, "percent")) + "%";
}

constexpr const char* kSilentNodesRecheck = "a node that is cut off ends these sessions when it can read the account";

std::string WarningOfSilentNodes(std::uint64_t count, std::string_view consequence) {
  if (count == 0) return {};
  return fmt::format("warning: {} of the cluster's nodes did not answer; {}; see `posthorn cluster status`\n", count,
                     consequence);
}

std::string WarningOfAliases(const json::object& removed) {
  const std::vector<std::string> named = TextsOf(removed, "aliases");
  if (named.empty()) return {};
  const std::uint64_t count = NumberOf(removed, "alias_count");
  const std::string more = count > named.size() ? fmt::format(" and {} more", count - named.size()) : "";
  return Printable(fmt::format(
             "warning: these addresses still lead to it: {}{}; use `posthorn alias remove` or `posthorn list remove`, or change the tables or mail.postmaster, "
             "and reload (`posthorn config check` names the lines)",
             fmt::join(named, ", "), more)) +
         '\n';
}

}  // namespace

UserSubcommands::UserSubcommands(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const group =
      root->add_subcommand("user", "Manage accounts: add, import, passwd, lock, rename, remove, erase, list and more");
  group->require_subcommand(1);
  group->footer("Example:\n  posthorn user add alice@example.test");
  CLI::App* const add = AddCommand(group, "add", "Create an account; asks for its password",
                                   "Examples:\n  posthorn user add alice@example.test\n"
                                   "  posthorn user add alice@example.test --password-stdin < password-file");
  CLI::App* const passwd =
      AddCommand(group, "passwd", "Change an account's password and end its sessions; asks for the password",
                 "Examples:\n  posthorn user passwd alice@example.test\n"
                 "  posthorn user passwd alice@example.test --password-stdin < password-file");
  CLI::App* const remove = AddCommand(group, "remove", "Remove an account and all its mail permanently",
                                      "Examples:\n  posthorn user remove alice@example.test\n"
                                      "  posthorn user remove alice@example.test --yes");
  for (CLI::App* const command : {add, passwd}) {
    command->add_flag("--password-stdin", password_stdin_, "Read the password from the first line of standard input");
  }
  add->add_flag("--no-password", no_password_, "It has none, and logs in by OAuth 2.0 or an app password")
      ->excludes("--password-stdin");
  add->add_option("--name", name_, "The person's name")->type_name("NAME");
  passwd->add_flag("--keep-sessions", keep_sessions_, "Do not end the sessions that are logged in, nor app passwords");
  passwd->add_flag("--keep-app-passwords", keep_app_passwords_, "Do not revoke its app passwords");
  remove->add_flag("--yes", yes_, "Do not ask for confirmation");
  CLI::App* const quota = AddCommand(group, "quota", "Show or change an account's quota",
                                     "Examples:\n  posthorn user quota alice@example.test\n"
                                     "  posthorn user quota alice@example.test --bytes 2GiB --mails none\n"
                                     "  posthorn user quota alice@example.test --bytes default");
  quota->add_option("--bytes", bytes_max_, "Storage limit: a size, `none`, or `default` for quota.bytes")
      ->type_name("SIZE");
  quota->add_option("--mails", mails_max_, "Message limit: a number, `none`, or `default` for quota.mails")
      ->type_name("NUMBER");
  CLI::App* const list = group->add_subcommand("list", "List all accounts by address");
  list->add_option("TEXT", text_, "Only those whose address contains this")->type_name("");
  list->add_option("--domain", domains_, "Only those of this domain")->type_name("DOMAIN")->allow_extra_args(false);
  list->footer("Examples:\n  posthorn user list\n  posthorn user list --json");
  invocation->SetAction(add, [this] { return Add(); });
  invocation->SetAction(passwd, [this] { return SetPassword(); });
  invocation->SetAction(remove, [this] { return Remove(); });
  invocation->SetAction(quota, [this] { return Quota(); });
  invocation->SetAction(list, [this] { return List(); });
  values_.AddTo(group);
  AddSessionCommands(group);
}

void UserSubcommands::AddSessionCommands(CLI::App* group) {
  CLI::App* const sessions = group->add_subcommand("sessions", "List the logged-in sessions on all nodes");
  sessions->add_option("ADDRESS", address_, "Only the sessions of this account")->type_name("");
  sessions->footer("Examples:\n  posthorn user sessions\n  posthorn user sessions alice@example.test --json");
  CLI::App* const kick = AddCommand(group, "kick", "End an account's sessions; its password stays valid",
                                    "Example:\n  posthorn user kick alice@example.test");
  invocation_->SetAction(sessions, [this] { return Sessions(); });
  invocation_->SetAction(kick, [this] { return Kick(); });
}

CLI::App* UserSubcommands::AddCommand(CLI::App* group, const char* name, const char* description, const char* footer) {
  CLI::App* const command = group->add_subcommand(name, description);
  command->add_option("ADDRESS", address_, "The account: name@domain")->required()->type_name("");
  command->footer(footer);
  return command;
}

int UserSubcommands::Add() {
  const auto account = CallWithPassword("user.add");
  if (!account) return invocation_->Fail(account.error());
  if (invocation_->is_json()) return invocation_->PrintJson(*account);
  const std::string address = TextOf(*account, "address");
  invocation_->out() << "added " << address << '\n';
  if (FlagOf(*account, "bypassed")) {
    invocation_->Warn(
        "warning: it gets no mail: an alias or mail.postmaster sends that elsewhere; see `posthorn config resolve " +
        address + "`\n");
  }
  return kExitOk;
}

int UserSubcommands::SetPassword() {
  const auto account = CallWithPassword("user.passwd");
  if (!account) return invocation_->Fail(account.error());
  std::string done = "the password of " + TextOf(*account, "address") + " is set\n";
  if (const std::uint64_t revoked = NumberOf(*account, "app_passwords_revoked"); revoked > 0)
    done += fmt::format("app passwords revoked: {}\n", revoked);
  return Report(*account, done, kSilentNodesRecheck);
}

int UserSubcommands::Remove() {
  if (!yes_) {
    const auto confirmed = ConfirmRemoval();
    if (!confirmed) return invocation_->Fail(confirmed.error());
  }
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  const auto removed = node->Call("user.remove", {{"address", address_}});
  if (!removed) return invocation_->Fail(removed.error());
  const int exit_code = Report(*removed, "removed " + TextOf(*removed, "address") + '\n', kSilentNodesRecheck);
  if (!invocation_->is_json()) invocation_->Warn(WarningOfAliases(*removed));
  return exit_code;
}

int UserSubcommands::Kick() {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  const auto kicked = node->Call("user.kick", {{"address", address_}});
  if (!kicked) return invocation_->Fail(kicked.error());
  const bool had_none = NumberOf(*kicked, "sessions_ended") == 0;
  return Report(*kicked, had_none ? TextOf(*kicked, "address") + " has no session\n" : "",
                "sessions there may still be open, so repeat this later");
}

int UserSubcommands::Report(const json::object& answer, const std::string& done, const char* of_silent_nodes) const {
  if (invocation_->is_json()) return invocation_->PrintJson(answer);
  invocation_->out() << done;
  if (const std::uint64_t ended = NumberOf(answer, "sessions_ended"); ended > 0) {
    invocation_->out() << "ended " << ended << (ended == 1 ? " session\n" : " sessions\n");
  }
  invocation_->Warn(WarningOfSilentNodes(NumberOf(answer, "silent_nodes"), of_silent_nodes));
  return kExitOk;
}

int UserSubcommands::Sessions() {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  TextTable table({{"ADDRESS"}, {"PROTOCOL"}, {"CLIENT"}, {"TLS"}, {"SINCE"}, {"NODE"}});
  std::uint64_t silent_nodes = 0;
  const auto note_silent = [&](const json::object& page) {
    silent_nodes = std::max(silent_nodes, NumberOf(page, "silent_nodes"));
  };
  const auto show = [&](const json::object& session) {
    if (invocation_->is_json()) {
      invocation_->PrintJson(session);
      return;
    }
    table.AddRow({TextOf(session, "address"), TextOf(session, "protocol"), TextOf(session, "client"),
                  FlagOf(session, "tls") ? "yes" : "no", LocalTimeOf(session, "since", "%Y-%m-%d %H:%M:%S"),
                  TextOf(session, "node")});
  };
  const auto listed = ForEachRow(&*node,
                                 {.command = "user.sessions",
                                  .rows = "sessions",
                                  .page_size = 1000,
                                  .arguments = {{"address", address_}},
                                  .on_page = note_silent},
                                 show);
  if (!listed) return invocation_->Fail(listed.error());
  if (!invocation_->is_json())
    invocation_->out() << (table.size() == 0 ? "no session is logged in\n" : table.ToString());
  invocation_->Warn(WarningOfSilentNodes(silent_nodes, "sessions there are not listed"));
  return kExitOk;
}

int UserSubcommands::Quota() {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  json::object arguments{{"address", address_}};
  if (!bytes_max_.empty()) {
    const auto bytes = LimitArgument(bytes_max_);
    if (!bytes) return invocation_->Fail(bytes.error());
    arguments["bytes_max"] = *bytes;
  }
  if (!mails_max_.empty()) arguments["mails_max"] = mails_max_;
  const auto account = node->Call("user.quota", std::move(arguments));
  if (!account) return invocation_->Fail(account.error());
  if (invocation_->is_json()) return invocation_->PrintJson(*account);
  invocation_->out() << TextOf(*account, "address") << " has " << NumberOf(*account, "mails") << " mails, "
                     << ReadableBytes(NumberOf(*account, "bytes")) << "\n"
                     << "size   " << LimitText(*account, "bytes_max") << "\nmails  " << LimitText(*account, "mails_max")
                     << '\n';
  if (NumberOf(*account, "bytes_max") + NumberOf(*account, "mails_max") > 0) {
    invocation_->out() << "used   " << UsedText(*account) << '\n';
  }
  return kExitOk;
}

int UserSubcommands::List() {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  TextTable table({{"ADDRESS"},
                   {"MAILS", TextTable::Align::kRight},
                   {"SIZE", TextTable::Align::kRight},
                   {"QUOTA", TextTable::Align::kRight},
                   {"USED", TextTable::Align::kRight},
                   {"SCRAM"},
                   {""}});
  json::object wanted;
  if (!text_.empty()) wanted["text"] = text_;
  if (!domains_.empty()) wanted["domains"] = json::array(domains_.begin(), domains_.end());
  const auto show = [&](const json::object& account) {
    if (invocation_->is_json()) {
      invocation_->PrintJson(account);
      return;
    }
    table.AddRow({TextOf(account, "address"), std::to_string(NumberOf(account, "mails")),
                  ReadableBytes(NumberOf(account, "bytes")), LimitsText(account), UsedText(account),
                  FlagOf(account, "scram") ? "yes" : "no", FlagOf(account, "locked") ? "locked" : ""});
  };
  const auto listed =
      ForEachRow(&*node, {.command = "user.list", .rows = "accounts", .page_size = 1000, .arguments = wanted}, show);
  if (!listed) return invocation_->Fail(listed.error());
  if (invocation_->is_json()) return kExitOk;
  const char* const none =
      wanted.empty() ? "there is no account yet; `posthorn user add` creates one\n" : "there is no such account\n";
  invocation_->out() << (table.size() == 0 ? none : table.ToString());
  return kExitOk;
}

Result<std::string> UserSubcommands::Password() const {
  ASSIGN_OR_RETURN(std::string password, password_stdin_ ? node::ReadPasswordLine(invocation_->terminal().in)
                                                         : AskForPassword(Printable(address_)));
  ASSIGN_OR_RETURN(password, node::CheckNewPassword(std::move(password)));
  WarnOfBlanks(*invocation_, password);
  return password;
}

Result<> UserSubcommands::ConfirmRemoval() const {
  RETURN_IF_ERROR(invocation_->ConnectToNode());  // As below.
  return AskToConfirm("Remove " + Printable(address_) + " and all its mail?");
}

// Connects first, so that nobody types a password for a node that is not there; and then anew, since the node closes a
// connection that is silent for as long as people may think about one.
Result<json::object> UserSubcommands::CallWithPassword(const char* command) const {
  RETURN_IF_ERROR(invocation_->ConnectToNode());
  json::object arguments{{"address", address_}};
  if (no_password_) {
    arguments["no_password"] = true;
  } else {
    ASSIGN_OR_RETURN(arguments["password"], Password());
  }
  ASSIGN_OR_RETURN(auto node, invocation_->ConnectToNode());
  if (!name_.empty()) arguments["name"] = name_;
  if (keep_sessions_) arguments["keep_sessions"] = true;
  if (keep_app_passwords_) arguments["keep_app_passwords"] = true;
  return node.Call(command, std::move(arguments));
}

}  // namespace app
