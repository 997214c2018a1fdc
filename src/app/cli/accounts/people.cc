#include "app/cli/accounts/people.h"

#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cli/accounts/imports.h"
#include "app/cli/accounts/leavers.h"
#include "app/cli/accounts/node_command.h"
#include "app/cli/pages.h"

namespace app {
namespace {

namespace json = boost::json;
using enum CommandOption::Kind;

constexpr CommandOption kAccount{"ADDRESS", "address", kText, "The account: name@domain"};
constexpr CommandOption kOnlyDomains{"--domain", "domains", kTexts, "Only those of this domain", "DOMAIN"};
constexpr CommandOption kRoleDomains{"--domain", "domains", kTexts, "A domain of a domain-admin or helpdesk", "DOMAIN"};

std::string AdministratorLoginsCell(const json::object& row, std::string_view name) {
  std::vector<std::string> logins;
  for (const json::object& login : RowsOf(row, name)) {
    logins.push_back(fmt::format("{} at {}", TextOf(login, "administrator"), TimeCell(login, "time")));
  }
  return fmt::format("{}", fmt::join(logins, ", "));
}

std::string NodesCell(const json::object& row, std::string_view name) {
  const std::string list = json::serialize(row.at(name));
  return list == "[0]" ? "this node" : list.substr(1, list.size() - 2);
}

std::vector<NodeCommand> PersonCommands() {
  const std::vector<ListColumn> person = {{"address", "address"},
                                          {"name", "name"},
                                          {"locked", "locked"},
                                          {"password", "password"},
                                          {"role", "role"},
                                          {"domains", "domains"},
                                          {"mails", "mails"},
                                          {"size", "bytes", SizeCell},
                                          {"quota", "bytes_max", SizeCell},
                                          {"former addresses", "former_addresses"},
                                          {"logins as this user", "administrator_logins", AdministratorLoginsCell}};
  return {
      {"show", "Show an account", {"alice@example.test"}, {kAccount}, Show("user.show", person)},
      {"set",
       "Change the name of an account's owner",
       {"alice@example.test --name 'Alice Example'"},
       {kAccount, {"--name", "name", kText, "The person's name", "NAME"}},
       Show("user.set", person)},
      {"import",
       "Create accounts from a CSV file or from Dovecot's passwd-file",
       {"people.csv --dry-run", "/etc/dovecot/users --domain example.test"},
       {{"FILE", "file", kText,
         "CSV with the columns address, password or password_hash, name, quota, locked; `-`: standard input"},
        {"--domain", "domain", kText, "The domain of names without one", "DOMAIN"},
        {"--scheme", "scheme", kText, "The scheme of hashes that do not name theirs, such as SSHA256", "SCHEME"},
        {"--dry-run", "dry_run", kFlag, "Only check the file"}},
       ImportAccounts},
      {"check-passwords",
       "List the accounts that got a placeholder or the text of a hash as their password",
       {"", "people.csv"},
       {{"[FILE]", "file", kText, "The file that was imported; without it, **** is tried for every account"},
        {"--domain", "domain", kText, "As for the import", "DOMAIN"},
        {"--scheme", "scheme", kText, "As for the import", "SCHEME"}},
       CheckPasswords},
      {"lock",
       "Refuse all logins of an account and end its sessions; it still gets mail",
       {"alice@example.test"},
       {kAccount},
       Tell("user.lock",
            [](const json::object& answer) {
              return fmt::format("locked {}; sessions ended: {}", TextOf(answer, "address"),
                                 NumberOf(answer, "sessions_ended"));
            })},
      {"unlock",
       "Let a locked account log in again",
       {"alice@example.test"},
       {kAccount},
       Tell("user.unlock", [](const json::object& answer) { return "unlocked " + TextOf(answer, "address"); })},
      {"reset-second-factor",
       "Remove an account's authenticator app, passkeys and recovery codes, for a user who has lost them",
       {"alice@example.test"},
       {kAccount},
       Tell("second_factor.reset",
            [](const json::object& answer) {
              return TextOf(answer, "address") + " logs in to the console with the password alone";
            })},
      {"rename",
       "Give an account another address; the old one becomes an alias",
       {"alice@example.test alice.new@example.test"},
       {kAccount, {"NEW_ADDRESS", "to", kText, "Its new address"}},
       Tell("user.rename",
            [](const json::object& answer) {
              return fmt::format("renamed {0} to {1}\n{0} is an alias now; mail clients must log in as {1}",
                                 TextOf(answer, "former_address"), TextOf(answer, "address"));
            })},
  };
}

std::vector<NodeCommand> LeaverCommands() {
  return {
      {"handover",
       "Copy all mail of an account into a folder of another one",
       {"alice@example.test bob@example.test --folder Alice"},
       {kAccount,
        {"COLLEAGUE", "to", kText, "The account that gets the mail"},
        {"--folder", "folder", kText, "The folder for it; by default the first account's address", "NAME"}},
       HandOverMail},
      {"erase",
       "Remove an account, and overwrite its mail and its traces on every node",
       {"alice@example.test", "alice@example.test --yes --no-wait"},
       {kAccount,
        {"--yes", "yes", kFlag, "Do not ask for confirmation"},
        {"--no-wait", "no_wait", kFlag, "Do not wait until it is done"},
        {"--removed", "removed", kFlag, "The account has been removed before"}},
       EraseAccount},
      {"erasures",
       "List the erasures that are not done",
       {""},
       {},
       Table("user.erasures", "erasures",
             {{"ADDRESS", "address"},
              {"SINCE", "since", TimeCell},
              {"STEP", "step"},
              {"WAITS FOR", "waits_for", NodesCell}},
             false)},
  };
}

std::vector<NodeCommand> AppPasswordCommands() {
  const CommandOption name{"NAME", "name", kText, "The device or program that has it"};
  return {
      {"add",
       "Create an app password, and show it once",
       {"alice@example.test phone", "alice@example.test scanner --scope smtp"},
       {kAccount, name, {"--scope", "scope", kTexts, "Some of imap, pop3, smtp and sieve; by default all", "PROTOCOL"}},
       Tell("app_password.add", [](const json::object& answer) { return TextOf(answer, "password"); })},
      {"list",
       "List an account's app passwords with their last use",
       {"alice@example.test"},
       {kAccount},
       Table("app_password.list", "app_passwords",
             {{"NAME", "name"},
              {"SCOPE", "scope"},
              {"CREATED", "created", TimeCell},
              {"LAST USED", "last_used", TimeCell},
              {"FROM", "last_client"}},
             false)},
      {"revoke",
       "Revoke one app password, and end its sessions",
       {"alice@example.test phone"},
       {kAccount, name},
       Tell("app_password.revoke", [](const json::object& answer) { return "revoked " + TextOf(answer, "name"); })},
  };
}

std::vector<NodeCommand> RoleCommands() {
  return {
      {"set",
       "Set an account's role, for the HTTP API and for logins as other users",
       {"alice@example.test admin", "bob@example.test domain-admin --domain example.test"},
       {kAccount, {"ROLE", "role", kText, "admin, domain-admin, helpdesk, or user for none of these"}, kRoleDomains},
       Tell("role.set",
            [](const json::object& answer) {
              return fmt::format("{} has the role {}", TextOf(answer, "address"), TextOf(answer, "role"));
            })},
      {"list",
       "List the accounts that have a role",
       {""},
       {},
       Table("role.list", "roles", {{"ADDRESS", "address"}, {"ROLE", "role"}, {"DOMAINS", "domains"}})},
  };
}

std::vector<NodeCommand> TokenCommands() {
  const CommandOption name{"NAME", "name", kText, "The program that has it"};
  const CommandOption owner{"--account", "address", kText, "The account of a token with the role user", "ADDRESS"};
  return {
      {"add",
       "Create a token, and show it once",
       {"provisioning domain-admin --domain example.test", "script user --account alice@example.test --days 30"},
       {name,
        {"ROLE", "role", kText, "admin, domain-admin, helpdesk or user"},
        kRoleDomains,
        owner,
        {"--days", "days", kNumber, "It expires after so many days; by default never", "NUMBER"}},
       Tell("token.add", [](const json::object& answer) { return TextOf(answer, "token"); })},
      {"list",
       "List the tokens",
       {""},
       {owner},
       Table("token.list", "tokens",
             {{"NAME", "name"},
              {"ROLE", "role"},
              {"DOMAINS", "domains"},
              {"CREATED", "created", TimeCell},
              {"EXPIRES", "expires", TimeCell}},
             false)},
      {"revoke",
       "Revoke a token",
       {"provisioning"},
       {name, owner},
       Tell("token.revoke", [](const json::object& answer) { return "revoked " + TextOf(answer, "name"); })},
  };
}

std::vector<NodeCommand> MigrateCommands() {
  return {
      {"add",
       "List an account, whose first login is then checked at the old server",
       {"alice@example.test", "--file addresses.txt"},
       {{"[ADDRESS]", "address", kText, "The account, which is created if it does not exist"},
        {"--login", "login", kText, "Its name at the old server, if migration.login does not give it", "NAME"},
        {"--file", "file", kText, "Many: an address a line, and after it perhaps its login", "FILE"}},
       AddMigrations},
      {"status",
       "Show how far the listed accounts are",
       {""},
       {kOnlyDomains},
       Table("migrate.status", "accounts",
             {{"ADDRESS", "address"},
              {"STATE", "state"},
              {"MAILS", "mails"},
              {"LEFT OUT", "left_out"},
              {"LAST ROUND", "last_round", TimeCell},
              {"TROUBLE", "trouble"}})},
      {"finish",
       "Fetch an account's new mail once more, and then stop using the old server for it",
       {"alice@example.test"},
       {kAccount},
       Tell("migrate.finish",
            [](const json::object& answer) { return TextOf(answer, "address") + ": " + TextOf(answer, "state"); })},
      {"left-out",
       "List the messages of an account that could not be fetched, by folder and UID at the old server",
       {"alice@example.test"},
       {kAccount},
       Table("migrate.left_out", "folders", {{"FOLDER", "folder"}, {"LAST ERROR", "error"}, {"UIDS", "uids"}}, false)},
      {"remove",
       "Give up an account's migration; the account and the mail that is here stay",
       {"alice@example.test"},
       {kAccount},
       Tell("migrate.remove",
            [](const json::object& answer) { return "nothing more is fetched for " + TextOf(answer, "address"); })},
  };
}

std::vector<NodeCommand> QuarantineCommands() {
  return {
      {"list",
       "List quarantined mail, once for each account that it is for",
       {"", "alice@example.test"},
       {{"[ADDRESS]", "address", kText, "Only that of this account"}, kOnlyDomains},
       Table("quarantine.list", "mails",
             {{"ID", "id"},
              {"FOR", "address"},
              {"SINCE", "queued_at", TimeCell},
              {"FROM", "sender"},
              {"SUBJECT", "subject"}})},
      {"release",
       "Deliver a quarantined mail to one of its recipients",
       {"ID alice@example.test"},
       {{"ID", "id", kText, "As `posthorn quarantine list` shows it"}, kAccount},
       Tell("quarantine.release",
            [](const json::object& answer) { return "released it to " + TextOf(answer, "address"); })},
  };
}

NodeCommand AuditCommand() {
  return {"audit",
          "Show who has changed what, when and from where, the newest first",
          {"--limit 20", "alice@example.test"},
          {{"[TEXT]", "text", kText, "Only the entries that contain this"},
           {"--limit", "limit", kNumber, "At most so many entries", "NUMBER"}},
          Table("audit.list", "entries",
                {{"TIME", "time", TimeCell},
                 {"WHO", "actor"},
                 {"FROM", "source"},
                 {"ACTION", "action"},
                 {"TARGET", "target"},
                 {"ERROR", "error"}})};
}

}  // namespace

void AddPeopleSubcommands(CLI::App* root, Invocation* invocation) {
  CLI::App* const user = root->get_subcommand("user");
  AddNodeCommands(user, invocation, PersonCommands());
  AddNodeCommands(user, invocation, LeaverCommands());
  AddNodeCommandGroup(root, invocation,
                      {"app-password", "Manage app passwords: one for each device, revoked one by one"},
                      AppPasswordCommands());
  AddNodeCommandGroup(root, invocation, {"role", "Make accounts administrators or help desk"}, RoleCommands());
  AddNodeCommandGroup(root, invocation, {"token", "Manage the tokens of the HTTP API and of SCIM"}, TokenCommands());
  AddNodeCommandGroup(root, invocation,
                      {"migrate", "Move accounts in from the old IMAP server without knowing their passwords"},
                      MigrateCommands());
  AddNodeCommandGroup(root, invocation, {"quarantine", "List and release quarantined mail by recipient"},
                      QuarantineCommands());
  AddNodeCommands(root, invocation, {AuditCommand()});
}

}  // namespace app
