// posthorn filter good, bad, forget and senders
#include <utility>

#include <fmt/format.h>

#include "admin/operations/queue.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "node/config/config.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;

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

// Says why the block does not hold for all mail, if it is of the user's own address.
std::string NoteOnBlock(const json::object& entry) {
  return TextOf(entry, "user") == TextOf(entry, "sender") ? "this holds only for forged mail from outside\n" : "";
}

Result<> PutSender(const char* opinion, CommandCall* call) {
  call->arguments["opinion"] = opinion;
  ASSIGN_OR_RETURN(const json::object put, call->Call());
  if (call->PrintsJson(put)) return {};
  call->invocation.Print(fmt::format("{} is {} for {}\n{}", Printable(TextOf(put, "sender")), opinion, ForWhom(put),
                                     std::string_view(opinion) == "bad" ? NoteOnBlock(put) : ""));
  return {};
}

Result<> ListSenders(CommandCall* call) {
  const Invocation& invocation = call->invocation;
  ASSIGN_OR_RETURN(const json::object answer, call->Call());
  const auto senders = RowsOf(answer, "senders");
  for (const json::object& entry : senders) {
    if (call->PrintsJson(entry)) continue;
    invocation.Print(fmt::format("{:<4}  {}  for {}\n", TextOf(entry, "opinion"), Printable(TextOf(entry, "sender")),
                                 ForWhom(entry)));
  }
  if (invocation.is_json()) return {};
  const std::string files = LinesOnSenderFiles(invocation.ConfigPath());
  if (senders.empty()) {
    invocation.Print(fmt::format("nobody is listed{}; `posthorn filter good ADDRESS` and `bad` add senders\n",
                                 files.empty() ? "" : " by command"));
  }
  invocation.Print(files);
  return {};
}

}  // namespace

// clang-format off
void AppendSenderSubcommands(std::vector<Subcommand>* commands) {
  commands->insert(commands->end(), {
      {"good", Of<op::SendersPut>("Allowlist a sender: mail that passes SPF or DKIM gets 20 points less"),
       {"ann@example.org", "example.org --user alice@example.test"}, std::bind_front(PutSender, "good")},
      {"bad", Of<op::SendersPut>("Blocklist a sender: mail from outside, and with --user a colleague's, goes to Junk"),
       {"news@example.org --user alice@example.test", "x.test"}, std::bind_front(PutSender, "bad")},
      {"forget", Of<op::SendersRemove>(), {"ann@example.org"}, Say("forgot {sender}")},
      {"senders", Of<op::SendersList>(), {"", "--user alice@example.test --json"}, ListSenders},
  });
}
// clang-format on

}  // namespace app
