#include "node/jmap/jmap_wiring.h"

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "node/accounts/account_service.h"
#include "node/jmap/jmap_service.h"
#include "node/node_parts.h"
#include "node/operator_services.h"

namespace node {

void MakeJmapService(Node::Parts* parts) {
  const JmapService::World world{.executor = parts->executor(),
                                 .config = &parts->config,
                                 .clock = parts->world.clock,
                                 .log = parts->log.get(),
                                 .store = parts->store.get(),
                                 .mail = &parts->imap_services.mail,
                                 .accounts = parts->accounts.get(),
                                 .authenticator = parts->authenticator.get(),
                                 .cluster = parts->cluster.get(),
                                 .session_threads = &parts->session_threads,
                                 .session_limit = parts->listeners->session_limit(),
                                 .resolver = parts->outgoing->resolver(),
                                 .memory = parts->request_budget.get(),
                                 .file_worker = &parts->file_worker,
                                 .sort_keys = &parts->sort_keys,
                                 .sort_workers = &parts->sort_workers,
                                 .metrics = &parts->metrics};
  SendingService::World sending{.config = &parts->config,
                                .site = parts->accounts->site(),
                                .forwarding = parts->account_forwarding.get(),
                                .session_threads = &parts->session_threads,
                                .random = &parts->random,
                                .aliases_of = std::bind_front(FindAliasesOf, parts),
                                .trace = [parts](const std::string& id) {
                                  return parts->commands->table()->Run("trace.find", {{"id", id}}, {});
                                }};
  parts->jmap = std::make_unique<JmapService>(world, std::move(sending));
  parts->services.Add(service::Phase::kSiteWork, parts->jmap.get());
}

}  // namespace node
