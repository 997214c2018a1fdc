// posthorn acme
#include <algorithm>
#include <chrono>
#include <thread>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/operations/node.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;

constexpr std::chrono::milliseconds kBetweenAcmePolls{250};

std::string AcmeRowText(const boost::json::object& row) {
  constexpr const char* kTime = "%Y-%m-%d %H:%M";
  const std::string state = TextOf(row, "state");
  std::string text = Printable(fmt::format("{}", fmt::join(TextsOf(row, "names"), ", ")));
  text += FlagOf(row, "is_optional") ? " (optional)\n" : "\n";
  const auto add = [&text](std::string_view label, const std::string& value) {
    text += fmt::format("  {:<12}{}\n", label, Printable(value));
  };
  add("state", state == "not_in_dns" ? "not ordered, because the name has no address in the DNS" : state);
  if (row.contains("expires")) {
    const std::vector<std::string> issued = TextsOf(row, "issued_names");
    if (!std::ranges::is_permutation(issued, TextsOf(row, "names"))) {
      add("issued for", fmt::format("{}", fmt::join(issued, ", ")));
    }
    add("expires", LocalTimeOf(row, "expires", kTime));
    if (!FlagOf(row, "is_optional")) add("TLSA", TextOf(row, "tlsa"));
  }
  if (row.contains("error")) add("error", TextOf(row, "error"));
  if (row.contains("next_order")) add("next order", LocalTimeOf(row, "next_order", kTime));
  return text;
}

void PrintAcmeStatus(const Invocation& invocation, const boost::json::object& status) {
  std::string text =
      Printable(fmt::format("CA {}, by {}", TextOf(status, "directory"), TextOf(status, "challenge"))) + "\n";
  bool has_error = false;
  for (const boost::json::object& row : RowsOf(status, "certificates")) {
    text += AcmeRowText(row);
    has_error |= row.contains("error");
  }
  if (has_error) text += "What to do: " + Printable(TextOf(status, "advice")) + ".\n";
  if (!FlagOf(status, "is_in_charge")) {
    text += "Nothing is ordered now: the cluster has no coordinator, or this node waits to join one.\n";
  }
  if (const std::string file = TextOf(status, "overridden_by"); !file.empty()) {
    text += Printable(file) +
            " is used instead for the names that it covers; empty tls.certificate and tls.key to switch.\n";
  }
  invocation.Print(text);
}

Result<> RenewCertificates(CommandCall* call) {
  ASSIGN_OR_RETURN(const json::object begun,
                   call->Call({{"name", call->Text("name")}, {"new_key", call->Flag("new_key")}}));
  ASSIGN_OR_RETURN(json::object status, call->Call("acme.status", {}));
  while (FlagOf(status, "is_renewing")) {
    std::this_thread::sleep_for(kBetweenAcmePolls);
    ASSIGN_OR_RETURN(status, call->Call("acme.status", {}));
  }
  if (!call->PrintsJson(status)) PrintAcmeStatus(call->invocation, status);
  const std::vector<std::string> renewed = TextsOf(status, "renewed");
  for (const std::string& name : TextsOf(begun, "renewing")) {
    if (std::ranges::count(renewed, name) == 0)
      return base::Error(base::Errc::kDenied, "the certificate for " + name + " was not renewed");
  }
  return {};
}

}  // namespace

// clang-format off
Subcommand AcmeSubcommand() {
  const op::Operation renew = Of<op::AcmeRenew>("Order a certificate now, and wait for the outcome");
  return Group("acme", "Show and renew the certificates that the node obtains by ACME", {
      {"status", Of<op::AcmeStatus>(), {"", "--json"}, PrintWith(PrintAcmeStatus)},
      {"renew", renew, {"", "autoconfig.example.org"}, RenewCertificates, {{"--new-key", "new_key",
       CommandOption::Kind::kFlag, renew.Find("new_key")->help, {"NAME"}}},
       "{}\nLet's Encrypt issues the same certificate only five times a week.\nExit codes: 0 renewed, 1 not renewed."},
  });
}
// clang-format on

}  // namespace app
