#include "app/cli/node/config.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <optional>
#include <set>
#include <utility>

#include "app/cli/accounts/addresses.h"
#include "app/cli/node/config_user.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "mail/address/address.h"
#include "mail/address/address_domain.h"
#include "mail/text/typed_text.h"
#include "net/tls_context.h"
#include "node/accounts/account_keys.h"
#include "node/addresses/address_resolution.h"
#include "node/addresses/address_sources.h"
#include "node/addresses/lost_domains.h"
#include "node/addresses/routes.h"
#include "node/cluster/cluster.h"
#include "node/config/config_environment.h"
#include "node/config/config_warnings.h"
#include "node/filter/dnsbl.h"
#include "node/filter/domain_lists.h"
#include "node/filter/filter_rules.h"
#include "node/filter/known_senders.h"
#include "node/sessions/listeners.h"
#include "node/sieve/sieve_service.h"
#include "node/tls/acme_config.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;
using routing::Problem;

void CheckCertificate(const node::NodeConfig& config, std::vector<Problem>* problems) {
  if (config.tls_certificate.empty()) return;  // One of our own is made at the start.
  const auto loaded = net::TlsContext::Load({config.tls_certificate, config.tls_key});
  if (!loaded) problems->push_back({"tls.certificate", 0, loaded.error().message()});
}

void PrintPatterns(std::ostream& out, const json::object& resolution) {
  const std::vector<std::string> patterns = TextsOf(resolution, "patterns");
  for (const std::string& pattern : patterns) {
    out << "the pattern " << Printable(pattern) << " matches, ";
    if (resolution.contains("patterns_skipped")) {
      out << "but does not apply: " << Printable(TextOf(resolution, "patterns_skipped")) << '\n';
    } else if (pattern == patterns.front()) {
      out << "and applies if there is no such account\n";
    } else if (pattern.starts_with('*') == patterns.front().starts_with('*')) {
      out << "but a longer one comes first\n";
    } else {
      out << "but one that ends with * comes first\n";
    }
  }
}

// `resolution`: as of node::ResolutionJson.
void PrintResolution(const Invocation& invocation, const json::object& resolution) {
  const std::string outcome = TextOf(resolution, "outcome");
  if (outcome == "unknown") {
    invocation.Print("there is no such address here\n");
  } else if (outcome == "not_ours") {
    invocation.Print(
        "the domain is not local: mail is relayed for clients that have logged in or are in mail.trusted_networks\n");
  } else if (outcome != "resolved") {
    invocation.Print(Printable(TextOf(resolution, "reason")) + "\n");
  }
  constexpr std::string_view kGetsNothing = "gets nothing, because its policy has `receiving forbidden`\n";
  std::ostream& out = invocation.out();
  for (const json::object& destination : RowsOf(resolution, "destinations")) {
    out << Printable(TextOf(destination, "address")) << ": ";
    if (FlagOf(destination, "is_discard")) {
      out << "the mail is discarded\n";
    } else if (FlagOf(destination, "is_spam_trap")) {
      out << "the address is a spam trap\n";
    } else if (FlagOf(destination, "receives_nothing")) {
      out << kGetsNothing;
    } else if (destination.contains("account")) {
      out << "the account " << Printable(TextOf(destination, "account")) << ", if there is one\n";
    } else {
      out << "relayed\n";
    }
  }
  PrintPatterns(out, resolution);
  for (const json::object& destination : RowsOf(resolution, "catch_all")) {
    out << Printable(TextOf(destination, "address")) << ": "
        << (FlagOf(destination, "receives_nothing") ? kGetsNothing : "gets it if there is no such account\n");
  }
  for (const std::string& address : TextsOf(resolution, "missing")) {
    out << Printable(address) << ": there is no such recipient\n";
  }
  if (resolution.contains("owner")) out << "bounces go to " << Printable(TextOf(resolution, "owner")) << '\n';
}

// A node whose files differ from its cluster's configuration does not serve by them, and has to be asked. So it
// has for what commands or a directory manage. Otherwise the files answer, so that an edit can be tried before its
// reload.
base::Result<json::object> FindResolution(const Invocation& invocation, const node::NodeConfig& config,
                                          const mail::Address& address) {
  auto node = invocation.ConnectToNode();
  if (node && node::MayHavePartInCluster(config)) {
    auto answer = node->Call("cluster.resolve", {{"address", address.ToString()}});
    if (answer && !TextsOf(*answer, "config_differs").empty()) return answer;
  }
  if (node) {
    auto answer = node->Call("node.resolve", {{"address", address.ToString()}});
    if (answer ? FlagOf(*answer, "live") : answer.error().code() == base::Errc::kBusy) return answer;
  }
  ASSIGN_OR_RETURN(const auto book, node::LoadAddresses(config));
  return node::ResolutionJson(*book, address);
}

// An entry of a file may lead to an alias or a list that a command has made.
bool IsManagedAddress(admin::ControlClient* node, const std::string& address) {
  return node->Call("alias.show", {{"address", address}}) || node->Call("list.show", {{"address", address}});
}

// Why the text is no address. Where it lacks only a domain, what to type instead.
base::Error WhatIsWrongWith(const std::string& text, base::Error error, const node::NodeConfig& config) {
  const std::string name = text.ends_with('@') ? text.substr(0, text.size() - 1) : text;
  const std::string whole = name + "@" + (config.domains.empty() ? "example.org" : config.domains.front());
  if (mail::Address::Parse(whole, node::kResolvedAddressSyntax)) {
    error = base::Error(base::Errc::kInvalid, "the address has no domain: type " + Printable(whole));
  }
  return std::move(error).In(Printable(text));
}

// Nothing without a node: nobody else knows them.
std::optional<std::set<std::string>> AskForAccounts(const Invocation& invocation) {
  auto node = invocation.ConnectToNode();
  if (!node) return std::nullopt;
  std::set<std::string> accounts;
  const auto listed = ForEachRow(&*node, {.command = "user.list", .rows = "accounts", .page_size = 1000},
                                 [&](const json::object& account) { accounts.insert(TextOf(account, "address")); });
  return listed ? std::optional(std::move(accounts)) : std::nullopt;
}

void CheckAgainstAccounts(const Invocation& invocation, const node::NodeConfig& config, std::vector<Problem>* problems,
                          std::vector<Problem>* warnings) {
  const auto accounts = AskForAccounts(invocation);
  if (!accounts) {
    // A node that has never run has no accounts.
    std::error_code unknown;
    if (!invocation.is_json() && std::filesystem::exists(config.VolumePath(), unknown)) {
      invocation.Warn("note: the node does not answer, so domains and aliases were not compared with its accounts\n");
    }
    return;
  }
  auto node = invocation.ConnectToNode();
  const auto exists = [&](const std::string& account) {
    const std::string domain(mail::DomainOf(account));
    const auto has_domain = [&domain](const directory::Settings& settings) {
      return std::ranges::count(settings.domains, domain) > 0;
    };
    return accounts->contains(account) || std::ranges::count(config.auto_create_accounts, domain) > 0 ||
           std::ranges::any_of(config.directories, has_domain) || (node && IsManagedAddress(&*node, account));
  };
  std::ranges::move(routing::AddressBook::CheckAccounts(node::AddressSources(config), exists),
                    std::back_inserter(*problems));
  const auto book = node::LoadAddresses(config);
  if (book) std::ranges::move(node::PostmasterWarnings(config, **book, exists), std::back_inserter(*warnings));
  node::LostAccounts lost(WithManagedDomains(invocation, config).domains);
  for (const std::string& account : *accounts) lost.Add(account);
  for (const auto& [domain, some] : lost.domains()) warnings->push_back(node::WarningOf(domain, some));
}

// `kind` is their name in JSON.
void PrintProblems(const Invocation& invocation, const std::vector<Problem>& found, std::string_view kind,
                   std::string_view prefix) {
  for (const Problem& problem : found) {
    if (invocation.is_json()) {
      invocation.PrintJson({{"where", problem.where}, {"line", problem.line}, {kind, problem.text}});
    } else {
      invocation.Print(std::string(prefix) + Printable(problem.ToString()) + "\n");
    }
  }
}

Result<> CheckConfiguration(CommandCall* call) {
  std::vector<Problem> problems = CheckConfigFile(call->invocation.ConfigPath());
  std::vector<Problem> warnings;
  if (const auto config = node::LoadConfig(call->invocation.ConfigPath())) {
    warnings = node::ConfigWarnings(*config);
    CheckAgainstAccounts(call->invocation, *config, &problems, &warnings);
    std::ranges::move(node::TryDirectories(*config), std::back_inserter(problems));
    std::ranges::move(node::TryProvider(*config), std::back_inserter(problems));
    std::ranges::move(node::ProviderWarnings(*config), std::back_inserter(warnings));
    std::ranges::move(node::MigrationWarnings(*config), std::back_inserter(warnings));
  }
  PrintProblems(call->invocation, problems, "problem", "");
  PrintProblems(call->invocation, warnings, "warning", "warning: ");
  call->exit_code = problems.empty() ? kExitOk : kExitFailed;
  if (!problems.empty()) return {};
  if (const auto settings = node::SettingsOfProcess(); !settings.empty() && !call->invocation.is_json()) {
    call->invocation.Warn("note: environment variables override these keys: " + node::JoinKeys(settings, ", ") + "\n");
  }
  if (warnings.empty() && !call->invocation.is_json()) {
    call->invocation.out() << call->invocation.ConfigPath() << ": all is well\n";
  }
  return {};
}

Result<> ResolveTypedAddress(CommandCall* call) {
  ASSIGN_OR_RETURN(const auto config, node::LoadConfig(call->invocation.ConfigPath()));
  const auto address = mail::Address::Parse(mail::TypedAddress(call->Text("address")), node::kResolvedAddressSyntax);
  if (!address) return WhatIsWrongWith(call->Text("address"), address.error(), config);
  ASSIGN_OR_RETURN(const auto resolution, FindResolution(call->invocation, config, *address));
  if (!call->PrintsJson(resolution)) {
    PrintResolution(call->invocation, resolution);
    if (resolution.contains("config_differs")) {
      call->invocation.Warn(
          "note: this result uses the cluster's configuration, which differs from this node's files\n");
    }
  }
  call->exit_code = RowsOf(resolution, "destinations").empty() ? kExitFailed : kExitOk;
  return {};
}

}  // namespace

std::vector<Problem> CheckConfigFile(const std::string& path) {
  const auto text = node::ReadConfigText(path);
  if (!text) return {{path, 0, text.error().message()}};
  std::vector<Problem> problems = node::CheckConfigText(*text, path, node::ProcessEnvironment());
  // The tables depend on keys that may be the wrong ones.
  if (!problems.empty()) return problems;
  const auto config = node::ParseConfig(*text, path, node::ProcessEnvironment());
  if (!config) return {{path, 0, config.error().message()}};
  if (const auto is_ready = node::CheckFirstStart(*config); !is_ready) return {{path, 0, is_ready.error().message()}};
  std::ranges::move(node::CheckListenAddresses(*config), std::back_inserter(problems));
  CheckCertificate(*config, &problems);
  const auto check = [&](const auto& loaded) {
    if (!loaded) problems.push_back({path, 0, loaded.error().message()});
  };
  check(node::ReadAcmeAccess(*config));
  check(node::ReadAccountServers(*config));
  check(node::ReadRoutes(*config));
  check(node::ReadSenderFiles(*config));
  check(node::LoadDomainLists(*config));
  check(node::LoadSiteScripts(*config));
  for (Problem& problem : routing::AddressBook::Check(node::AddressSources(*config)))
    problems.push_back(std::move(problem));
  std::ranges::move(node::CheckFilterRules(*config), std::back_inserter(problems));
  check(node::LoadDnsLists(*config));
  std::ranges::move(CheckNodeUser(*config), std::back_inserter(problems));
  return problems;
}

// clang-format off
Subcommand ConfigSubcommand() {
  return Group("config", "Check the configuration, or test where an address is routed", {
      {"check", About("Report all errors in the configuration, its tables, certificate and directories"),
       {"", "--config new.toml --json"}, CheckConfiguration, {},
       "{}\nExit codes: 0 no errors (warnings are allowed), 1 errors."},
      {"resolve", About("Show where mail for an address is routed"), {"info@example.test"}, ResolveTypedAddress,
       {{"ADDRESS", "address", CommandOption::Kind::kText, "The address: name@domain"}}},
  }, {"check --config /etc/posthorn/posthorn.toml"});
}
// clang-format on

}  // namespace app
