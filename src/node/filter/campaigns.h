// The parts of a node that act on spam traps and campaigns.
#pragma once

#include "async/asio.h"
#include "campaign/sweeper.h"
#include "campaign/trap_account.h"
#include "filter/reputation/campaign_copies.h"
#include "node/config/config.h"
#include "node/node.h"

namespace node {

struct CampaignSettings {
  campaign::TrapAccount::Options traps;
  bool moves_copies = true;
  friend bool operator==(const CampaignSettings&, const CampaignSettings&) = default;
};
CampaignSettings CampaignSettingsOf(const NodeConfig& config);

// Thread: the engine's. Made after the classifier and the known senders. Stop() before the teacher's.
class Campaigns {
 public:
  explicit Campaigns(Node::Parts* parts);

  void Set(const CampaignSettings& settings);
  void Start();
  async::Task<void> Stop();

  filter::RecentCopies* copies() { return &copies_; }
  campaign::Sweeper* sweeper() { return &sweeper_; }

 private:
  filter::RecentCopies copies_;
  campaign::Sweeper sweeper_;
  campaign::TrapAccount traps_;
};

}  // namespace node
