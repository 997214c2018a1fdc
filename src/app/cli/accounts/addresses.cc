#include "app/cli/accounts/addresses.h"

#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/lists/list_operations.h"
#include "admin/operations/addresses.h"
#include "admin/operations/identity.h"
#include "app/cli/accounts/domain_rename.h"
#include "app/cli/accounts/imports.h"
#include "app/cli/subcommands.h"
#include "node/accounts/managed_domains.h"

namespace app {
namespace {

namespace json = boost::json;
using enum CommandOption::Kind;

// The coordinator creates no key if it runs an older release.
base::Result<> AddDomainAndTellOfKey(CommandCall* call) {
  ASSIGN_OR_RETURN(const json::object added, call->Call());
  if (call->PrintsJson(added)) return {};
  const std::string domain = TextOf(added, "domain");
  const json::object keys = call->Call("dkim.list", {{"domain", domain}}).value_or(json::object());
  const std::string add_key = TextsOf(keys, "without_key").empty() ? "" : "`posthorn dkim add " + domain + "`, then ";
  return call->Report(added, fmt::format("added {}{}\nnext: {}`posthorn dns` for its DNS records", domain,
                                         RowsOf(keys, "keys").empty() ? "" : ", with a DKIM key", add_key));
}

// Empty unless the address has the form of a pattern.
std::string PatternCell(const json::object& alias, std::string_view name) {
  if (!alias.contains(name)) return {};
  return FlagOf(alias, name) ? "pattern" : "literal";
}

std::string TellAlias(const json::object& answer) {
  if (FlagOf(answer, "removed")) return "removed " + TextOf(answer, "address");
  const std::string kind = PatternCell(answer, "pattern");
  return fmt::format("{} -> {}{}", TextOf(answer, "address"), fmt::join(TextsOf(answer, "targets"), ", "),
                     kind.empty() ? "" : " (" + kind + ")");
}

std::string MemberCountCell(const json::object& row, std::string_view name) {
  return std::to_string(TextsOf(row, name).size());
}

std::string TellList(const json::object& answer) {
  if (FlagOf(answer, "removed")) return "removed " + TextOf(answer, "address");
  return fmt::format("{}: members: {}; {} may write to it", TextOf(answer, "address"),
                     MemberCountCell(answer, "members"), FlagOf(answer, "members_only") ? "only they" : "anybody");
}

}  // namespace

// clang-format off
Subcommand DomainSubcommand() {
  const std::vector<ListColumn> shown = {{"domain", "domain"}, {"id", "id"}, {"comes from", "source"},
      {"alias of", "alias_of"}, {"renamed to", "renamed_to"},
      {"has a directory", "directory"}, {"accounts", "accounts"}, {"most accounts", "accounts_max", LimitCell},
      {"most aliases", "aliases_max", LimitCell}, {"default quota", "quota_bytes", SizeCell},
      {"default mails", "quota_mails", LimitCell}, {"greatest quota", "quota_bytes_max", SizeCell},
      {"archive", "archive"}};
  return Group("domain", "Manage domains, with their defaults and limits", {
      {"add", Of<op::DomainAdd>(), {"example.org --quota 5GiB", "example.net --alias-of example.org"},
       AddDomainAndTellOfKey},
      {"set", Of<op::DomainSet>(), {"example.org --accounts-max 200 --archive archive@example.org"}, Show(shown)},
      {"show", Of<op::DomainShow>(), {"example.org"}, Show(shown)},
      {"list", Of<op::DomainList>(), {""}, Table("domains", {{"DOMAIN", "domain"}, {"COMES FROM", "source"},
       {"ALIAS OF", "alias_of"}, {"QUOTA", "quota_bytes", SizeCell}, {"MOST ACCOUNTS", "accounts_max", LimitCell},
       {"ARCHIVE", "archive"}})},
      {"rename", Of<op::DomainRename>(), {"example.org example.com --dry-run", "example.org example.com"}, RenameDomain,
       {YesOption(), {"--no-wait", "no_wait", kFlag, "Do not wait until it is done"}}},
      {"forget-ids", Of<op::DomainForgetIds>(), {"example.org"},
       Say("accounts of {domain} that are bound anew at their next lookup: {accounts}")},
      {"remove", Of<op::DomainRemove>(), {"example.org"}, Say("removed {domain}")},
  });
}

Subcommand AliasSubcommand() {
  return Group("alias", "Manage aliases, forwardings, patterns and catch-alls", {
      {"add", Of<op::AliasAdd>(), {"info@example.test alice@example.test", "@example.test bob@example.test",
       "'shop-*@example.test' bob@example.test --pattern"}, Tell(TellAlias)},
      {"convert", Of<op::AliasConvert>(), {"'shop-*@example.test'"}, Tell(TellAlias)},
      {"show", Of<op::AliasShow>(), {"info@example.test"}, Tell(TellAlias)},
      {"list", Of<op::AliasList>(), {""}, Table("aliases", {{"ADDRESS", "address"}, {"TARGETS", "targets"},
       {"MATCH", "pattern", PatternCell}})},
      {"remove", Of<op::AliasRemove>(), {"info@example.test", "info@example.test alice@example.test"}, Tell(TellAlias)},
      {"import", Of<op::AliasImport>("Set many aliases, from a file in the format of Postfix's virtual(5)"),
       {"/etc/postfix/virtual --dry-run"}, ImportAliases,
       {{"FILE", "file", kText, "Lines of an address and its targets; `-`: standard input"},
       {"--domain DOMAIN", "domain", kText, "The domain of names without one"},
       {"--patterns", "patterns", kFlag, "Take names that start or end with * as patterns"}}},
  });
}

Subcommand MailingListSubcommand() {
  return Group("list", "Manage mailing lists (distribution lists)", {
      {"add", Of<op::ListAdd>(), {"staff@example.test alice@example.test bob@example.test --members-only",
       "staff@example.test --run-by alice@example.test --moderation non-members"},
       Tell(TellList), {{"--anyone", "members_only", kFlagOff, "Accept mail from anybody, as a new list does"},
       {"--no-list-fields", "list_fields", kFlagOff, "Add no List- fields, as a new list does"}}},
      {"show", Of<op::ListShow>(), {"staff@example.test"}, Show({{"address", "address"}, {"name", "name"},
       {"members only", "members_only"}, {"other senders", "senders"}, {"owner", "owner"}, {"run by", "owners"},
       {"moderation", "moderation"}, {"list fields", "list_fields"}, {"members", "members"},
       {"unsubscribed", "unsubscribed"}})},
      {"list", Of<op::ListList>(), {""}, Table("lists", {{"ADDRESS", "address"},
       {"MEMBERS", "members", MemberCountCell}, {"MEMBERS ONLY", "members_only"}, {"OWNER", "owner"}})},
      {"remove", Of<op::ListRemove>(), {"staff@example.test bob@example.test", "staff@example.test"}, Tell(TellList)},
      {"owned", Of<op::ListOwned>(), {"alice@example.test"}, Table("lists", {{"ADDRESS", "address"},
       {"MEMBERS", "members", MemberCountCell}, {"MODERATION", "moderation"}})},
      {"manage", Of<op::ListManage>(), {"staff@example.test --add carol@example.test"}, Tell(TellList)},
      {"posts", Of<op::ListPosts>(), {"staff@example.test"}, Table("posts", {{"ID", "id"},
       {"SINCE", "queued_at", TimeCell}, {"WHY", "reason"}, {"FROM", "from"}, {"SUBJECT", "subject"}})},
      {"read", Of<op::ListRead>(), {"staff@example.test ID"}, Say("From: {from}\nSubject: {subject}\n\n{text}")},
      {"approve", Of<op::ListApprove>(), {"staff@example.test ID"}, Say("it goes to the members of {address}")},
      {"reject", Of<op::ListReject>(), {"staff@example.test ID --reason 'Off topic'"}, Say("rejected {id}")},
  });
}
// clang-format on

node::NodeConfig WithManagedDomains(const Invocation& invocation, node::NodeConfig config) {
  base::Result<admin::ControlClient> node = invocation.ConnectToNode();
  if (!node) return config;
  const node::NodeConfig own = config;
  // If the node does not answer, the domains of the configuration remain.
  base::Ignore(ForEachRow(&*node, {.command = "domain.list", .rows = "domains", .page_size = 1000},
                          [&](const json::object& row) {
                            if (TextOf(row, "source") == "command")
                              node::AddDomainTo(own, TextOf(row, "domain"), TextOf(row, "alias_of"), &config);
                          }));
  return config;
}

}  // namespace app
