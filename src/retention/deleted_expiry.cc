#include "retention/deleted_expiry.h"

#include "base/log.h"
#include "gateway/host.h"
#include "retention/folder_rules.h"

namespace retention {
namespace {

constexpr std::chrono::minutes kExpireEvery{10};
// The volume is short of space when less than this share of it can be filled before mail is deferred.
constexpr std::uint64_t kShortMarginPercent = 3;
constexpr std::chrono::seconds kRoundWhileShort{1};
// Looking for old uploads reads the row of every blob.
constexpr std::chrono::minutes kBetweenEarlyExpiries{1};

}  // namespace

void DeletedExpiry::SetKeepTime(std::chrono::days keep) {
  world_.deleted->SetKeeping(keep.count() > 0);
  keep_ = keep;
  keep_set_.Wake();
}

std::vector<service::Job> DeletedExpiry::Jobs() {
  const auto shortage = [this]() -> std::uint64_t { return IsShortOfSpace() ? 1 : 0; };
  return {{.name = "expiry of deleted mail",
           .first_after = kWaitAfterStart,
           .retry_max = kExpireEvery,
           .trigger = &keep_set_,
           .run = [this] { return ExpireOld(); }},
          {.name = "early expiry of uploads", .watches = shortage, .run = [this] { return ExpireUploadsEarly(); }},
          {.name = "count of deleted mail", .watches = shortage, .run = [this] { return CountWhileShort(); }}};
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

bool DeletedExpiry::IsShortOfSpace() const {
  return world_.log->BytesOverMargin(kShortMarginPercent) > 0;
}

async::Task<base::Result<service::NextRun>> DeletedExpiry::ExpireOld() {
  base::Result<> expired;
  bool has_removed = false;
  for (const auto& [partition, survey] : co_await Survey()) {
    const base::WallTime before = TimeBefore(keep_);
    if (survey.oldest >= before || !world_.log->Leads(partition)) continue;
    // Not through the gateway: after a failover, another node would compare `before` with its own clock.
    const base::Result<store::Usage> removed = co_await world_.deleted->Forget(partition, before, UINT64_MAX);
    if (removed) {
      has_removed = true;
    } else {
      expired = std::unexpected(removed.error());
    }
  }
  if (has_removed) co_await Survey();
  if (blob_bytes_ > 0) CO_RETURN_IF_ERROR(co_await ExpireUploads(store::kUploadsKept));
  CO_RETURN_IF_ERROR(expired);
  co_return service::NextRun::After(kExpireEvery);
}

async::Task<base::Result<service::NextRun>> DeletedExpiry::ExpireUploadsEarly() {
  if (!IsShortOfSpace()) co_return service::NextRun::WhenWoken();
  const base::Result<> expired = co_await ExpireUploads(store::kUploadsKeptAtLeast);
  world_.log->WantRoom();
  CO_RETURN_IF_ERROR(expired);
  co_return service::NextRun::After(kBetweenEarlyExpiries);
}

async::Task<base::Result<service::NextRun>> DeletedExpiry::CountWhileShort() {
  const bool is_short = IsShortOfSpace();
  co_await Survey();
  co_return is_short ? service::NextRun::After(kRoundWhileShort) : service::NextRun::WhenWoken();
}

async::Task<base::Result<>> DeletedExpiry::ExpireUploads(std::chrono::hours age) {
  base::Result<> all;
  for (const replog::PartitionId partition : gateway::MailboxPartitions(*world_.log)) {
    if (!world_.log->Leads(partition)) continue;
    const auto expired = co_await world_.blobs->ExpireUploads(partition, age);
    if (!expired) all = std::unexpected(expired.error());
  }
  co_return all;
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
