#include "node/filter/campaigns.h"

#include <functional>
#include <string>
#include <utility>

#include "mail/address/spam_trap.h"
#include "node/filter/withdrawals.h"
#include "node/node_parts.h"

namespace node {
namespace {

async::Task<void> LearnTrappedSpam(Node::Parts* parts, std::string message) {
  co_await parts->teacher->Learn(std::move(message), filter::Label::kSpam, std::string(mail::kSpamTrapAccount));
}

}  // namespace

CampaignSettings CampaignSettingsOf(const NodeConfig& config) {
  return {.traps = {.has_traps = !config.filter_spam_traps.empty(),
                    .keep = std::chrono::days(config.filter_spam_trap_days)},
          .moves_copies = config.filter_move_campaigns};
}

Campaigns::Campaigns(Node::Parts* parts)
    : parts_(parts),
      moved_(&parts->metrics.AddCounter("posthorn_filter_campaign_copies_moved",
                                        "Unread messages of a spam campaign that were moved from an inbox to Junk.")),
      sweeper_({.executor = parts->executor(),
                .clock = parts->world.clock,
                .mail = parts->mail.get(),
                .classifier = &parts->classifier->ForTeacher(),
                .senders = parts->known_senders.get(),
                .copies = &copies_,
                .on_moved = std::bind_front(&Campaigns::NoteMove, this)}),
      traps_({.executor = parts->executor(),
              .clock = parts->world.clock,
              .mail = parts->mail.get(),
              .teaches_here = [parts] { return parts->replicas == nullptr || parts->replicas->serves(); },
              .learn_spam = std::bind_front(LearnTrappedSpam, parts)}) {}

Campaigns::~Campaigns() = default;

void Campaigns::AddCommands() {
  withdrawals_ = std::make_unique<Withdrawals>(parts_, std::bind_front(&Campaigns::NoteMove, this));
}

void Campaigns::SeeLabel(std::string_view stored, bool is_spam, const std::string& account) {
  if (is_spam) sweeper_.SeeSpam(stored);
  withdrawals_->reports()->SeeLabel(stored, is_spam, account);
}

void Campaigns::NoteMove(history::Move move) {
  moved_->Add(move.accounts.size());
  parts_->history->AddMove(std::move(move));
}

void Campaigns::Set(const CampaignSettings& settings) {
  copies_.SetOn(settings.moves_copies);
  traps_.SetOptions(settings.traps);
}

void Campaigns::Start() {
  sweeper_.Start();
  traps_.Start();
  withdrawals_->Start();
}

async::Task<void> Campaigns::Stop() {
  if (withdrawals_) co_await withdrawals_->Stop();
  co_await traps_.Stop();
  co_await sweeper_.Stop();
}

}  // namespace node
