// Quarantine: what becomes of held mail on this node: digests, release addresses, the end of what was held long enough.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "deliver/local/quarantine_courier.h"
#include "deliver/quarantine/digests.h"
#include "deliver/quarantine/quarantine.h"
#include "deliver/quarantine/releases.h"
#include "gateway/client.h"
#include "node/config/config.h"
#include "node/filter/quarantine_replay.h"
#include "service/finding.h"
#include "service/service.h"

namespace node {

deliver::held::DigestRules DigestRulesOf(const NodeConfig& config);
// By the site table of this client, which it borrows.
deliver::held::WithdrawnRecipients WithdrawnRecipientsAt(const gateway::Client* mail);

// Thread: the node's shard. Borrows the parts named in World, which outlive it.
class Quarantine final : public service::Service {
 public:
  struct World {
    async::Executor executor;
    queue::MailQueue* queue = nullptr;
    store::MailStore* store = nullptr;  // Of the site's values.
    gateway::Client* mailboxes = nullptr;
    const base::Clock* clock = nullptr;
    base::MetricsRegistry* metrics = nullptr;
    filter::Judge* judge = nullptr;
    std::function<std::string(const std::string& recipient)> account_of;  // As in deliver::QueuedJudging.
    deliver::held::OwnerOf owner_of;
    // As in Releases::World.
    std::function<async::Task<void>(queue::QueueId, std::string account)> before_release{};
    std::function<std::vector<replog::PartitionId>()> node_queues{};               // As in Digests::World.
    std::function<async::Task<base::Result<>>(queue::QueuedMail)> check_expiry{};  // The same.
  };
  Quarantine(World world, const NodeConfig& config);

  // The secret of release addresses. Errors: those of the store.
  async::Task<base::Result<>> Load();
  // Makes it if there is none. Only the coordinator can, and the nodes that run queues need it for their digests.
  async::Task<base::Result<>> EnsureKey() { return key_.Ensure(); }
  // The courier of mail for this node. `mailboxes` is borrowed.
  deliver::Courier* Wrap(deliver::Courier* mailboxes);

  std::vector<service::Job> Jobs() override { return {digests_.DigestJob()}; }
  void AddFindings(service::Findings* findings) const override;
  async::Task<void> Stop() override { return replay_.Stop(); }

  // Returns nothing unless the quarantine is large and its mail does not expire.
  std::optional<std::string> WhyItGrows() const;
  void SetRules(const deliver::held::DigestRules& rules) { digests_.SetRules(rules); }
  deliver::held::Releases* releases() { return &releases_; }
  QuarantineReplay* replay() { return &replay_; }

 private:
  queue::MailQueue* queue_;
  const base::Clock* clock_;
  deliver::held::ReleaseKey key_;
  deliver::held::Releases releases_;
  deliver::held::Digests digests_;
  std::unique_ptr<deliver::QuarantineCourier> courier_;
  QuarantineReplay replay_;
};

}  // namespace node
