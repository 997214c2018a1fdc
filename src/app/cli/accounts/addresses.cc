#include "app/cli/accounts/addresses.h"

#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cli/accounts/imports.h"
#include "app/cli/accounts/node_command.h"
#include "app/cli/pages.h"
#include "node/accounts/managed_domains.h"

namespace app {
namespace {

namespace json = boost::json;
using enum CommandOption::Kind;

constexpr CommandOption kDomainName{"DOMAIN", "domain", kText, "The domain: example.org"};
constexpr CommandOption kOfDomains{"--domain", "domains", kTexts, "Only those of this domain", "DOMAIN"};

std::vector<NodeCommand> DomainCommands() {
  const std::vector<CommandOption> settings = {
      kDomainName,
      {"--quota", "quota_bytes", kSize, "The storage quota that new accounts get; `none`: quota.bytes", "SIZE"},
      {"--quota-mails", "quota_mails", kNumber, "The message quota that they get; `none`: quota.mails", "NUMBER"},
      {"--quota-max", "quota_bytes_max", kSize, "The greatest quota that an account may be given, or `none`", "SIZE"},
      {"--accounts-max", "accounts_max", kNumber, "The most accounts, or `none`", "NUMBER"},
      {"--aliases-max", "aliases_max", kNumber, "The most aliases and lists, or `none`", "NUMBER"},
      {"--archive", "archive", kText, "Gets a copy of all its mail, sent and received; or `none`", "ADDRESS"}};
  std::vector<CommandOption> of_new = settings;
  of_new.push_back({"--alias-of", "alias_of", kText, "It is another name of this domain", "DOMAIN"});
  const std::vector<ListColumn> shown = {{"domain", "domain"},
                                         {"comes from", "source"},
                                         {"alias of", "alias_of"},
                                         {"has a directory", "directory"},
                                         {"accounts", "accounts"},
                                         {"most accounts", "accounts_max", LimitCell},
                                         {"most aliases", "aliases_max", LimitCell},
                                         {"default quota", "quota_bytes", SizeCell},
                                         {"default mails", "quota_mails", LimitCell},
                                         {"greatest quota", "quota_bytes_max", SizeCell},
                                         {"archive", "archive"}};
  return {
      {"add",
       "Accept mail for a domain",
       {"example.org --quota 5GiB", "example.net --alias-of example.org"},
       of_new,
       Tell("domain.add",
            [](const json::object& answer) {
              return fmt::format("added {0}\nnext: `posthorn dkim add {0}`, then `posthorn dns` for its DNS records",
                                 TextOf(answer, "domain"));
            })},
      {"set",
       "Set the defaults and limits of a domain's accounts, and its archive",
       {"example.org --accounts-max 200 --archive archive@example.org"},
       settings,
       Show("domain.set", shown)},
      {"show", "Show a domain", {"example.org"}, {kDomainName}, Show("domain.show", shown)},
      {"list",
       "List the domains",
       {""},
       {},
       Table("domain.list", "domains",
             {{"DOMAIN", "domain"},
              {"COMES FROM", "source"},
              {"ALIAS OF", "alias_of"},
              {"QUOTA", "quota_bytes", SizeCell},
              {"MOST ACCOUNTS", "accounts_max", LimitCell},
              {"ARCHIVE", "archive"}})},
      {"remove",
       "Remove a domain that has no accounts, aliases or lists",
       {"example.org"},
       {kDomainName},
       Tell("domain.remove", [](const json::object& answer) { return "removed " + TextOf(answer, "domain"); })},
  };
}

std::string TellAlias(const json::object& answer) {
  if (FlagOf(answer, "removed")) return "removed " + TextOf(answer, "address");
  return fmt::format("{} -> {}", TextOf(answer, "address"), fmt::join(TextsOf(answer, "targets"), ", "));
}

std::vector<NodeCommand> AliasCommands() {
  const CommandOption alias{"ADDRESS", "address", kText, "The alias: name@domain, or @domain for the catch-all"};
  return {
      {"add",
       "Create an alias or a forwarding, or add targets to one",
       {"info@example.test alice@example.test", "@example.test bob@example.test"},
       {alias,
        {"TARGET", "targets", kTexts, "Where its mail goes: addresses here or elsewhere"},
        {"--replace", "replace", kFlag, "Remove the targets that it had"}},
       Tell("alias.add", TellAlias)},
      {"show", "Show the targets of an alias", {"info@example.test"}, {alias}, Tell("alias.show", TellAlias)},
      {"list",
       "List the aliases that commands have made",
       {""},
       {kOfDomains},
       Table("alias.list", "aliases", {{"ADDRESS", "address"}, {"TARGETS", "targets"}})},
      {"remove",
       "Remove an alias, or some of its targets",
       {"info@example.test", "info@example.test alice@example.test"},
       {alias, {"[TARGET]", "targets", kTexts, "Only these targets"}},
       Tell("alias.remove", TellAlias)},
      {"import",
       "Set many aliases, from a file in the format of Postfix's virtual(5)",
       {"/etc/postfix/virtual --dry-run"},
       {{"FILE", "file", kText, "Lines of an address and its targets; `-`: standard input"},
        {"--dry-run", "dry_run", kFlag, "Only check the file"}},
       ImportAliases},
  };
}

std::string MemberCountCell(const json::object& row, std::string_view name) {
  return std::to_string(TextsOf(row, name).size());
}

std::string TellList(const json::object& answer) {
  if (FlagOf(answer, "removed")) return "removed " + TextOf(answer, "address");
  return fmt::format("{}: members: {}; {} may write to it", TextOf(answer, "address"),
                     MemberCountCell(answer, "members"), FlagOf(answer, "members_only") ? "only they" : "anybody");
}

std::vector<NodeCommand> ListCommands() {
  const CommandOption list{"ADDRESS", "address", kText, "The list: name@domain"};
  return {
      {"add",
       "Create a mailing list, add members to it, or change it",
       {"staff@example.test alice@example.test bob@example.test --members-only"},
       {list,
        {"[MEMBER]", "members", kTexts, "Addresses here or elsewhere, and other lists"},
        {"--members-only", "members_only", kFlag, "Refuse mail from anybody else"},
        {"--anyone", "members_only", kFlagOff, "Accept mail from anybody, as a new list does"},
        {"--sender", "senders", kTexts,
         "All who may write to a members-only list beside its members: addresses or @domain", "ADDRESS"},
        {"--owner", "owner", kText, "Gets the bounces in place of the sender; or `none`", "ADDRESS"},
        {"--replace", "replace", kFlag, "Remove the members that it had"}},
       Tell("list.add", TellList)},
      {"show",
       "Show a list with its members",
       {"staff@example.test"},
       {list},
       Show("list.show", {{"address", "address"},
                          {"name", "name"},
                          {"members only", "members_only"},
                          {"other senders", "senders"},
                          {"owner", "owner"},
                          {"members", "members"}})},
      {"list",
       "List the mailing lists",
       {""},
       {kOfDomains},
       Table("list.list", "lists",
             {{"ADDRESS", "address"},
              {"MEMBERS", "members", MemberCountCell},
              {"MEMBERS ONLY", "members_only"},
              {"OWNER", "owner"}})},
      {"remove",
       "Remove a list, or some of its members",
       {"staff@example.test bob@example.test", "staff@example.test"},
       {list, {"[MEMBER]", "members", kTexts, "Only these members"}},
       Tell("list.remove", TellList)},
  };
}

}  // namespace

void AddAddressSubcommands(CLI::App* root, Invocation* invocation) {
  AddNodeCommandGroup(root, invocation, {"domain", "Manage domains, with their defaults and limits"}, DomainCommands());
  AddNodeCommandGroup(root, invocation, {"alias", "Manage aliases, forwardings and catch-alls"}, AliasCommands());
  AddNodeCommandGroup(root, invocation, {"list", "Manage mailing lists (distribution lists)"}, ListCommands());
}

node::NodeConfig WithManagedDomains(const Invocation& invocation, node::NodeConfig config) {
  base::Result<admin::ControlClient> node = invocation.ConnectToNode();
  if (!node) return config;
  const node::NodeConfig own = config;
  // A node of an older version has none.
  base::Ignore(ForEachRow(&*node, {.command = "domain.list", .rows = "domains", .page_size = 1000},
                          [&](const json::object& row) {
                            if (TextOf(row, "source") == "command")
                              node::AddDomainTo(own, TextOf(row, "domain"), TextOf(row, "alias_of"), &config);
                          }));
  return config;
}

}  // namespace app
