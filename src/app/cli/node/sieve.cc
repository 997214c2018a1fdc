#include "app/cli/node/sieve.h"

#include <istream>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "app/cli/filter/mail_files.h"
#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "base/printable.h"
#include "mail/line_ends.h"
#include "mail/typed_text.h"
#include "node/sieve/sieve_service.h"

namespace app {
namespace {

// With CRLF, as a delivery would have it.
base::Result<std::string> ReadSavedMail(const std::string& path, std::istream* input) {
  ASSIGN_OR_RETURN(MailFileReader reader, MailFileReader::Open(path, input));
  ASSIGN_OR_RETURN(const std::optional<std::string> saved, reader.NextMail());
  ASSIGN_OR_RETURN(const std::optional<std::string> second, reader.Next());
  if (!saved || second) return base::Error(base::Errc::kInvalid, path + " must hold exactly one mail");
  mail::LineEndNormalizer normalizer;
  std::string text;
  normalizer.Append(*saved, text);
  normalizer.Finish(text);
  return text;
}

}  // namespace

SieveSubcommands::SieveSubcommands(CLI::App* root, Invocation* invocation)
    : invocation_(invocation),
      group_(root->add_subcommand("sieve", "Manage, check and try the Sieve scripts of accounts")) {
  group_->require_subcommand(1);
  group_->footer("Example:\n  posthorn sieve put alice@example.test main rules.sieve --activate");
  const auto add_name = [this](CLI::App* command, const char* description) {
    return command->add_option("NAME", name_, description)->type_name("");
  };
  const auto add_file = [this](CLI::App* command) {
    command->add_option("FILE", script_path_, "The script; - is standard input")->required()->type_name("");
  };
  AddForAccount("list", "List the scripts of an account", "", &SieveSubcommands::List);
  add_name(AddForAccount("get", "Print a script", " main", &SieveSubcommands::Get),
           "The script (default: the active one)");
  CLI::App* const put =
      AddForAccount("put", "Check a script and store it", " main rules.sieve --activate", &SieveSubcommands::Put);
  add_name(put, "Its name; a script of that name is replaced")->required();
  add_file(put);
  put->add_flag("--activate", activates_, "Also make it the active script");
  CLI::App* const activate = AddForAccount("activate", "Choose the script that filters an account's mail", " main",
                                           &SieveSubcommands::Activate);
  activate->add_flag("--none", activates_none_, "Leave no script active")->excludes(add_name(activate, "The script"));
  add_name(AddForAccount("remove", "Remove a script that is not active", " old", &SieveSubcommands::Remove),
           "The script")
      ->required();
  add_file(Add("check", "Check a script file; needs no running node", "rules.sieve", &SieveSubcommands::Check));
  AddTry();
}

CLI::App* SieveSubcommands::Add(const char* name, const char* description, const char* example, Action action) {
  CLI::App* const command = group_->add_subcommand(name, description);
  command->footer(fmt::format("Example:\n  posthorn sieve {} {}", name, example));
  invocation_->SetAction(command, [this, action] {
    const base::Result<> done = (this->*action)();
    return done ? kExitOk : invocation_->Fail(done.error());
  });
  return command;
}

CLI::App* SieveSubcommands::AddForAccount(const char* name, const char* description, const char* example,
                                          Action action) {
  CLI::App* const command = Add(name, description, fmt::format("alice@example.test{}", example).c_str(), action);
  command->add_option("ADDRESS", address_, "The account: name@domain")->required()->type_name("");
  return command;
}

void SieveSubcommands::AddTry() {
  CLI::App* const command = AddForAccount("try", "Show what the scripts would do with a saved mail; nothing is changed",
                                          " mail.eml --script new.sieve", &SieveSubcommands::Try);
  command->add_option("MAIL", mail_path_, "A file with one mail; - is standard input")->required()->type_name("");
  command->add_option("--script", script_path_, "Run this file in place of the active script")->type_name("FILE");
  command->add_option("--from", from_, "The envelope sender (default: Return-Path, else From); <> for a bounce")
      ->type_name("ADDRESS");
  command->add_option("--to", to_, "The envelope recipient (default: the account)")->type_name("ADDRESS");
}

base::Result<> SieveSubcommands::List() const {
  ASSIGN_OR_RETURN(admin::ControlClient node, invocation_->ConnectToNode());
  ASSIGN_OR_RETURN(const boost::json::object answer, node.Call("sieve.list", {{"address", address_}}));
  TextTable table({{"NAME"}, {"SIZE", TextTable::Align::kRight}, {"ACTIVE"}});
  for (const boost::json::object& script : RowsOf(answer, "scripts")) {
    if (invocation_->is_json()) invocation_->PrintJson(script);
    table.AddRow(
        {TextOf(script, "name"), ReadableBytes(NumberOf(script, "bytes")), FlagOf(script, "active") ? "yes" : ""});
  }
  if (!invocation_->is_json()) invocation_->out() << (table.size() == 0 ? "there is no script\n" : table.ToString());
  return {};
}

base::Result<> SieveSubcommands::Get() const {
  ASSIGN_OR_RETURN(admin::ControlClient node, invocation_->ConnectToNode());
  ASSIGN_OR_RETURN(const boost::json::object script, node.Call("sieve.get", {{"address", address_}, {"name", name_}}));
  const std::string text = TextOf(script, "text");
  if (invocation_->is_json()) {
    invocation_->PrintJson(script);
  } else if (TerminalColumns(invocation_->out()) > 0) {
    // A user wrote it, so it must not steer the operator's terminal.
    invocation_->out() << base::ReplaceUnprintable(mail::TextOfFile(text), "?", "\t\n");
  } else {
    invocation_->out() << text;
  }
  return {};
}

base::Result<> SieveSubcommands::Put() const {
  ASSIGN_OR_RETURN(std::string text, ReadScript());
  ASSIGN_OR_RETURN(admin::ControlClient node, invocation_->ConnectToNode());
  RETURN_IF_ERROR(node.CallWithBody("sieve.put", {{"address", address_}, {"name", name_}, {"activate", activates_}},
                                    {std::move(text)}));
  PrintDone(fmt::format("stored {}{} for {}", activates_ ? "and activated " : "", name_, address_));
  return {};
}

base::Result<> SieveSubcommands::Activate() const {
  if (name_.empty() && !activates_none_) return base::Error(base::Errc::kInvalid, "name a script, or give --none");
  return CallWithName("sieve.activate",
                      fmt::format("{} is active for {}", name_.empty() ? "no script" : name_, address_));
}

base::Result<> SieveSubcommands::Remove() const {
  return CallWithName("sieve.remove", fmt::format("removed {} of {}", name_, address_));
}

base::Result<> SieveSubcommands::Check() const {
  RETURN_IF_ERROR(ReadScript());
  PrintDone("the script is valid");
  return {};
}

base::Result<> SieveSubcommands::Try() const {
  boost::json::object arguments{{"address", address_}, {"from", from_}, {"to", to_}};
  std::vector<std::string> pieces;
  if (!script_path_.empty()) {
    ASSIGN_OR_RETURN(pieces.emplace_back(), ReadScript());
    arguments["script_bytes"] = pieces.back().size();
  }
  ASSIGN_OR_RETURN(pieces.emplace_back(), ReadSavedMail(mail_path_, invocation_->terminal().in));
  ASSIGN_OR_RETURN(admin::ControlClient node, invocation_->ConnectToNode());
  ASSIGN_OR_RETURN(const boost::json::object answer, node.CallWithBody("sieve.try", arguments, pieces));
  TextTable table({{"ACTION"}, {"SCRIPT"}, {"RULE"}, {"REMARK"}});
  for (const boost::json::object& row : RowsOf(answer, "actions")) {
    const std::uint64_t line = NumberOf(row, "line");
    table.AddRow({TextOf(row, "action"), line == 0 ? "(implicit)" : fmt::format("{}:{}", TextOf(row, "script"), line),
                  TextOf(row, "rule"), TextOf(row, "remark")});
  }
  if (invocation_->is_json()) invocation_->PrintJson(answer);
  if (!invocation_->is_json()) invocation_->out() << table.ToString();
  if (!answer.contains("failure")) return {};
  return base::Error(base::Errc::kInvalid, "the script fails: " + TextOf(answer, "failure"));
}

base::Result<std::string> SieveSubcommands::ReadScript() const {
  return script_path_ == "-" ? node::ReadScript(invocation_->terminal().in, "standard input")
                             : node::ReadScriptFile(script_path_);
}

base::Result<> SieveSubcommands::CallWithName(std::string_view command, const std::string& done) const {
  ASSIGN_OR_RETURN(admin::ControlClient node, invocation_->ConnectToNode());
  RETURN_IF_ERROR(node.Call(command, {{"address", address_}, {"name", name_}}));
  PrintDone(done);
  return {};
}

void SieveSubcommands::PrintDone(const std::string& done) const {
  if (invocation_->is_json()) {
    invocation_->PrintJson({{"ok", true}});
  } else {
    invocation_->out() << Printable(done) << '\n';
  }
}

}  // namespace app
