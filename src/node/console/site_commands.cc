#include "node/console/site_commands.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <iterator>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "admin/control/json_values.h"
#include "admin/operations/addresses.h"
#include "admin/operations/mail.h"
#include "async/side_by_side.h"
#include "net/interface_addresses.h"
#include "node/dns/dns_check.h"
#include "node/dns/dns_json.h"
#include "node/public/public_site.h"

namespace node {
namespace {

namespace json = boost::json;
using admin::Answer;
using async::Task;
using base::Result;

// The configuration as if this were its only domain.
NodeConfig ConfigForDomain(NodeConfig config, const std::string& domain, bool is_relayed) {
  config.domains.clear();
  config.domain_aliases.clear();
  config.relay_domains.clear();
  (is_relayed ? config.relay_domains : config.domains).push_back(domain);
  return config;
}

Task<void> CheckOneRecord(net::Resolver* resolver, const CheckedServer* server, DnsRecord record, json::object* row) {
  Result<net::DnsAnswer> answer = co_await resolver->LookUp(record.name, record.type);
  *row = ToJson(record);
  const std::string advice = record.purpose == DnsRecord::Purpose::kSpf ? SpfAdviceOf(*server->config) : std::string();
  const DnsFinding finding = co_await CheckDnsRecord(resolver, server, std::move(record), std::move(answer));
  AddFinding(finding, row);
  if (!advice.empty() && !finding.found.contains("include:")) (*row)["warnings"] = admin::JsonTexts({advice});
}

// What `posthorn dns --check` finds for one domain, but for PTR, TLSA, MTA-STS and port 25, which are about the server.
Answer CheckDomain(SiteCommandParts parts, const admin::CommandTable* table, admin::op::DomainCheck request) {
  ASSIGN_OR_CO_RETURN(const std::string domain, admin::CanonicalDomainName(request.domain));
  const std::shared_ptr<const routing::AddressBook> book = parts.accounts->site->addresses();
  if (!book->IsOwnDomain(domain) && !book->IsRelayDomain(domain))
    co_return base::Error(base::Errc::kNotFound, "there is no domain " + domain);
  const NodeConfig config = ConfigForDomain(*parts.config, domain, !book->IsOwnDomain(domain));
  ASSIGN_OR_CO_RETURN(const json::object keys, co_await table->Run("dkim.list", {{"domain", domain}}, {}));
  const CheckedServer server{
      .config = &config,
      .addresses = PublicAddresses(config, net::InterfaceAddresses().value_or(std::vector<std::string>())),
      .cluster_hosts = HostsOfCluster((co_await table->Run("cluster.status", {}, {})).value_or(json::object()))};
  std::vector<DnsRecord> records = NeededDnsRecords(config, server.addresses);
  std::ranges::move(DkimRecordsOf(keys), std::back_inserter(records));
  std::ranges::copy_if(PublicDnsRecords(config), std::back_inserter(records),
                       [](const DnsRecord& record) { return record.purpose != DnsRecord::Purpose::kSts; });

  ASSIGN_OR_CO_RETURN(const std::shared_ptr<net::Resolver> resolver, co_await parts.fresh_resolver());
  std::vector<json::object> rows(records.size());
  std::vector<Task<void>> checks;
  for (std::size_t i = 0; i < records.size(); ++i)
    checks.push_back(CheckOneRecord(resolver.get(), &server, records[i], &rows[i]));
  co_await async::SideBySide(std::move(checks));
  co_return json::object{{"domain", domain},
                         {"records", json::array(rows.begin(), rows.end())},
                         {"has_key", !keys.at("keys").as_array().empty()}};
}

Answer ShowClientSettings(SiteCommandParts parts, admin::op::ClientSettingsShow request) {
  constexpr std::array<std::string_view, 3> kProtocols{"imap", "pop3", "smtp"};
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts.accounts->users->FindNamedAccount(request.address));
  const discovery::Site site = SiteOf(*parts.config);
  json::array ports;
  for (const discovery::Endpoint& endpoint : site.endpoints) {
    ports.push_back(json::object{{"protocol", kProtocols.at(static_cast<std::size_t>(endpoint.protocol))},
                                 {"port", endpoint.port},
                                 {"implicit_tls", endpoint.has_implicit_tls}});
  }
  json::object settings{{"host", site.host}, {"login", admin::JsonText(account.address)}, {"ports", std::move(ports)}};
  if (site.has_jmap) settings["jmap_url"] = site.JmapUrl();
  if (site.has_dav) settings["dav_url"] = site.DavUrl();
  co_return settings;
}

}  // namespace

void AddSiteCommands(const SiteCommandParts& parts, admin::CommandTable* table) {
  table->Add<admin::op::DomainCheck>(CheckDomain, parts, table);
  table->Add<admin::op::ClientSettingsShow>(ShowClientSettings, parts);
}

}  // namespace node
