#include "app/cli/node/acme.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cli/pages.h"
#include "app/cli/text.h"

namespace app {
namespace {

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

}  // namespace

AcmeSubcommands::AcmeSubcommands(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const group = root->add_subcommand("acme", "Show and renew the certificates that the node obtains by ACME");
  group->require_subcommand(1);
  group->footer("Examples:\n  posthorn acme status\n  posthorn acme renew");
  CLI::App* const status = group->add_subcommand("status", "Show each certificate, its expiry and its last error");
  status->footer("Examples:\n  posthorn acme status\n  posthorn acme status --json");
  invocation->SetAction(status, [this] { return Status(); });
  CLI::App* const renew = group->add_subcommand("renew", "Order a certificate now, and wait for the outcome");
  CLI::Option* const name =
      renew->add_option("NAME", name_, "A name of the certificate (default: the main certificate)")->type_name("");
  renew->add_flag("--new-key", wants_new_key_, "Replace the private key of all certificates; TLSA records must follow")
      ->excludes(name);
  renew->footer(
      "Examples:\n"
      "  posthorn acme renew\n"
      "  posthorn acme renew autoconfig.example.org\n"
      "Let's Encrypt issues the same certificate only five times a week.\n"
      "Exit codes: 0 renewed, 1 not renewed.");
  invocation->SetAction(renew, [this] { return Renew(); });
}

int AcmeSubcommands::Status() const {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  const auto status = node->Call("acme.status", {});
  if (!status) return invocation_->Fail(status.error());
  Print(*status);
  return kExitOk;
}

int AcmeSubcommands::Renew() const {
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  const auto begun = node->Call("acme.renew", {{"name", name_}, {"new_key", wants_new_key_}});
  if (!begun) return invocation_->Fail(begun.error());
  auto status = node->Call("acme.status", {});
  while (status && FlagOf(*status, "is_renewing")) {
    std::this_thread::sleep_for(kBetweenAcmePolls);
    status = node->Call("acme.status", {});
  }
  if (!status) return invocation_->Fail(status.error());
  Print(*status);
  const std::vector<std::string> renewed = TextsOf(*status, "renewed");
  for (const std::string& name : TextsOf(*begun, "renewing")) {
    if (std::ranges::count(renewed, name) > 0) continue;
    return invocation_->Fail(base::Error(base::Errc::kDenied, "the certificate for " + name + " was not renewed"));
  }
  return kExitOk;
}

void AcmeSubcommands::Print(const boost::json::object& status) const {
  if (invocation_->is_json()) {
    invocation_->PrintJson(status);
    return;
  }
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
  invocation_->Print(text);
}

}  // namespace app
