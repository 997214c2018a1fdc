#include "app/cli/node/user_values.h"

#include <istream>
#include <utility>

#include <fmt/format.h>

#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "base/base64.h"
#include "base/printable.h"
#include "store/account_value.h"

namespace app {
namespace {

// One byte more than a value may have is enough for the node to refuse it.
std::string ReadValueFrom(std::istream* in) {
  std::string bytes(store::kValueBytesMax + 1, '\0');
  in->read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(in->gcount()));
  return bytes;
}

}  // namespace

void UserValuesSubcommand::AddTo(CLI::App* group) {
  CLI::App* const command =
      group->add_subcommand("values", "List, show, set or remove the values stored with an account");
  command->add_option("ADDRESS", address_, "The account: name@domain")->required()->type_name("");
  CLI::Option* const prefix =
      command->add_option("--prefix", prefix_, "List only the names that begin with this")->type_name("TEXT");
  CLI::Option* const get =
      command->add_option("--get", get_, "Print this value; those below secret/ are never shown")->type_name("NAME");
  CLI::Option* const set =
      command->add_option("--set", set_, "Set this value to the bytes of standard input")->type_name("NAME");
  CLI::Option* const remove = command->add_option("--remove", remove_, "Remove this value")->type_name("NAME");
  command->add_option("--if-revision", if_revision_, "Change it only if it has this revision; 0: if it does not exist")
      ->type_name("NUMBER");
  prefix->excludes(get, set, remove);
  get->excludes(set, remove);
  set->excludes(remove);
  command->footer(
      "Examples:\n  posthorn user values alice@example.test\n"
      "  posthorn user values alice@example.test --set site/office < file\n"
      "  posthorn user values alice@example.test --remove site/office");
  invocation_->SetAction(command, [this] {
    const base::Result<> done = Run();
    return done ? kExitOk : invocation_->Fail(done.error());
  });
}

base::Result<> UserValuesSubcommand::Run() const {
  if (if_revision_ && !set_ && !remove_)
    return base::Error(base::Errc::kInvalid, "--if-revision needs --set or --remove");
  ASSIGN_OR_RETURN(admin::ControlClient node, invocation_->ConnectToNode());
  if (get_) return Get(&node);
  return set_ || remove_ ? Change(&node) : List(&node);
}

base::Result<> UserValuesSubcommand::List(admin::ControlClient* node) const {
  TextTable table({{"NAME"}, {"SIZE", TextTable::Align::kRight}, {"REVISION"}, {"BEGINS WITH"}});
  const auto show = [&](const boost::json::object& value) {
    if (invocation_->is_json()) {
      invocation_->PrintJson(value);
      return;
    }
    table.AddRow({TextOf(value, "name"), ReadableBytes(NumberOf(value, "bytes")),
                  std::to_string(NumberOf(value, "revision")),
                  FlagOf(value, "secret") ? "(secret)" : TextOf(value, "preview")});
  };
  RETURN_IF_ERROR(ForEachRow(node,
                             {.command = "user.values",
                              .rows = "values",
                              .page_size = 1000,
                              .arguments = {{"address", address_}, {"prefix", prefix_}}},
                             show));
  if (!invocation_->is_json()) invocation_->out() << (table.size() == 0 ? "there is no value\n" : table.ToString());
  return {};
}

base::Result<> UserValuesSubcommand::Get(admin::ControlClient* node) const {
  ASSIGN_OR_RETURN(const boost::json::object value,
                   node->Call("user.values.get", {{"address", address_}, {"name", *get_}}));
  if (invocation_->is_json()) {
    invocation_->PrintJson(value);
    return {};
  }
  if (FlagOf(value, "secret")) return base::Error(base::Errc::kDenied, "a value below secret/ is never shown");
  ASSIGN_OR_RETURN(const std::string bytes, base::DecodeBase64(TextOf(value, "base64")));
  // A user may have chosen the bytes, so they must not steer the operator's terminal. A file or pipe gets them exactly.
  const bool is_terminal = TerminalColumns(invocation_->out()) > 0;
  invocation_->out() << (is_terminal ? base::ReplaceUnprintable(bytes, "?", "\t\n") : bytes);
  return {};
}

base::Result<> UserValuesSubcommand::Change(admin::ControlClient* node) const {
  boost::json::object arguments{{"address", address_}, {"name", set_ ? *set_ : *remove_}};
  if (if_revision_) arguments["if_revision"] = *if_revision_;
  ASSIGN_OR_RETURN(const boost::json::object changed,
                   set_ ? node->CallWithBody("user.values.set", arguments, {ReadValueFrom(invocation_->terminal().in)})
                        : node->Call("user.values.remove", arguments));
  if (invocation_->is_json()) {
    invocation_->PrintJson(changed);
  } else {
    invocation_->out() << Printable(fmt::format("{} {} of {}; revision {}", set_ ? "set" : "removed",
                                                TextOf(changed, "name"), TextOf(changed, "address"),
                                                NumberOf(changed, "revision")))
                       << '\n';
  }
  return {};
}

}  // namespace app
