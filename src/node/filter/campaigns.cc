#include "node/filter/campaigns.h"

#include <functional>
#include <string>
#include <utility>

#include "mail/spam_trap.h"
#include "node/node_parts.h"

namespace node {
namespace {

campaign::Sweeper::World SweeperWorldOf(Node::Parts* parts, filter::RecentCopies* copies) {
  base::Counter* const moved =
      &parts->metrics.AddCounter("posthorn_filter_campaign_copies_moved",
                                 "Unread messages of a spam campaign that were moved from an inbox to Junk.");
  return {.executor = parts->executor(),
          .clock = parts->world.clock,
          .mail = parts->mail.get(),
          .classifier = &parts->classifier->ForTeacher(),
          .senders = parts->known_senders.get(),
          .copies = copies,
          .on_moved = [parts, moved](history::Move move) {
            moved->Add(move.accounts.size());
            parts->history->AddMove(std::move(move));
          }};
}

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
    : sweeper_(SweeperWorldOf(parts, &copies_)),
      traps_({.executor = parts->executor(),
              .clock = parts->world.clock,
              .mail = parts->mail.get(),
              .teaches_here = [parts] { return parts->replicas == nullptr || parts->replicas->serves(); },
              .learn_spam = std::bind_front(LearnTrappedSpam, parts)}) {}

void Campaigns::Set(const CampaignSettings& settings) {
  copies_.SetOn(settings.moves_copies);
  traps_.SetOptions(settings.traps);
}

void Campaigns::Start() {
  sweeper_.Start();
  traps_.Start();
}

async::Task<void> Campaigns::Stop() {
  co_await traps_.Stop();
  co_await sweeper_.Stop();
}

}  // namespace node
