#include "node/outgoing/outgoing_resolver.h"

#include <string>
#include <utility>
#include <vector>

#include "net/resolver_in_order.h"
#include "net/resolver_unbound.h"

namespace node {
namespace {

using Made = base::Result<std::unique_ptr<net::Resolver>>;

Made AskServers(const std::vector<std::string>& names, bool validates, const base::Clock* clock) {
  std::vector<net::ResolverInOrder::Server> servers;
  for (const std::string& name : names) {
    ASSIGN_OR_RETURN(std::unique_ptr<net::Resolver> one,
                     net::UnboundResolver::Make({.server = name, .validates = validates}));
    servers.push_back({.name = name, .resolver = std::move(one)});
  }
  if (servers.size() == 1) return std::move(servers.front().resolver);
  return std::make_unique<net::ResolverInOrder>(std::move(servers), clock);
}

}  // namespace

Made MakeResolver(const NodeConfig& config, net::ResolvConfResolver::World world) {
  const base::Clock* const clock = world.clock;
  if (config.dns_from_root) {
    ASSIGN_OR_RETURN(std::unique_ptr<net::Resolver> from_root, net::UnboundResolver::Make({}));
    return from_root;
  }
  if (!config.dns_servers.empty()) {
    Made made = AskServers(config.dns_servers, config.dns_validate, clock);
    if (!made.has_value()) return std::move(made).error().In("configuration key dns.servers");
    return made;
  }
  const auto make = [clock, validates = config.dns_validate](const std::vector<std::string>& names) {
    return AskServers(names, validates, clock);
  };
  ASSIGN_OR_RETURN(std::unique_ptr<net::Resolver> resolver, net::ResolvConfResolver::Open(std::move(world), make));
  return resolver;
}

}  // namespace node
