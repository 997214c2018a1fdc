// The subcommands about people, and about what they may do.
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/operations/access.h"
#include "admin/operations/accounts.h"
#include "admin/operations/identity.h"
#include "admin/operations/queue.h"
#include "admin/operations/removals.h"
#include "app/cli/accounts/forwarding.h"
#include "app/cli/accounts/imports.h"
#include "app/cli/accounts/leavers.h"
#include "app/cli/queue/trace.h"
#include "app/cli/subcommands.h"

namespace app {
namespace {

namespace json = boost::json;
using enum CommandOption::Kind;

std::string AdministratorLoginsCell(const json::object& row, std::string_view name) {
  std::vector<std::string> logins;
  for (const json::object& login : RowsOf(row, name)) {
    logins.push_back(fmt::format("{} at {}", TextOf(login, "administrator"), TimeCell(login, "time")));
  }
  return fmt::format("{}", fmt::join(logins, ", "));
}

std::string TokenCreatorCell(const json::object& row, std::string_view name) {
  const std::string origin = TextOf(row, "origin");
  std::string creator = origin == "account" ? TextOf(row, name) : origin;
  if (origin == "command") creator = "command line";
  return row.contains("parent") ? fmt::format("{}, by token {}", creator, TextOf(row, "parent")) : creator;
}

std::string NodesCell(const json::object& row, std::string_view name) {
  const std::string list = json::serialize(row.at(name));
  return list == "[0]" ? "this node" : list.substr(1, list.size() - 2);
}

base::Result<> DeleteQuarantinedMail(CommandCall* call) {
  RETURN_IF_ERROR(call->Confirm("Delete this mail for " + call->Text("address") + " permanently?"));
  return Say("deleted it for {address}")(call);
}

// The entries about copied and forwarded mail have its receivers only among their details.
std::string AuditTargetCell(const json::object& row, std::string_view name) {
  const std::string action = TextOf(row, "action");
  if (row.contains("change")) return fmt::format("{} ({})", TextOf(row, name), TextOf(row, "change"));
  if (action != "policy.sent_copy" && action != "forwarding.outside") return TextOf(row, name);
  json::error_code ignored;
  const json::value details = json::parse(TextOf(row, "details"), ignored);
  return fmt::format("{} to {}", TextOf(row, name), details.is_object() ? TextOf(details.get_object(), "to") : "?");
}

base::Result<> PrintAuditLog(CommandCall* call) {
  RETURN_IF_ERROR(ParseTimeArguments(call));
  return Table("entries", {{"TIME", "time", TimeCell},
                           {"WHO", "actor"},
                           {"FROM", "source"},
                           {"ACTION", "action"},
                           {"TARGET", "target", AuditTargetCell},
                           {"ERROR", "error"}})(call);
}

std::string ExpiryCell(const json::object& row, std::string_view name) {
  return row.contains(name) ? TimeCell(row, name) : "never";
}

base::Result<> PurgeUser(CommandCall* call) {
  RETURN_IF_ERROR(call->Node());
  RETURN_IF_ERROR(call->Confirm("Delete the removed account " + call->Text("account") + " and all its mail for good?"));
  return Say("purged {address}")(call);
}

std::string WaitingReasonCell(const boost::json::object& row, std::string_view name) {
  const std::string reason = TextOf(row, name);
  if (reason == "reappeared") return "it was gone from the directory, and is back";
  if (reason == "id_missing") return "the directory no longer gives the user's id";
  if (reason == "two_accounts") return "the user also has the account " + TextOf(row, "detail");
  return TextOf(row, "detail");
}

}  // namespace

// clang-format off
void AppendPersonSubcommands(std::vector<Subcommand>* commands) {
  const std::vector<ListColumn> person = {{"address", "address"}, {"id", "id"}, {"name", "name"}, {"locked", "locked"},
      {"offboarded", "offboarded"}, {"user name", "user_name"}, {"title", "title"}, {"department", "department"}, {"company", "company"},
      {"phone", "phone"}, {"mobile", "mobile"},
      {"password", "password"}, {"role", "role"}, {"domains", "domains"}, {"mails", "mails"},
      {"size", "bytes", SizeCell}, {"quota", "bytes_max", SizeCell}, {"former addresses", "former_addresses"},
      {"forwarding", "forwarding", ForwardingCell},
      {"logins as this user", "administrator_logins", AdministratorLoginsCell}};
  commands->insert(commands->end(), {
      {"show", Of<op::UserShow>(), {"alice@example.test"}, Show(person)},
      {"set", Of<op::UserSet>(), {"alice@example.test --name 'Alice Example'"}, Show(person)},
      {"import", Of<op::UserImport>("Create accounts from a CSV file, a passwd-file or another server's export"),
       {"people.csv --dry-run", "people.csv --invite", "/etc/dovecot/users --domain example.test"}, ImportAccounts, {{"FILE", "file", kText,
       "An export, or CSV with the columns address, password, name, quota, locked; `-`: standard input"},
       {"--domain DOMAIN", "domain", kText, "The domain of names without one"},
       {"--scheme SCHEME", "scheme", kText, "The scheme of hashes that do not name theirs, such as SSHA256"},
       {"--invite", "invite", kFlag, "Invite those without a password, at the file's recovery_address if it has one",
        {"--dry-run"}}}},
      {"check-passwords", About("List the accounts that got a placeholder or the text of a hash as their password"),
       {"", "people.csv"}, CheckPasswords,
       {{"[FILE]", "file", kText, "The file that was imported; without it, **** is tried for every account"},
       {"--domain DOMAIN", "domain", kText, "As for the import"},
       {"--scheme SCHEME", "scheme", kText, "As for the import"}}},
      {"lock", Of<op::UserLock>(), {"alice@example.test"}, Say("locked {address}; sessions ended: {sessions_ended}")},
      {"unlock", Of<op::UserUnlock>(), {"alice@example.test"}, Say("unlocked {address}")},
      {"reset-second-factor", Of<op::SecondFactorReset>(), {"alice@example.test"},
       Say("{address} logs in to the console with the password alone")},
      {"rename", Of<op::UserRename>(), {"alice@example.test alice.new@example.test"},
       Say("renamed {former_address} to {address}\n"
           "{former_address} is an alias now; mail clients must log in as {address}")},
      {"waiting", Of<op::UserWaiting>(), {""}, Table("accounts", {{"ADDRESS", "address"}, {"SINCE", "since", TimeCell},
       {"WHY", "reason", WaitingReasonCell}}, "no account waits"), {},
       "Answer with `posthorn user same-person ADDRESS` or `posthorn user new-person ADDRESS`.\n\n{}"},
      {"same-person", Of<op::UserSamePerson>(), {"alice@example.test"}, Say("{address} keeps the account")},
      {"new-person", Of<op::UserNewPerson>(), {"alice@example.test"},
       Say("{address} is free for the newcomer; `posthorn user removed` shows the accounts that were set aside")},
      {"handover", Of<op::UserHandover>(), {"alice@example.test bob@example.test --folder Alice"}, HandOverMail},
      {"removed", Of<op::UserRemoved>(), {""}, Table("accounts", {{"ADDRESS", "address"}, {"ID", "id"},
       {"NAME", "name"}, {"MAILS", "mails"}, {"REMOVED", "removed", TimeCell}, {"EXPIRES", "expires", ExpiryCell}},
       "there is no removed account")},
      {"undelete", Of<op::UserUndelete>(), {"alice@example.test", "alice@example.test --to alice.old@example.test"},
       Say("{address} is back; messages: {mails}")},
      {"purge", Of<op::UserPurge>(), {"alice@example.test"}, PurgeUser, {YesOption()}},
      {"erase", Of<op::UserErase>(), {"alice@example.test", "alice@example.test --yes --no-wait"}, EraseAccount,
       {YesOption(), {"--no-wait", "no_wait", kFlag, "Do not wait until it is done"}}},
      {"erasures", Of<op::UserErasures>(), {""}, Table("erasures", {{"ADDRESS", "address"},
       {"SINCE", "since", TimeCell}, {"STEP", "step"}, {"WAITS FOR", "waits_for", NodesCell}})},
  });
}

Subcommand AppPasswordSubcommand() {
  return Group("app-password", "Manage app passwords: one for each device, revoked one by one", {
      {"add", Of<op::AppPasswordAdd>(), {"alice@example.test phone", "alice@example.test scanner --scope smtp",
       "admin@example.test support --scope imap --other-accounts"}, Say("{password}")},
      {"list", Of<op::AppPasswordList>(), {"alice@example.test"}, Table("app_passwords", {{"NAME", "name"},
       {"SCOPE", "scope"}, {"CREATED", "created", TimeCell}, {"LAST USED", "last_used", TimeCell},
       {"FROM", "last_client"}, {"OTHER ACCOUNTS", "other_accounts"}})},
      {"revoke", Of<op::AppPasswordRevoke>(), {"alice@example.test phone"}, Say("revoked {name}")},
  });
}

Subcommand RoleSubcommand() {
  return Group("role", "Make accounts administrators or help desk", {
      {"set", Of<op::RoleSet>(), {"alice@example.test admin", "bob@example.test domain-admin --domain example.test"},
       Say("{address} has the role {role}")},
      {"list", Of<op::RoleList>(), {""}, Table("roles", {{"ADDRESS", "address"}, {"ROLE", "role"},
       {"DOMAINS", "domains"}})},
  });
}

Subcommand TokenSubcommand() {
  return Group("token", "Manage the tokens of the HTTP API and of SCIM", {
      {"add", Of<op::TokenAdd>(),
       {"provisioning domain-admin --domain example.test", "script user --account alice@example.test --days 30"},
       Say("{token}")},
      {"list", Of<op::TokenList>(), {"", "--creator alice@example.test"}, Table("tokens", {{"NAME", "name"},
       {"ROLE", "role"}, {"DOMAINS", "domains"}, {"CREATED", "created", TimeCell}, {"EXPIRES", "expires", TimeCell},
       {"ACCOUNT", "account"}, {"CREATOR", "creator", TokenCreatorCell}, {"LAST USED", "last_used", TimeCell},
       {"FROM", "last_client"}})},
      {"revoke", Of<op::TokenRevoke>(), {"provisioning"}, Say("revoked {name}")},
  });
}

Subcommand QuarantineSubcommand() {
  return Group("quarantine", "List, release and delete quarantined mail by recipient", {
      {"list", Of<op::QuarantineList>(), {"", "alice@example.test"}, Table("mails", {{"ID", "id"}, {"FOR", "address"},
       {"SINCE", "queued_at", TimeCell}, {"FROM", "sender"}, {"SUBJECT", "subject"}})},
      {"release", Of<op::QuarantineRelease>(), {"ID alice@example.test"}, Say("released it to {address}")},
      {"delete", Of<op::QuarantineDelete>(), {"ID alice@example.test"}, DeleteQuarantinedMail, {YesOption()}},
  });
}

Subcommand AuditSubcommand() {
  return {"audit", Of<op::AuditList>(), {"--limit 20", "alice@example.test --since 2026-11-20"}, PrintAuditLog,
      {{"--limit NUMBER", "limit", kNumber, "At most so many entries"},
      {"--since TIME", "since", kText, "Since this time: 2h (ago), 3d, 2026-11-20, 2026-11-20T08:30 (local time)"},
      {"--until TIME", "until", kText, "Before this time"}}};
}
// clang-format on

}  // namespace app
