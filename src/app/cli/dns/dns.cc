#include "app/cli/dns/dns.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "app/cli/accounts/addresses.h"
#include "app/cli/dns/dns_dkim.h"
#include "app/cli/dns/dns_lookup.h"
#include "app/cli/dns/dns_text.h"
#include "app/cli/dns/dns_tls.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "mail/text/charset.h"
#include "net/interface_addresses.h"
#include "node/cluster/shared_config/shared_keys.h"
#include "node/dns/dns_json.h"
#include "node/outgoing/outgoing_tls.h"
#include "routing/networks.h"

namespace app {

namespace json = boost::json;
using base::Result;
using node::DnsFinding;
using node::DnsRecord;
using State = DnsFinding::State;

namespace {

// Any that takes mail for years to come, and does not mind a connection.
constexpr const char* kMailServer = "gmail-smtp-in.l.google.com";

// "MX of example.org".
std::string Title(const DnsRecord& record) {
  std::string_view name = record.name;
  if (name.starts_with("_dmarc.") || name.starts_with("_mta-sts.")) name.remove_prefix(name.find('.') + 1);
  return fmt::format("{} of {}", node::CommonName(record), name);
}

bool IsBad(const DnsFinding& finding) {
  return finding.state == State::kMissing || finding.state == State::kOther;
}

// None if the node does not run or is in no cluster.
std::vector<std::string> AskForClusterHosts(const Invocation& invocation) {
  return node::HostsOfCluster(invocation.CallNode("cluster.status").value_or(json::object()));
}

// The public listener serves the cluster's values, which this node's file may lack. The id of the MTA-STS policy must
// not depend on the node at which the command runs.
base::Result<node::NodeConfig> LoadWithSiteOfCluster(const Invocation& invocation) {
  ASSIGN_OR_RETURN(node::NodeConfig config, node::LoadConfig(invocation.ConfigPath()));
  if (config.cluster_listen.empty()) return config;
  const auto answer = invocation.CallNode("cluster.config");
  if (!answer) return config;
  node::SharedKeys shared;
  for (const json::object& item : RowsOf(*answer, "keys")) {
    const std::string key = TextOf(item, "key");
    if (key.starts_with("public.") || key.starts_with("mta_sts.")) shared.items[key] = TextOf(item, "text");
  }
  return node::WithSharedKeys(std::move(config), shared, {});
}

// `what` is the record in words: "MX of example.org". Something bad sets the exit code.
void TellFinding(CommandCall* call, const std::string& what, const DnsRecord* record, const DnsFinding& finding) {
  const bool may_be_missing = record != nullptr && record->is_optional && finding.state == State::kMissing;
  if (IsBad(finding) && !may_be_missing) call->exit_code = kExitFailed;
  if (call->invocation.is_json()) {
    json::object object = record != nullptr ? ToJson(*record) : json::object{{"record", what}};
    node::AddFinding(finding, &object);
    call->invocation.PrintJson(object);
    return;
  }
  constexpr std::size_t kIndent = 9;
  std::string text = fmt::format("{:<8} {}", node::ToString(finding.state), what);
  if (may_be_missing) text += " (optional)";
  if (!finding.found.empty()) text += ": " + finding.found;
  call->invocation.out() << WrapParagraph(text, kIndent);
  if (!finding.advice.empty()) {
    call->invocation.out() << WrapParagraph(std::string(kIndent, ' ') + finding.advice);
  }
}

void CheckDnsRecords(CommandCall* call, const node::NodeConfig& config, const std::vector<std::string>& addresses,
                     DnsLookup* lookup) {
  std::vector<DnsRecord> records = node::NeededDnsRecords(config, addresses);
  std::ranges::move(AskForDkimRecords(call->invocation).records, std::back_inserter(records));
  records.push_back(node::DaneRecord(config));
  for (DnsRecord& other : node::OtherDaneRecords(config)) {
    if (std::ranges::count(records, other.name, &DnsRecord::name) == 0) records.push_back(std::move(other));
  }
  std::ranges::move(node::PublicDnsRecords(config), std::back_inserter(records));
  const auto answers = lookup->Ask(records);
  const bool is_silent = std::ranges::none_of(answers, [](const auto& answer) { return answer.has_value(); });
  if (is_silent && !call->invocation.is_json()) {
    DnsFinding silence = node::JudgeDnsAnswer(records.front(), answers.front());
    silence.advice = "check the network, and the servers in dns.servers or /etc/resolv.conf";
    return TellFinding(call, "all records", nullptr, silence);
  }
  const std::vector<std::string> named = node::AddressesToName(addresses, records.front(), answers.front());
  const node::CheckedServer server{.config = &config,
                                   .addresses = named,
                                   .cluster_hosts = AskForClusterHosts(call->invocation),
                                   .fetch_sts_policy = std::bind_front(&DnsLookup::FetchStsPolicy, lookup, &config)};
  const std::vector<DnsFinding> findings = lookup->Check(server, records, answers);
  bool has_key_record = false;
  for (std::size_t i = 0; i < records.size(); ++i) {
    const bool is_unasked =
        records[i].purpose == DnsRecord::Purpose::kDane || (records[i].is_optional && records[i].value.empty());
    if (is_unasked && findings[i].state == State::kMissing) continue;
    has_key_record |= records[i].purpose == DnsRecord::Purpose::kDkim && findings[i].state == State::kOk;
    TellFinding(call, Title(records[i]), &records[i], findings[i]);
  }
  if (has_key_record) HaveDkimKeysChecked(call->invocation);
  std::vector<DnsRecord> reverse;
  for (const std::string& ip : named) reverse.push_back(node::ReverseRecord(config, ip));
  const auto names = lookup->Ask(reverse);
  for (std::size_t i = 0; i < reverse.size(); ++i) {
    TellFinding(call, "PTR of " + named[i], &reverse[i], node::JudgeDnsAnswer(reverse[i], names[i]));
  }
}

Result<> CheckDnsAndPort(CommandCall* call, const node::NodeConfig& config, const std::vector<std::string>& addresses) {
  ASSIGN_OR_RETURN(const auto lookup, DnsLookup::Make(config));
  const std::string mail_server = call->Text("mail_server");
  CheckDnsRecords(call, config, addresses, lookup.get());
  const std::string smarthost = node::SmarthostOf(config);
  if (smarthost.empty() || !mail_server.empty()) {
    TellFinding(call, "port 25 out", nullptr,
                CheckWayOut(mail_server.empty() ? kMailServer : mail_server, config, lookup.get()));
  } else {
    TellFinding(call, "port 25 out", nullptr, {State::kOk, "not needed, mail leaves through " + smarthost, {}});
  }
  const std::string no_dane = smarthost.empty() && !call->invocation.is_json() ? node::WhyNoDane(config) : "";
  if (!no_dane.empty()) call->invocation.Warn("note: deliver.dane " + Printable(no_dane) + "\n");
  return {};
}

Result<> PrintDnsRecords(CommandCall* call, const node::NodeConfig& config, const std::vector<std::string>& addresses) {
  if (!call->invocation.is_json()) {
    call->invocation.out() << DnsInstructions(config, addresses)
                           << DkimInstructions(AskForDkimRecords(call->invocation)) << PublicInstructions(config)
                           << TlsPolicyInstructions(config);
    return {};
  }
  for (const DnsRecord& record : node::NeededDnsRecords(config, addresses)) call->invocation.PrintJson(ToJson(record));
  for (const std::string& ip : addresses) call->invocation.PrintJson(ToJson(node::ReverseRecord(config, ip)));
  for (const DnsRecord& record : AskForDkimRecords(call->invocation).records)
    call->invocation.PrintJson(ToJson(record));
  for (const DnsRecord& record : node::PublicDnsRecords(config)) {
    if (!record.value.empty()) call->invocation.PrintJson(ToJson(record));
  }
  return {};
}

Result<> RunDns(CommandCall* call) {
  ASSIGN_OR_RETURN(node::NodeConfig config, LoadWithSiteOfCluster(call->invocation));
  config = WithManagedDomains(call->invocation, std::move(config));
  if (config.domains.empty() && config.relay_domains.empty()) {
    return base::Error(base::Errc::kInvalid, call->invocation.ConfigPath() + " has no domain yet: set mail.domains");
  }
  const std::vector<std::string> given = TextsOf(call->arguments, "addresses");
  for (const std::string& ip : given) {
    if (ip.contains('/') || !routing::Networks().Add(ip)) {
      return base::Error(base::Errc::kInvalid, "--address: \"" + ip + "\" is not an IP address; write it as 192.0.2.1");
    }
  }
  const std::vector<std::string> addresses = given.empty() ? KnownAddresses(config) : given;
  return call->Flag("check") ? CheckDnsAndPort(call, config, addresses) : PrintDnsRecords(call, config, addresses);
}

}  // namespace

std::vector<std::string> KnownAddresses(const node::NodeConfig& config) {
  return node::PublicAddresses(config, net::InterfaceAddresses().value_or(std::vector<std::string>()));
}

// clang-format off
Subcommand DnsSubcommand() {
  using enum CommandOption::Kind;
  static const std::string of_server = fmt::format("The server that --check connects to on port 25 (default {})",
      kMailServer);
  return {"dns", About("Print the DNS records that the configured domains need; --check verifies them"),
      {"", "--check", "--address 192.0.2.1 --json"}, RunDns,
      {{"--check", "check", kFlag, "Evaluate the records as other servers do, and test outbound port 25"},
      {"--address IP", "addresses", kWords, "A public address of this machine, if it is behind NAT"},
      {"--mail-server HOST[:PORT]", "mail_server", kText, of_server, {}, "--check"}},
      "{}\nExit codes of --check: 0 all correct or not determinable, 1 a required record is missing, or one is wrong."};
}
// clang-format on

}  // namespace app
