#include "app/cli/filter/senders.h"

#include <utility>

#include <fmt/format.h>

#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "node/config/config.h"

namespace app {

namespace json = boost::json;

namespace {

std::string ForWhom(const json::object& entry) {
  const std::string user = TextOf(entry, "user");
  return user.empty() ? "all users" : Printable(user);
}

// Nothing for a user who may not read the configuration.
std::string LinesOnSenderFiles(const std::string& config_path) {
  const auto config = node::LoadConfig(config_path);
  if (!config) return {};
  std::string lines;
  for (const auto& [opinion, path] :
       {std::pair("good", config->filter_good_senders), {"bad", config->filter_bad_senders}}) {
    if (path.empty()) continue;
    lines += fmt::format("{0} senders are also listed in {1} (filter.{0}_senders)\n", opinion, Printable(path));
  }
  return lines;
}

}  // namespace

FilterSendersSubcommands::FilterSendersSubcommands(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const group = root->get_subcommand("filter");
  CLI::App* const good =
      group->add_subcommand("good", "Allowlist a sender: mail that passes SPF or DKIM is never treated as spam");
  good->footer(
      "Examples:\n  posthorn filter good ann@example.org\n  posthorn filter good example.org --user "
      "alice@example.test");
  CLI::App* const bad = group->add_subcommand("bad", "Blocklist a sender: mail always goes to Junk");
  bad->footer(
      "Examples:\n  posthorn filter bad news@example.org --user alice@example.test\n  posthorn filter bad x.test");
  CLI::App* const forget = group->add_subcommand("forget", "Remove a sender from the allowlist or blocklist");
  forget->footer("Example:\n  posthorn filter forget ann@example.org");
  CLI::App* const list = group->add_subcommand("senders", "Show the allowlist (good) and the blocklist (bad)");
  list->footer("Examples:\n  posthorn filter senders\n  posthorn filter senders --user alice@example.test --json");
  for (CLI::App* const command : {good, bad, forget}) {
    command->add_option("ADDRESS", sender_, "An address or a whole domain")->required()->type_name("");
  }
  for (CLI::App* const command : {good, bad, forget, list}) {
    command->add_option("--user", user_, "Only for mail to this account (default: all accounts)")->type_name("ADDRESS");
  }
  invocation->SetAction(good, [this] { return Put("good"); });
  invocation->SetAction(bad, [this] { return Put("bad"); });
  invocation->SetAction(forget, [this] { return Forget(); });
  invocation->SetAction(list, [this] { return List(); });
}

json::object FilterSendersSubcommands::ArgumentsOf() const {
  json::object arguments;
  if (!sender_.empty()) arguments["sender"] = sender_;
  if (!user_.empty()) arguments["user"] = user_;
  return arguments;
}

int FilterSendersSubcommands::Put(const std::string& opinion) {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  json::object arguments = ArgumentsOf();
  arguments["opinion"] = opinion;
  const auto put = node->Call("senders.put", std::move(arguments));
  if (!put) return invocation_->Fail(put.error());
  if (invocation_->is_json()) return invocation_->PrintJson(*put);
  invocation_->Print(fmt::format("{} is {} for {}\n", Printable(TextOf(*put, "sender")), opinion, ForWhom(*put)));
  return kExitOk;
}

int FilterSendersSubcommands::Forget() {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  const auto removed = node->Call("senders.remove", ArgumentsOf());
  if (!removed) return invocation_->Fail(removed.error());
  if (invocation_->is_json()) return invocation_->PrintJson(*removed);
  invocation_->out() << "forgot " << Printable(TextOf(*removed, "sender")) << '\n';
  return kExitOk;
}

int FilterSendersSubcommands::List() {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  const auto answer = node->Call("senders.list", ArgumentsOf());
  if (!answer) return invocation_->Fail(answer.error());
  const auto senders = RowsOf(*answer, "senders");
  for (const json::object& entry : senders) {
    if (invocation_->is_json()) {
      invocation_->PrintJson(entry);
    } else {
      invocation_->Print(fmt::format("{:<4}  {}  for {}\n", TextOf(entry, "opinion"),
                                     Printable(TextOf(entry, "sender")), ForWhom(entry)));
    }
  }
  if (invocation_->is_json()) return kExitOk;
  const std::string files = LinesOnSenderFiles(invocation_->ConfigPath());
  if (senders.empty()) {
    invocation_->Print(fmt::format("nobody is listed{}; `posthorn filter good ADDRESS` and `bad` add senders\n",
                                   files.empty() ? "" : " by command"));
  }
  invocation_->Print(files);
  return kExitOk;
}

}  // namespace app
