#include "retention/deleted_expiry.h"

#include <algorithm>

#include "async/deadline.h"
#include "base/log.h"
#include "gateway/host.h"
#include "replog/chunks/chunk_store.h"
#include "retention/folder_rules.h"

namespace retention {
namespace {

constexpr std::chrono::milliseconds kTendEvery{200};
constexpr std::chrono::minutes kExpireEvery{10};
// A replica sees space freed a moment after its leader. To look sooner would remove more than is needed.
constexpr std::chrono::seconds kRoomEvery{1};
// The time since the oldest deletion is given up in so many steps, each through all partitions.
constexpr int kRoomSteps = 16;
// Looking for old uploads reads the row of every blob.
constexpr std::uint64_t kRoundsBetweenThinning = 60;

}  // namespace

void DeletedExpiry::SetKeepTime(std::chrono::days keep) {
  world_.deleted->SetKeeping(keep.count() > 0);
  keep_ = keep;
  next_expiry_ = {};
}

void DeletedExpiry::Start() {
  next_expiry_ = world_.clock->SteadyNow() + kWaitAfterStart;
  tasks_.Spawn(Run());
}

async::Task<void> DeletedExpiry::Run() {
  co_await Survey();
  for (;;) {
    co_await async::Sleep(kTendEvery);
    co_await Tend();
  }
}

async::Task<void> DeletedExpiry::Tend() {
  if (const std::uint64_t bytes = world_.deleted->BytesToFree(); bytes > 0 && world_.clock->SteadyNow() >= next_room_) {
    if (rounds_short_ % kRoundsBetweenThinning == 0) co_await RemoveDispensable();
    // What earlier removals left in shared chunks may be room enough. If the sweep fails, new mail still goes first.
    base::Ignore(co_await world_.log->chunks().SweepNow());
    co_await MakeRoom(world_.deleted->BytesToFree());
    next_room_ = world_.clock->SteadyNow() + kRoomEvery;
    TellIfShort();
  } else if (bytes == 0) {
    rounds_short_ = 0;
  }
  if (world_.clock->SteadyNow() >= next_expiry_) {
    next_expiry_ = world_.clock->SteadyNow() + kExpireEvery;
    co_await ExpireOld();
  }
}

void DeletedExpiry::TellIfShort() {
  constexpr std::uint64_t kRoundsUntilTold = 60;
  if (++rounds_short_ != kRoundsUntilTold || keep_.count() == 0) return;
  base::LogWarning("deleted_mail_not_kept", {{"reason", "the volume is nearly full"}, {"do", "grow the volume"}});
}

async::Task<void> DeletedExpiry::ExpireOld() {
  for (const auto& [partition, survey] : co_await Survey()) {
    const base::WallTime before = keep_.count() == 0 ? base::WallTime::max() : world_.clock->WallNow() - keep_;
    if (survey.oldest >= before || !world_.log->Leads(partition)) continue;
    // Not through the gateway: after a failover, another node would compare `before` with its own clock.
    const base::Result<store::Usage> removed = co_await world_.deleted->Forget(partition, before, UINT64_MAX);
    if (removed) kept_ -= *removed;
  }
  if (blob_bytes_ == 0) co_return;
  for (const replog::PartitionId partition : gateway::MailboxPartitions(*world_.log)) {
    // What fails now is due again in the next round.
    if (world_.log->Leads(partition))
      base::Ignore(co_await world_.blobs->ExpireUploads(partition, store::kUploadsKept));
  }
}

// What fails here is only left to MakeRoom().
async::Task<void> DeletedExpiry::RemoveDispensable() {
  for (const replog::PartitionId partition : gateway::MailboxPartitions(*world_.log)) {
    if (!world_.log->Leads(partition)) continue;
    base::Ignore(co_await world_.blobs->ExpireUploads(partition, store::kUploadsKeptAtLeast));
  }
  world_.log->WantRoom();
}

async::Task<void> DeletedExpiry::MakeRoom(std::uint64_t bytes) {
  const Surveys surveys = co_await Survey();
  const base::WallTime now = world_.clock->WallNow();
  base::WallTime oldest = now;
  for (const auto& [partition, survey] : surveys) oldest = std::min(oldest, survey.oldest.value_or(now));
  store::Usage removed;
  base::WallTime before = oldest;
  for (int step = 1; step <= kRoomSteps && removed.bytes < bytes; ++step) {
    before = step == kRoomSteps ? base::WallTime::max() : oldest + (now - oldest) * step / kRoomSteps;
    for (const auto& [partition, survey] : surveys) {
      if (survey.oldest < before && removed.bytes < bytes)
        removed += co_await Forget(partition, before, bytes - removed.bytes);
    }
  }
  if (removed.mails == 0) co_return;
  world_.log->WantRoom();
  removed_for_space_ += removed.mails;
  base::LogWarning("deleted_mail_removed_early",
                   {{"mails", removed.mails},
                    {"bytes", removed.bytes},
                    {"hours_still_kept", std::chrono::floor<std::chrono::hours>(now - std::min(now, before)).count()},
                    {"do", "grow the volume to keep deleted mail for all of undelete.keep_days"}});
}

async::Task<DeletedExpiry::Surveys> DeletedExpiry::Survey() {
  Surveys surveys;
  store::Usage kept;
  for (const replog::PartitionId partition : gateway::MailboxPartitions(*world_.log)) {
    if (!world_.has_replica(partition)) continue;
    // A failure of the index is logged where it happens.
    const base::Result<store::DeletedSurvey> survey = co_await world_.deleted->Survey(partition);
    if (!survey.has_value() || !survey->oldest.has_value()) continue;
    kept += survey->total;
    surveys.emplace(partition, *survey);
  }
  kept_ = kept;
  co_await CountHeldAndBlobs();
  co_return surveys;
}

async::Task<void> DeletedExpiry::CountHeldAndBlobs() {
  store::Usage held;
  std::uint64_t blob_bytes = 0;
  for (const replog::PartitionId partition : gateway::MailboxPartitions(*world_.log)) {
    if (!world_.has_replica(partition)) continue;
    held += (co_await world_.deleted->SurveyHeld(partition)).value_or(store::DeletedSurvey()).total;
    blob_bytes += (co_await world_.blobs->CountBytes(partition)).value_or(0);
  }
  held_ = held;
  blob_bytes_ = blob_bytes;
}

async::Task<store::Usage> DeletedExpiry::Forget(replog::PartitionId partition, base::WallTime before,
                                                std::uint64_t bytes_max) {
  // What fails now, as during a failover, is due again in the next round.
  const store::Usage removed =
      (co_await world_.mail->ForgetDeleted(partition, before, bytes_max)).value_or(store::Usage());
  kept_ -= removed;
  co_return removed;
}

}  // namespace retention
