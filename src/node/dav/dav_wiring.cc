#include "node/dav/dav_wiring.h"

#include <memory>

#include "collections/collections.h"
#include "node/console/console_service.h"
#include "node/dav/dav_service.h"
#include "node/node_parts.h"
#include "scheduling/world.h"

namespace node {

void MakeCollections(Node::Parts* parts) {
  parts->collections =
      std::make_unique<collections::Collections>(parts->mail.get(), parts->world.clock, parts->config.memory_mailboxes);
  parts->scheduling = std::make_unique<scheduling::World>(
      scheduling::World{.collections = parts->collections.get(),
                        .addresses = [parts] { return parts->session_threads.Here().smtp_services.addresses; }});
}

void MakeDavService(Node::Parts* parts) {
  parts->dav = std::make_unique<DavService>(DavService::World{.executor = parts->executor(),
                                                              .config = &parts->config,
                                                              .scheduling = parts->scheduling.get(),
                                                              .jmap = parts->jmap.get(),
                                                              .people = parts->console->people(),
                                                              .worker = &parts->file_worker,
                                                              .metrics = &parts->metrics});
}

}  // namespace node
