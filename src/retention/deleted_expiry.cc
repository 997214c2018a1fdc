#include "retention/deleted_expiry.h"

#include "async/deadline.h"
#include "base/log.h"
#include "gateway/host.h"
#include "retention/folder_rules.h"

namespace retention {
namespace {

constexpr std::chrono::milliseconds kTendEvery{200};
constexpr std::chrono::minutes kExpireEvery{10};
// The volume is short of space when less than this share of it can be filled before mail is deferred.
constexpr std::uint64_t kShortMarginPercent = 3;
constexpr std::chrono::seconds kRoundWhileShort{1};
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
  if (world_.log->BytesOverMargin(kShortMarginPercent) == 0) {
    rounds_short_ = 0;
  } else if (world_.clock->SteadyNow() >= next_round_short_) {
    if (rounds_short_++ % kRoundsBetweenThinning == 0) co_await ExpireUploadsEarly();
    co_await Survey();
    next_round_short_ = world_.clock->SteadyNow() + kRoundWhileShort;
  }
  if (world_.clock->SteadyNow() >= next_expiry_) {
    next_expiry_ = world_.clock->SteadyNow() + kExpireEvery;
    co_await ExpireOld();
  }
}

async::Task<base::Result<store::Usage>> DeletedExpiry::Purge(std::chrono::days age, std::uint64_t bytes_max) {
  const base::WallTime before = TimeBefore(age);
  store::Usage removed;
  for (const replog::PartitionId partition : gateway::MailboxPartitions(*world_.log)) {
    if (removed.bytes >= bytes_max) break;
    ASSIGN_OR_CO_RETURN(const store::Usage more,
                        co_await world_.mail->ForgetDeleted(partition, before, bytes_max - removed.bytes));
    removed += more;
    removed_early_ += more.mails;
  }
  world_.log->WantRoom();
  if (removed.mails > 0) {
    base::LogInfo(
        "deleted_mail_removed_early",
        {{"mails", removed.mails}, {"bytes", removed.bytes}, {"hours_still_kept", std::chrono::hours(age).count()}});
  }
  co_await Survey();
  co_return removed;
}

base::WallTime DeletedExpiry::TimeBefore(std::chrono::days age) const {
  return age.count() == 0 ? base::WallTime::max() : world_.clock->WallNow() - age;
}

async::Task<void> DeletedExpiry::ExpireOld() {
  for (const auto& [partition, survey] : co_await Survey()) {
    const base::WallTime before = TimeBefore(keep_);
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

// What fails here is due again a minute later.
async::Task<void> DeletedExpiry::ExpireUploadsEarly() {
  for (const replog::PartitionId partition : gateway::MailboxPartitions(*world_.log)) {
    if (!world_.log->Leads(partition)) continue;
    base::Ignore(co_await world_.blobs->ExpireUploads(partition, store::kUploadsKeptAtLeast));
  }
  world_.log->WantRoom();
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

}  // namespace retention
