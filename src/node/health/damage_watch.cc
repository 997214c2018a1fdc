#include "node/health/damage_watch.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include <boost/json/object.hpp>

#include "base/log.h"
#include "node/backup/backup_service.h"
#include "replog/mail_repair.h"

namespace node {
namespace {

// Damage is found in bursts, as clients and the scrub come to its neighbours. One job then repairs all of it.
constexpr std::chrono::seconds kRepairBeginsAfter{15};
// Looking for the mail reads the damaged records again, so old damage waits for its turn.
constexpr std::chrono::seconds kRepairIsRepeatedAfter = std::chrono::hours(1);
constexpr int kBusyRepairsMax = 20;

void LogFailedRepair(const base::Error& error) {
  base::LogError("backup_repair_failed", {{"why", error.message()}, {"do", "run `posthorn backup repair`"}});
}

}  // namespace

service::Job DamageWatch::RepairJob() {
  return {.name = "repair from the backup",
          .watches = [this] { return CountLostRecords(); },
          .log_failure = LogFailedRepair,
          .run = [this] { return RepairIfDue(); }};
}

std::uint64_t DamageWatch::CountLostRecords() const {
  return world_.config->backup_target.empty() ? 0 : world_.volume->Scrub().lost_records;
}

async::Task<base::Result<service::NextRun>> DamageWatch::RepairIfDue() {
  const std::uint64_t lost = CountLostRecords();
  const base::SteadyTime now = world_.clock->SteadyNow();
  if (std::exchange(known_records_, lost) != lost)
    due_at_ = std::min<base::SteadyTime>(due_at_, now + kRepairBeginsAfter);
  if (lost == 0) {
    due_at_ = base::SteadyTime::max();
    co_return service::NextRun::WhenWoken();
  }
  if (now < due_at_) co_return service::NextRun::After(due_at_ - now);

  const base::Result<> repaired = co_await RepairFromTarget();
  // The node with the folder may be away, or run a job for another node that has passed this one already.
  const bool is_busy = !repaired && repaired.error().code() == base::Errc::kBusy && busy_count_ < kBusyRepairsMax;
  busy_count_ = is_busy ? busy_count_ + 1 : 0;
  known_records_ = CountLostRecords();
  due_at_ = world_.clock->SteadyNow() + (is_busy ? kRepairBeginsAfter : kRepairIsRepeatedAfter);
  if (!is_busy) CO_RETURN_IF_ERROR(repaired);
  co_return service::NextRun::AtOnce();
}

// Only one node of a cluster has the folder, so that one runs the job for all.
async::Task<base::Result<>> DamageWatch::RepairFromTarget() const {
  ASSIGN_OR_CO_RETURN(const replog::DamagedMailPage page, co_await replog::FindDamagedMail(world_.log, 0));
  if (page.records.empty() && page.next == 0) co_return base::Result<>();
  const BackupService* const backups = world_.backups;
  CO_RETURN_IF_ERROR(
      co_await backups->AskNode(backups->NodeOfTarget(), "volume.run_repair", admin::Arguments(boost::json::object())));
  co_return base::Result<>();
}

}  // namespace node
