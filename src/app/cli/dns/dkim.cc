#include "app/cli/dns/dkim.h"

#include <fstream>
#include <utility>

#include <boost/json/array.hpp>

#include "app/cli/dns/dkim_text.h"
#include "app/cli/pages.h"
#include "app/cli/password.h"
#include "app/cli/text.h"
#include "filter/sender/keys/key_file.h"

namespace app {

namespace json = boost::json;
using base::Result;

namespace {

constexpr std::size_t kKeyFileBytesMax = 16u << 10;

// Returns the key as PEM, which is what the node takes.
Result<std::string> ReadKeyFile(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string text(kKeyFileBytesMax + 1, '\0');
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(file.gcount()));
  if (text.empty()) return base::Error(base::Errc::kNotFound, path + " cannot be read, or is empty");
  if (text.size() > kKeyFileBytesMax) return base::Error(base::Errc::kInvalid, path + " is too large for a key");
  auto key = filter::sender::ParseKeyFile(std::move(text));
  if (!key) return std::move(key).error().In(path);
  return key->ToPem();
}

}  // namespace

DkimSubcommands::DkimSubcommands(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const group = root->add_subcommand("dkim", "Manage DKIM signing keys: list, add, check, roll, remove");
  group->require_subcommand(0, 1);
  group->footer("Examples:\n  posthorn dkim\n  posthorn dkim add example.org\n  posthorn dkim check");
  CLI::App* const list = group->add_subcommand("list", "List all keys, and the domains without one");
  list->footer("Examples:\n  posthorn dkim list\n  posthorn dkim list --json");
  CLI::App* const add = group->add_subcommand("add", "Create a key and print its DNS record");
  add->add_option("--selector", selector_, "The DKIM selector (default: derived from today's date)")->type_name("NAME");
  add->add_option("--key", key_file_, "Import this private key (PEM, DER, base64) instead of generating one")
      ->type_name("FILE");
  add->add_flag("--ed25519", ed25519_, "Also create an Ed25519 key (RFC 8463)");
  add->footer(
      "Examples:\n  posthorn dkim add example.org\n  posthorn dkim add example.org --ed25519\n"
      "  posthorn dkim add example.org --key /etc/opendkim/keys/mail.private --selector mail --now");
  CLI::App* const check = group->add_subcommand(
      "check", "Look up the keys' DNS records; a key starts signing once its record is published");
  check->footer(
      "Examples:\n"
      "  posthorn dkim check\n"
      "  posthorn dkim check example.org\n"
      "Exit codes: 0 all correct or not determinable, 1 a record is missing or wrong.");
  CLI::App* const roll =
      group->add_subcommand("roll", "Rotate keys: create a new one, which takes over once its record is published");
  roll->footer("Example:\n  posthorn dkim roll example.org");
  CLI::App* const remove = group->add_subcommand("remove", "Remove a key");
  remove->add_flag("--yes", yes_, "Do not ask for confirmation");
  remove->footer("Example:\n  posthorn dkim remove example.org ph20261224");
  for (CLI::App* const command : {add, roll}) {
    command->add_flag("--now", now_, "Start signing immediately, without checking the DNS");
  }
  for (CLI::App* const command : {add, check, roll, remove}) {
    command->add_option("DOMAIN", domain_, "The mail domain")->required(command != check)->type_name("");
  }
  remove->add_option("SELECTOR", selector_, "The key's selector")->required()->type_name("");
  // One for all: that of the group is called whatever was chosen below it.
  invocation->SetAction(group, [this, group, add, check, roll, remove] {
    if (group->got_subcommand(add)) return Add();
    if (group->got_subcommand(check)) return Check();
    if (group->got_subcommand(roll)) return Roll();
    if (group->got_subcommand(remove)) return Remove();
    return List();
  });
}

int DkimSubcommands::PrintKeys(const json::object& answer) const {
  for (const json::object& key : RowsOf(answer, "keys")) invocation_->PrintJson(key);
  return kExitOk;
}

int DkimSubcommands::List() {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  const auto answer = node->Call("dkim.list", {});
  if (!answer) return invocation_->Fail(answer.error());
  if (invocation_->is_json()) return PrintKeys(*answer);
  invocation_->out() << KeyTable(*answer);
  return kExitOk;
}

int DkimSubcommands::Add() {
  json::object arguments{{"domain", domain_}, {"ed25519", ed25519_}, {"now", now_}};
  if (!selector_.empty()) arguments["selector"] = selector_;
  if (!key_file_.empty()) {
    const auto key = ReadKeyFile(key_file_);
    if (!key) return invocation_->Fail(key.error());
    arguments["key"] = *key;
  }
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  const auto answer = node->Call("dkim.add", std::move(arguments));
  if (!answer) return invocation_->Fail(answer.error());
  if (invocation_->is_json()) return PrintKeys(*answer);
  for (const json::object& key : RowsOf(*answer, "keys")) invocation_->out() << NewKeyText(key, "add");
  return kExitOk;
}

int DkimSubcommands::Roll() {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  const auto answer = node->Call("dkim.roll", {{"domain", domain_}, {"now", now_}});
  if (!answer) return invocation_->Fail(answer.error());
  if (invocation_->is_json()) return PrintKeys(*answer);
  for (const json::object& key : RowsOf(*answer, "keys")) invocation_->out() << NewKeyText(key, "roll");
  return kExitOk;
}

int DkimSubcommands::Check() {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  json::object arguments;
  if (!domain_.empty()) arguments["domain"] = domain_;
  const auto answer = node->Call("dkim.check", std::move(arguments));
  if (!answer) return invocation_->Fail(answer.error());
  int exit_code = kExitOk;
  for (const json::object& key : RowsOf(*answer, "keys")) {
    const std::string dns = TextOf(key, "dns");
    if (TextOf(key, "state") != "old" && (dns == "missing" || dns == "other")) exit_code = kExitFailed;
    if (!invocation_->is_json()) invocation_->out() << CheckedKeyText(key);
  }
  if (invocation_->is_json()) {
    PrintKeys(*answer);
  } else if (RowsOf(*answer, "keys").empty()) {
    invocation_->Print("no domain has a key; `posthorn dkim add DOMAIN` creates one\n");
  }
  return exit_code;
}

int DkimSubcommands::Remove() {
  if (!yes_) {
    const auto confirmed = AskToConfirm("Remove the key " + Printable(selector_) + " of " + Printable(domain_) +
                                        "? If it is the active key, the domain's mail will be sent unsigned.");
    if (!confirmed) return invocation_->Fail(confirmed.error());
  }
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  const auto removed = node->Call("dkim.remove", {{"domain", domain_}, {"selector", selector_}});
  if (!removed) return invocation_->Fail(removed.error());
  if (invocation_->is_json()) return invocation_->PrintJson(*removed);
  invocation_->out() << "removed " << Printable(TextOf(*removed, "selector")) << " of "
                     << Printable(TextOf(*removed, "domain"))
                     << "; leave its DNS record for a week if it has signed mail\n";
  return kExitOk;
}

}  // namespace app
