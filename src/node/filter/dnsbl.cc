#include "node/filter/dnsbl.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "accounts/site.h"
#include "filter/dnsbl/list_monitor.h"
#include "node/filter/mail_filter.h"
#include "routing/table_file.h"

namespace node {
namespace {

namespace dnsbl = filter::dnsbl;

base::Result<dnsbl::Keys> ReadDnsListKeys(const std::string& path) {
  constexpr std::uint64_t kKeyFileBytesMax = 64u << 10;
  if (path.empty()) return dnsbl::Keys();
  ASSIGN_OR_RETURN(const std::string text, routing::ReadTableFile(path, kKeyFileBytesMax));
  return dnsbl::ParseKeys(text);
}

dnsbl::AcceptedOffers AcceptedOffersOf(const Node::Parts& parts, const NodeConfig& config) {
  using dnsbl::AcceptedOffers;
  if (!config.filter_enabled) return {};
  return accounts::FindRow<AcceptedOffers>(parts.store->site_table(), AcceptedOffers::kKey).value_or(AcceptedOffers());
}

}  // namespace

base::Result<dnsbl::Lists> LoadDnsLists(const NodeConfig& config) {
  dnsbl::Lists all;
  if (!config.filter_enabled) return all;
  auto keys = ReadDnsListKeys(config.filter_dns_list_keys);
  if (!keys) return std::move(keys).error().In("filter.dns_list_keys: " + config.filter_dns_list_keys);
  for (const auto& [kind, entries] : {std::pair(dnsbl::ListKind::kAddresses, &config.filter_dns_lists),
                                      std::pair(dnsbl::ListKind::kDomains, &config.filter_dns_domain_lists)}) {
    auto lists = dnsbl::MakeLists(*entries, kind, *keys);
    if (!lists) return std::move(lists).error().In(ConfigKeyOf(kind));
    all.insert(all.end(), lists->begin(), lists->end());
  }
  return all;
}

base::Result<> UseDnsLists(Node::Parts* parts) {
  ASSIGN_OR_RETURN(dnsbl::Lists at_start, LoadDnsLists(parts->config));
  parts->dns_list_monitor = std::make_unique<dnsbl::ListMonitor>([parts] { return parts->outgoing->resolver(); });
  parts->services.Add(service::Phase::kDelivery, parts->dns_list_monitor.get());
  parts->dns_list_monitor->SetLists(std::move(at_start), AcceptedOffersOf(*parts, parts->config));
  parts->dns_list_monitor->AddMetrics(&parts->metrics);
  parts->reloader.Add("DNS lists", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    ASSIGN_OR_RETURN(auto lists, LoadDnsLists(effective));
    return [parts, lists, effective] { parts->dns_list_monitor->SetLists(lists, AcceptedOffersOf(*parts, effective)); };
  });
  return {};
}

void FollowAcceptedDnsLists(Node::Parts* parts) {
  dnsbl::ListMonitor* const monitor = parts->dns_list_monitor.get();
  dnsbl::AcceptedOffers accepted = AcceptedOffersOf(*parts, parts->config);
  if (accepted == monitor->accepted()) return;
  monitor->SetLists(monitor->configured(), std::move(accepted));
  SetFilterRules(parts, FilterKeysOf(parts->config));
}

std::optional<std::string> NoteOnMissingDnsLists(const Node::Parts& parts) {
  const NodeConfig& config = parts.config;
  // Rspamd queries lists of its own.
  const bool is_wanted = config.filter_enabled && config.filter_rspamd.empty() &&
                         std::ranges::count(config.filter_steps_off, "dns_list") == 0;
  if (!is_wanted || !parts.dns_list_monitor->lists().empty()) return std::nullopt;
  return "no DNSBL is queried, so the filter misses known spam servers, spam links and newly registered domains: "
         "`posthorn filter dnsbl list` shows the offered lists and their terms";
}

}  // namespace node
