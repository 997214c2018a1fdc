// posthorn dkim
#include <utility>

#include "admin/operations/addresses.h"
#include "app/cli/dns/dkim_text.h"
#include "app/cli/subcommands.h"
#include "base/read_file.h"
#include "filter/sender/keys/key_file.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;

constexpr std::size_t kKeyFileBytesMax = 16u << 10;

// Returns the key as PEM, which is what the node takes.
Result<std::string> ReadDkimKeyFile(const std::string& path) {
  ASSIGN_OR_RETURN(std::string text,
                   base::ReadFile(path, {.bytes_max = kKeyFileBytesMax, .pipes = base::Pipes::kAccepted}));
  auto key = filter::sender::ParseKeyFile(std::move(text));
  if (!key) return std::move(key).error().In(path);
  return key->ToPem();
}

Result<> ListDkimKeys(CommandCall* call) {
  ASSIGN_OR_RETURN(const json::object answer, call->Call());
  for (const json::object& key : RowsOf(answer, "keys")) call->PrintsJson(key);
  if (!call->invocation.is_json()) call->invocation.out() << KeyTable(answer);
  return {};
}

Result<> CreateDkimKeys(CommandCall* call) {
  if (const std::string path = call->Text("key_file"); !path.empty()) {
    ASSIGN_OR_RETURN(call->arguments["key"], ReadDkimKeyFile(path));
  }
  ASSIGN_OR_RETURN(const json::object answer, call->Call());
  const char* const verb = call->operation.name == op::DkimRoll::kDeclaration.name ? "roll" : "add";
  for (const json::object& key : RowsOf(answer, "keys")) {
    if (!call->PrintsJson(key)) call->invocation.out() << NewKeyText(key, verb);
  }
  return {};
}

Result<> CheckDkimKeys(CommandCall* call) {
  ASSIGN_OR_RETURN(const json::object answer, call->Call());
  for (const json::object& key : RowsOf(answer, "keys")) {
    const std::string dns = TextOf(key, "dns");
    if (TextOf(key, "state") != "old" && (dns == "missing" || dns == "other")) call->exit_code = kExitFailed;
    if (!call->PrintsJson(key)) call->invocation.out() << CheckedKeyText(key);
  }
  if (!call->invocation.is_json() && RowsOf(answer, "keys").empty())
    call->invocation.Print("no domain has a key; `posthorn dkim add DOMAIN` creates one\n");
  return {};
}

Result<> RemoveDkimKey(CommandCall* call) {
  RETURN_IF_ERROR(call->Confirm(
      fmt::format("Remove the key {} of {}? If it is the active key, the domain's mail will be sent unsigned.",
                  call->Text("selector"), call->Text("domain"))));
  return Say("removed {selector} of {domain}; leave its DNS record for a week if it has signed mail")(call);
}

}  // namespace

// clang-format off
Subcommand DkimSubcommand() {
  std::vector<Subcommand> commands{
      {"list", Of<op::DkimList>(), {"", "--json"}, ListDkimKeys},
      {"add", Of<op::DkimAdd>(), {"example.org", "example.org --ed25519",
       "example.org --key /etc/opendkim/keys/mail.private --selector mail --now"}, CreateDkimKeys, {{"--key FILE",
       "key_file", CommandOption::Kind::kText,
       "Import this private key (PEM, DER, base64) instead of generating one"}}},
      {"check", Of<op::DkimCheck>(), {"", "example.org"}, CheckDkimKeys, {},
       "{}\nExit codes: 0 all correct or not determinable, 1 a record is missing or wrong."},
      {"roll", Of<op::DkimRoll>(), {"example.org"}, CreateDkimKeys},
      {"remove", Of<op::DkimRemove>(), {"example.org ph20261224"}, RemoveDkimKey, {YesOption()}},
  };
  return {"dkim", Of<op::DkimList>("Manage DKIM signing keys: list, add, check, roll, remove"),
      {"", "add example.org", "check"}, ListDkimKeys, {}, "{}", std::move(commands)};
}
// clang-format on

}  // namespace app
