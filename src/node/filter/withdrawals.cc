#include "node/filter/withdrawals.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "campaign/sender_reports.h"
#include "filter/reputation/campaign_points.h"
#include "filter/saved_mail.h"
#include "filter/training/learn_sample.h"

namespace node {
namespace {

// The other steps are about where a mail comes from, which says nothing of a colleague's.
constexpr std::array<std::string_view, 3> kStepsOfContent = {"attachment", "signals", "learn"};
constexpr std::uint64_t kScoredPieceBytes = 128u << 10;

async::Task<base::Result<>> TrainOnWithdrawn(filter::Trainer* teacher, std::string stored, bool is_spam) {
  co_await teacher->Learn(std::move(stored), is_spam ? filter::Label::kSpam : filter::Label::kGood);
  co_return co_await teacher->Save();
}

}  // namespace

Withdrawals::Withdrawals(const World& world, std::function<void(history::Move move)> on_moved)
    : filter_rules_(world.filter_rules),
      parts_{.site = world.site,
             .account_parts = world.account_parts,
             .table = world.table,
             .deleted = world.deleted,
             .sketch_of =
                 [teacher = world.teacher](std::string_view stored) {
                   return teacher->classifier().SketchOf(filter::ReadKeptMail(stored).excerpt);
                 }},
      content_filter_({.executor = world.executor, .clock = world.clock}, {}),
      worker_({.parts = &parts_,
               .scheduling = world.scheduling,
               .is_coordinator = world.is_coordinator,
               .train = std::bind_front(TrainOnWithdrawn, world.teacher),
               .keep_copies = [config = world.config] { return std::chrono::days(config->filter_held_days); },
               .keep_ended =
                   [config = world.config] {
                     return std::chrono::days(1 + std::max(config->history_keep_days, config->undelete_keep_days));
                   }}),
      reports_({.executor = world.executor,
                .parts = &parts_,
                .spam_percent_of = std::bind_front(&Withdrawals::SpamPercentOf, this),
                .stop_account = world.stop_account,
                .moves_copies = [config = world.config] { return config->filter_move_campaigns; },
                .on_moved = std::move(on_moved)}) {
  commands_.AddTo(world.table);
}

async::Task<base::Result<std::uint8_t>> Withdrawals::SpamPercentOf(filter::ReadKeptBytes read) {
  filter::Rules rules = filter_rules_();
  std::erase_if(rules.steps, [](const auto& step) { return std::ranges::count(kStepsOfContent, step->name()) == 0; });
  rules.guests = {};
  rules.judges_after_commit = false;
  const double suspect_from = rules.suspect_from;
  content_filter_.SetRules(std::move(rules));
  filter::Arrival arrival;
  arrival.is_trial = true;
  arrival.may_ask_dns = false;
  const std::unique_ptr<filter::Inspection> inspection = content_filter_.Inspect(arrival);
  if (inspection == nullptr) co_return 0;
  for (std::uint64_t offset = 0;; offset += kScoredPieceBytes) {
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await read(offset, kScoredPieceBytes));
    inspection->Add(offset == 0 ? filter::ReadSavedMail(piece).text : std::string_view(piece));
    if (piece.size() < kScoredPieceBytes) break;
  }
  const mail::Verdict verdict = (co_await inspection->End()).verdict;
  // The reports that are being weighed must not vouch for themselves.
  co_return campaign::SpamPercentOf(verdict.score - filter::PointsOfReason(verdict, filter::kReportedReason),
                                    suspect_from);
}

}  // namespace node
