// FindingWatch: reads the list of findings in rounds, for those who do not ask for the status.
// docs/reference/findings.md
#pragma once

#include <chrono>

#include "admin/findings/finding_list.h"
#include "async/asio.h"
#include "async/task_group.h"
#include "node/node.h"

namespace node {

// Returns the time between two rounds: a minute, unless a test sets POSTHORN_TEST_ROUND_MS.
std::chrono::milliseconds FindingRound();

// Thread: the engine's. Registers the metric `posthorn_findings`. Start() when all services have started, and await
// Stop() before any of them stops.
class FindingWatch {
 public:
  explicit FindingWatch(Node::Parts* parts);

  void Start() { tasks_.Spawn(Run()); }
  async::Task<void> Stop() { return tasks_.Stop(); }

 private:
  async::Task<void> Run();

  Node::Parts* parts_;
  admin::FindingList latest_;
  async::TaskGroup tasks_;
};

}  // namespace node
