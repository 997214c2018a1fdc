#include "app/cli/mail/sharing.h"

#include <functional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cli/pages.h"
#include "app/cli/text.h"

namespace app {
namespace {

constexpr const char* kRightsHelp =
    "read, write (the default; to send as a team too), admin, or letters of lrswipkxtea";

}  // namespace

SharingSubcommands::SharingSubcommands(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  AddTeamCommands(root);
  AddAclCommands(root);
}

void SharingSubcommands::AddTeamCommands(CLI::App* root) {
  CLI::App* const group = root->add_subcommand("team", "Create and list shared team mailboxes");
  group->require_subcommand(1);
  group->footer(
      "Examples:\n  posthorn team add info@example.test alice@example.test bob@example.test\n  posthorn team list\n"
      "`posthorn acl` adds and removes members, and `posthorn user remove` removes a team.");
  CLI::App* const add = group->add_subcommand("add", "Create a mailbox without a password that its members share");
  add->add_option("ADDRESS", address_, "The team's address: name@domain")->required()->type_name("");
  add->add_option("MEMBER", users_, "The accounts of its members")->type_name("");
  add->add_option("--rights", rights_, kRightsHelp)->type_name("RIGHTS");
  add->add_flag("--convert", converts_, "If the account exists, keep its mail, and remove its password");
  add->footer("Example:\n  posthorn team add info@example.test alice@example.test bob@example.test");
  invocation_->SetNodeAction(add, std::bind_front(&SharingSubcommands::AddTeam, this));
  CLI::App* const list = group->add_subcommand("list", "List the teams with their members");
  list->footer("Example:\n  posthorn team list");
  invocation_->SetNodeAction(list, std::bind_front(&SharingSubcommands::ListTeams, this));
}

void SharingSubcommands::AddAclCommands(CLI::App* root) {
  CLI::App* const group = root->add_subcommand("acl", "Show and change who may use the folders of a team or a user");
  group->require_subcommand(1);
  group->footer(
      "Examples:\n  posthorn acl list info@example.test\n  posthorn acl grant info@example.test bob@example.test");
  const auto add = [this, group](const char* name, const char* description, const char* example) {
    CLI::App* const command = group->add_subcommand(name, description);
    command->add_option("ADDRESS", address_, "The account that has the folders")->required()->type_name("");
    command->footer(fmt::format("Example:\n  posthorn acl {} {}", name, example));
    return command;
  };
  CLI::App* const list = add("list", "List the rights on an account's folders", "info@example.test");
  CLI::App* const grant = add("grant", "Give users rights, and subscribe them to the folders",
                              "alice@example.test bob@example.test --folder Projects --rights read");
  CLI::App* const revoke = add("revoke", "Take users' rights away at once", "info@example.test bob@example.test");
  for (CLI::App* const command : {grant, revoke}) {
    command->add_option("USER", users_, "The users' accounts")->required()->type_name("");
    command->add_option("--folder", folder_, "Only this folder and those below it; else all, also future ones")
        ->type_name("NAME");
    command->add_flag("--group", are_groups_, "USER is a list or a directory's group; the rights follow its members")
        ->excludes("--folder");
  }
  grant->add_option("--rights", rights_, kRightsHelp)->type_name("RIGHTS");
  invocation_->SetNodeAction(list, std::bind_front(&SharingSubcommands::List, this));
  invocation_->SetNodeAction(grant, std::bind_front(&SharingSubcommands::Grant, this));
  invocation_->SetNodeAction(revoke, std::bind_front(&SharingSubcommands::Revoke, this));
}

base::Result<> SharingSubcommands::AddTeam(admin::ControlClient* node) const {
  // A mistyped member must not leave half a team behind.
  for (const std::string& user : users_) RETURN_IF_ERROR(node->Call("user.quota", {{"address", user}}));
  ASSIGN_OR_RETURN(const boost::json::object team,
                   node->Call("team.add", {{"address", address_}, {"convert", converts_}}));
  Tell(team, "added the team " + TextOf(team, "address"));
  return Grant(node);
}

base::Result<> SharingSubcommands::ListTeams(admin::ControlClient* node) const {
  TextTable table({{"TEAM"}, {"MAILS", TextTable::Align::kRight}, {"SIZE", TextTable::Align::kRight}, {"MEMBERS"}});
  const auto show = [&](const boost::json::object& team) {
    if (invocation_->is_json()) invocation_->PrintJson(team);
    table.AddRow({TextOf(team, "address"), std::to_string(NumberOf(team, "mails")),
                  ReadableBytes(NumberOf(team, "bytes")),
                  fmt::format("{}", fmt::join(TextsOf(team, "members"), ", "))});
  };
  RETURN_IF_ERROR(ForEachRow(node, {.command = "team.list", .rows = "teams", .page_size = 1000}, show));
  if (!invocation_->is_json()) invocation_->out() << (table.size() == 0 ? "there is no team\n" : table.ToString());
  return {};
}

base::Result<> SharingSubcommands::List(admin::ControlClient* node) const {
  ASSIGN_OR_RETURN(const boost::json::object answer, node->Call("acl.list", {{"address", address_}}));
  TextTable table({{"USER"}, {"RIGHTS"}, {"FOLDER"}});
  for (const boost::json::object& grant : RowsOf(answer, "grants")) {
    const std::string rights = TextOf(grant, "rights");
    table.AddRow({TextOf(grant, "user"), rights.empty() ? "(none)" : rights,
                  grant.contains("folder") ? TextOf(grant, "folder") : "(all)"});
  }
  for (const boost::json::object& group : RowsOf(answer, "groups")) {
    table.AddRow({"members of " + TextOf(group, "group"), TextOf(group, "rights"), "(all)"});
  }
  if (invocation_->is_json() || table.size() == 0) {
    Tell(answer, TextOf(answer, "address") + " shares no folder");
  } else {
    invocation_->out() << table.ToString();
  }
  return {};
}

base::Result<> SharingSubcommands::Grant(admin::ControlClient* node) const {
  if (are_groups_) return ChangeGroups(node, true);
  for (const std::string& user : users_) {
    ASSIGN_OR_RETURN(
        const boost::json::object granted,
        node->Call("acl.grant", {{"address", address_}, {"user", user}, {"folder", folder_}, {"rights", rights_}}));
    std::string sentence = fmt::format("{} has the rights {} on {}", TextOf(granted, "user"), TextOf(granted, "rights"),
                                       TextOf(granted, "shown_as"));
    if (const auto others = TextsOf(granted, "except"); !others.empty()) {
      sentence += fmt::format(", but keeps other rights on {}; see `posthorn acl list`", fmt::join(others, ", "));
    }
    Tell(granted, sentence);
  }
  return {};
}

base::Result<> SharingSubcommands::Revoke(admin::ControlClient* node) const {
  if (are_groups_) return ChangeGroups(node, false);
  for (const std::string& user : users_) {
    ASSIGN_OR_RETURN(const boost::json::object revoked,
                     node->Call("acl.revoke", {{"address", address_}, {"user", user}, {"folder", folder_}}));
    Tell(revoked,
         fmt::format("{} has no rights on {} any more", TextOf(revoked, "user"), folder_.empty() ? address_ : folder_));
  }
  return {};
}

base::Result<> SharingSubcommands::ChangeGroups(admin::ControlClient* node, bool grants) const {
  for (const std::string& group : users_) {
    boost::json::object arguments{{"address", address_}, {"group", group}};
    if (grants) arguments["rights"] = rights_;
    ASSIGN_OR_RETURN(const boost::json::object answer,
                     node->Call(grants ? "acl.grant_group" : "acl.revoke_group", arguments));
    Tell(answer, grants ? fmt::format("the members of {} have the rights {} on {}; now they are {}", group,
                                      TextOf(answer, "rights"), address_, NumberOf(answer, "members"))
                        : fmt::format("{} has no rights on {} any more", group, address_));
  }
  return {};
}

void SharingSubcommands::Tell(const boost::json::object& answer, const std::string& sentence) const {
  if (invocation_->is_json()) {
    invocation_->PrintJson(answer);
  } else {
    invocation_->out() << Printable(sentence) << '\n';
  }
}

}  // namespace app
