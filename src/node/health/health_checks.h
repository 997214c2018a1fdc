// HealthChecks: gathers the findings of the node's services. docs/reference/findings.md
#pragma once

#include "admin/accounts/forward_search.h"
#include "admin/findings/own_findings.h"
#include "async/asio.h"
#include "node/health/finding_watch.h"
#include "node/node.h"

namespace node {

// A service contributes its findings through a source or a check that the constructor adds to `own()`.
//
// Thread: the engine's. Made after the account service, and asked only when all services are made. Registers its
// metrics. Start() last, and await Stop() before any other service stops.
class HealthChecks {
 public:
  explicit HealthChecks(Node::Parts* parts);

  void Start() { watch_.Start(); }
  async::Task<void> Stop();

  admin::OwnFindings* own() { return &own_; }

 private:
  admin::StrandedMail stranded_;  // Remembers how far its search has come.
  admin::OwnFindings own_;
  FindingWatch watch_;
};

}  // namespace node
