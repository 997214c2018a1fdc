#include "node/dns/dns_check_mx.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/random.h"
#include "deliver/remote/mail_hosts.h"
#include "net/dns_rdata.h"

namespace node {

using State = DnsFinding::State;

namespace {

// The host names of all nodes, and the MX hosts of the domain that have one of this server's addresses.
async::Task<std::set<std::string>> FindOwnMxNames(net::Resolver* resolver, const CheckedServer* server,
                                                  std::string domain) {
  deliver::MailHostOptions options{.loopback_is_own = false, .takes_aliases = true};
  options.lesser_hosts_wait = options.deadline;
  base::Random random(0);  // It only shuffles the result.
  const deliver::MailHosts found = co_await deliver::FindMailHosts(resolver, std::move(domain), &options, &random);
  std::set<std::string> names{net::PlainName(server->config->HostName())};
  for (const std::string& host : server->cluster_hosts) names.insert(net::PlainName(host));
  for (const deliver::MailHost& host : found.hosts) {
    if (std::ranges::count(server->addresses, host.ip) > 0) names.insert(host.name);
  }
  co_return names;
}

// `own` and `foreign` are the most preferred records of this server and of any other.
DnsFinding JudgeMxOrder(const net::MxRecord& own, const net::MxRecord& foreign) {
  if (foreign.exchange.empty()) {
    return {State::kOther, {}, "remove the null MX, which says that the domain accepts no mail (RFC 7505)"};
  }
  if (foreign.preference > own.preference) {
    return {State::kOk, {}, foreign.exchange + " gets mail while this server is down, and has to relay it here"};
  }
  return {State::kOther,
          {},
          fmt::format("{} gets {} the mail: remove its record, or give it a number above {}", foreign.exchange,
                      foreign.preference == own.preference ? "a part of" : "all", own.preference)};
}

}  // namespace

async::Task<DnsFinding> CheckMxRecords(net::Resolver* resolver, const CheckedServer* server, DnsRecord needed,
                                       net::DnsAnswer answer) {
  DnsFinding listed = JudgeDnsAnswer(needed, answer);
  if (listed.state == State::kMissing) co_return listed;
  std::vector<net::MxRecord> records;
  for (const std::string& rdata : answer.records) {
    if (auto record = net::ParseMx(rdata)) records.push_back(*std::move(record));
  }
  std::ranges::sort(records, {}, &net::MxRecord::preference);
  const std::set<std::string> own_names = co_await FindOwnMxNames(resolver, server, needed.name);
  const auto is_own = [&own_names](const net::MxRecord& record) { return own_names.contains(record.exchange); };
  const auto own = std::ranges::find_if(records, is_own);
  const auto foreign = std::ranges::find_if_not(records, is_own);
  const NodeConfig& config = *server->config;
  // For a relay domain this server may well be the backup MX.
  const bool is_relayed = std::ranges::count(config.relay_domains, needed.name) > 0;
  if (own != records.end() && (foreign == records.end() || is_relayed)) {
    co_return DnsFinding{State::kOk, listed.found, {}};
  }
  DnsFinding finding{State::kOther, {}, "mail goes there and not here; when that shall change, " + listed.advice};
  if (own != records.end()) finding = JudgeMxOrder(*own, *foreign);
  finding.found = listed.found;
  const bool may_be_ours = !config.cluster_listen.empty() || !config.filter_relays_in_front.empty();
  if (finding.state == State::kOther && may_be_ours && !foreign->exchange.empty()) {
    finding.state = State::kUnknown;
    finding.advice = "correct if each other host is a node of this cluster, or a load balancer or inbound gateway";
  }
  co_return finding;
}

}  // namespace node
