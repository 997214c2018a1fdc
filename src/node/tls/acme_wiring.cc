#include "node/tls/acme_wiring.h"

#include <memory>
#include <utility>

#include "node/accounts/account_service.h"
#include "node/node_parts.h"
#include "node/tls/acme_service.h"

namespace node {

base::Result<> MakeAcme(Node::Parts* parts) {
  ASSIGN_OR_RETURN(AcmeAccess access, ReadAcmeAccess(parts->config));
  AcmeService::World world{
      .executor = parts->executor(),
      .clock = parts->world.clock,
      .store = parts->store.get(),
      .tls = parts->tls.get(),
      .worker = &parts->file_worker,
      .metrics = &parts->metrics,
      .reloader = &parts->reloader,
      .public_routes = &parts->public_routes,
      .resolver = parts->outgoing->resolver(),
      .connect = parts->outgoing->Connector(),
      .cluster = parts->cluster.get(),
      .join_gate = parts->join_gate.get(),
      .has_replicas = [parts] { return parts->replicas != nullptr; },
      .is_coordinator = [parts] { return parts->IsCoordinator(); },
      .with_managed_domains = [parts](const NodeConfig& own) { return parts->accounts->domains().AddTo(own); }};
  parts->acme = std::make_unique<AcmeService>(std::move(world), parts->config, std::move(access));
  parts->services.Add(service::Phase::kSiteWork, parts->acme.get());
  return {};
}

}  // namespace node
