// FindingWatch: has this node's findings, and reads those of the site in rounds, for the metric and for the mail to the
// administrators. docs/reference/findings.md
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <vector>

#include "accounts/site.h"
#include "admin/cluster/cluster_health.h"
#include "admin/commands/status_command.h"
#include "admin/findings/finding_list.h"
#include "admin/findings/finding_news.h"
#include "admin/findings/own_findings.h"
#include "async/asio.h"
#include "base/metrics.h"
#include "base/result.h"
#include "node/config/config.h"
#include "node/health/administrator_mail.h"
#include "service/service.h"

namespace node {

// Returns the time between two rounds: a minute, unless a test sets POSTHORN_TEST_ROUND_MS.
std::chrono::milliseconds FindingRound();

// A mail is queued before its record is stored, so a failover between the two repeats the mail and does not lose it.
//
// Thread: the engine's. Borrows what the world names, and registers the metric `posthorn_findings`.
class FindingWatch final : public service::Service {
 public:
  struct World {
    async::Executor executor;
    const NodeConfig* config = nullptr;
    const accounts::Site* site = nullptr;
    base::MetricsRegistry* metrics = nullptr;
    std::function<async::Task<admin::Assessment>(admin::ClusterHealth::Question)> assess;
    AdministratorMail mail;
    std::function<bool()> may_mail;  // It is true on one node of the site at most.
  };

  explicit FindingWatch(World world);

  admin::OwnFindings* own() { return &own_; }

  std::vector<service::Job> Jobs() override;
  async::Task<void> Stop() override { return own_.Stop(); }

 private:
  async::Task<base::Result<service::NextRun>> RunRound();
  async::Task<base::Result<>> MailNews(bool has_all_nodes);

  const World world_;
  admin::OwnFindings own_;
  admin::FindingList latest_;
  admin::FindingNews news_;
  std::optional<admin::MailedFindings> unsaved_;  // Its mail is queued, but the site table does not have it yet.
};

}  // namespace node
