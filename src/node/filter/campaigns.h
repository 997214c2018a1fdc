// The parts of a node that act on spam traps, on campaigns, and on mail that has been delivered.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/metrics.h"
#include "campaign/sweeper.h"
#include "campaign/trap_account.h"
#include "filter/reputation/campaign_copies.h"
#include "history/history.h"
#include "node/config/config.h"
#include "node/filter/withdrawals.h"
#include "service/service.h"

namespace node {

struct CampaignSettings {
  campaign::TrapAccount::Options traps;
  bool moves_copies = true;
  friend bool operator==(const CampaignSettings&, const CampaignSettings&) = default;
};
CampaignSettings CampaignSettingsOf(const NodeConfig& config);

// Thread: the engine's. Borrows the parts of its World. It must stop before the teacher.
class Campaigns final : public service::Service {
 public:
  struct World {
    const base::Clock* clock = nullptr;
    gateway::Client* mail = nullptr;
    history::History* history = nullptr;
    base::MetricsRegistry* metrics = nullptr;
    const filter::learn::Classifier* classifier = nullptr;
    const filter::KnownSenders* senders = nullptr;
    std::function<bool()> is_coordinator;
    std::function<async::Task<void>(std::string message)> learn_spam;  // As in campaign::TrapAccount::World.
  };
  explicit Campaigns(const World& world);

  // Call it once, when the table of commands exists, and before the first label.
  Withdrawals* MakeWithdrawals(const Withdrawals::World& world);
  // The filter has learned this label. Without an account it is an administrator's.
  void SeeLabel(std::string_view stored, bool is_spam, const std::string& account);

  void Set(const CampaignSettings& settings);
  std::vector<service::Job> Jobs() override { return {sweeper_.SweepJob(), traps_.TrapJob()}; }
  async::Task<void> Stop() override { return traps_.Stop(); }

  filter::RecentCopies* copies() { return &copies_; }
  campaign::Sweeper* sweeper() { return &sweeper_; }

 private:
  void NoteMove(history::Move move);

  history::History* history_;
  base::Counter* moved_;
  filter::RecentCopies copies_;
  campaign::Sweeper sweeper_;
  campaign::TrapAccount traps_;
  std::unique_ptr<Withdrawals> withdrawals_;  // It is null until MakeWithdrawals().
};

}  // namespace node
