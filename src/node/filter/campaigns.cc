#include "node/filter/campaigns.h"

#include <functional>
#include <string>
#include <utility>

namespace node {

CampaignSettings CampaignSettingsOf(const NodeConfig& config) {
  return {.traps = {.has_traps = !config.filter_spam_traps.empty(),
                    .keep = std::chrono::days(config.filter_spam_trap_days)},
          .moves_copies = config.filter_move_campaigns};
}

Campaigns::Campaigns(const World& world)
    : history_(world.history),
      moved_(&world.metrics->AddCounter("posthorn_filter_campaign_copies_moved",
                                        "Unread messages of a spam campaign that were moved from an inbox to Junk.")),
      sweeper_({.clock = world.clock,
                .mail = world.mail,
                .classifier = world.classifier,
                .senders = world.senders,
                .copies = &copies_,
                .on_moved = std::bind_front(&Campaigns::NoteMove, this)}),
      traps_({.executor = world.mail->home(),
              .clock = world.clock,
              .mail = world.mail,
              .teaches_here = world.is_coordinator,
              .learn_spam = world.learn_spam}) {}

Withdrawals* Campaigns::MakeWithdrawals(const Withdrawals::World& world) {
  withdrawals_ = std::make_unique<Withdrawals>(world, std::bind_front(&Campaigns::NoteMove, this));
  return withdrawals_.get();
}

void Campaigns::SeeLabel(std::string_view stored, bool is_spam, const std::string& account) {
  if (is_spam) sweeper_.SeeSpam(stored);
  withdrawals_->reports()->SeeLabel(stored, is_spam, account);
}

void Campaigns::NoteMove(history::Move move) {
  moved_->Add(move.accounts.size());
  history_->AddMove(std::move(move));
}

void Campaigns::Set(const CampaignSettings& settings) {
  copies_.SetOn(settings.moves_copies);
  traps_.SetOptions(settings.traps);
}

}  // namespace node
