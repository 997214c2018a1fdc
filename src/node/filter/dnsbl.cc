#include "node/filter/dnsbl.h"

#include <memory>
#include <string>
#include <utility>

#include "filter/dnsbl/list_monitor.h"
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

std::string ConfigKeyOf(dnsbl::ListKind kind) {
  return kind == dnsbl::ListKind::kAddresses ? "filter.dns_lists" : "filter.dns_domain_lists";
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
  parts->dns_list_monitor = std::make_unique<dnsbl::ListMonitor>(parts->executor());
  parts->dns_list_monitor->SetLists(std::move(at_start));
  parts->dns_list_monitor->AddMetrics(&parts->metrics);
  parts->reloader.Add("DNS lists", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    ASSIGN_OR_RETURN(auto lists, LoadDnsLists(effective));
    return [parts, lists] { parts->dns_list_monitor->SetLists(lists); };
  });
  return {};
}

std::vector<routing::Problem> DnsListWarnings(const Node::Parts& parts) {
  std::vector<routing::Problem> warnings;
  for (const auto& list : parts.dns_list_monitor->lists()) {
    if (auto warning = list->Warning()) warnings.push_back({ConfigKeyOf(list->kind()), 0, *std::move(warning)});
  }
  return warnings;
}

}  // namespace node
