// FindingWatch: reads the list of findings in rounds, for the metric and for the mail to the administrators.
// docs/reference/findings.md
#pragma once

#include <chrono>
#include <optional>

#include "admin/findings/finding_list.h"
#include "admin/findings/finding_news.h"
#include "async/asio.h"
#include "async/task_group.h"
#include "base/result.h"
#include "node/node.h"

namespace node {

// Returns the time between two rounds: a minute, unless a test sets POSTHORN_TEST_ROUND_MS.
std::chrono::milliseconds FindingRound();

// Only the coordinator mails. It queues the mail before it stores the record, so a failover between the two repeats a
// mail and does not lose it.
//
// Thread: the engine's. Registers the metric `posthorn_findings`. Start() when all services have started, and await
// Stop() before any of them stops.
class FindingWatch {
 public:
  explicit FindingWatch(Node::Parts* parts);

  void Start() { tasks_.Spawn(Run()); }
  async::Task<void> Stop() { return tasks_.Stop(); }

 private:
  async::Task<void> Run();
  async::Task<base::Result<>> MailNews(bool has_all_nodes);

  Node::Parts* parts_;
  admin::FindingList latest_;
  admin::FindingNews news_;
  std::optional<admin::MailedFindings> unsaved_;  // Its mail is queued, but the site table does not have it yet.
  async::TaskGroup tasks_;
};

}  // namespace node
