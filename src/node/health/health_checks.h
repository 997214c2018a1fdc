// HealthChecks: the warnings that bear on whether mail is safe. Unlike the other warnings of `status`, they are
// collected from all nodes, so that each node gives the same verdict.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "admin/accounts/forward_search.h"
#include "admin/commands/status_command.h"
#include "node/node.h"

namespace node {

// Thread: the engine's. Made after the account service. Registers its metrics.
class HealthChecks {
 public:
  explicit HealthChecks(Node::Parts* parts);

  // What this node knows of itself and of the queues that it has, from memory.
  std::vector<admin::StatusWarning> OfNode() const;
  // What any node can find out. It gives up on what takes more than a second.
  async::Task<std::vector<admin::StatusWarning>> OfSite() const;
  // Both.
  async::Task<std::vector<admin::StatusWarning>> All() const;

 private:
  std::optional<std::string> WhyMailIsDeferredForSpace() const;
  std::optional<std::string> WhyQuarantineGrows() const;

  Node::Parts* parts_;
  mutable admin::StrandedMail stranded_;  // Remembers how far its search has come.
};

}  // namespace node
