#include "node/storage/space_meter.h"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/readable.h"
#include "base/log.h"
#include "base/replace_file.h"
#include "node/storage/growth_plan.h"
#include "replog/log.h"
#include "replog/spare_space.h"

namespace node {
namespace {

namespace json = boost::json;

constexpr std::chrono::minutes kUsageSavedEvery{10};
// Time enough to order a disk.
constexpr std::chrono::days kWarnedBeforeFull{14};
constexpr std::chrono::years kForecastMax{100};

UsageTrend LoadUsageTrend(const std::string& path, const mffs::Volume& volume) {
  std::ostringstream saved;
  saved << std::ifstream(path).rdbuf();
  return UsageTrend::Decode(saved.view(), volume.id())
      .value_or(UsageTrend(volume.id(), volume.Status().space.live_bytes));
}

std::string_view ForecastName(std::uint64_t room_bytes, std::optional<std::int64_t> bytes_per_day) {
  if (room_bytes == 0) return "full";
  if (!bytes_per_day) return "unknown";
  return *bytes_per_day > 0 ? "growing" : "steady";
}

}  // namespace

SpaceMeter::SpaceMeter(World world)
    : world_(std::move(world)),
      tally_(world_.executor, world_.log, world_.store, world_.clock),
      trend_(LoadUsageTrend(world_.path, *world_.volume)) {
  AddMetrics();
}

void SpaceMeter::Start() {
  measured_until_ = world_.clock->SteadyNow();
}

std::vector<service::Job> SpaceMeter::Jobs() {
  return {tally_.CountJob(),
          {.name = "space forecast",
           .first_after = kUsageSavedEvery,
           .retry_min = std::chrono::minutes(1),
           .retry_max = kUsageSavedEvery,
           .log_failure = [this](const base::Error& error) { LogUnsaved(error); },
           .run = [this] { return MeasureAndSave(); }}};
}

void SpaceMeter::AddFindings(service::Findings* findings) const {
  service::AddFinding(service::FindingCode::kVolumeFull, WhyMailIsDeferred(), findings);
  service::AddFinding(service::FindingCode::kVolumeSpaceLow, WhySpaceIsLow(), findings);
  service::AddFinding(service::FindingCode::kVolumeFillsUp, WhenVolumeIsFull(), findings);
}

async::Task<void> SpaceMeter::Stop() {
  if (!measured_until_) co_return;
  if (const auto saved = co_await MeasureAndSave(); !saved) LogUnsaved(saved.error());
}

async::Task<json::object> SpaceMeter::Report() {
  if (measured_until_) {
    co_await tally_.Refresh();
    Measure();
  }
  const std::vector<std::uint64_t> used_by_day = trend_.UsedByDay();
  const std::optional<std::int64_t> bytes_per_day = trend_.BytesPerDay();
  json::object report{{"queued_bytes", world_.queue->Status().bytes},
                      {"used_bytes", UsedBytes()},
                      {"capacity_bytes", world_.volume->Status().space.capacity_bytes},
                      {"limit_bytes", world_.growth->Largest().capacity_bytes},
                      {"room_bytes", RoomBytes()},
                      {"forecast", ForecastName(RoomBytes(), bytes_per_day)},
                      {"measured_seconds", trend_.measured().count()},
                      {"used_by_day", json::array(used_by_day.begin(), used_by_day.end())}};
  if (const auto& mail = tally_.total()) {
    report["mail_bytes"] = mail->mailbox_bytes;
    report["deleted_bytes"] = mail->deleted_bytes;
    report["saved_bytes"] = SavedBytes();
  }
  if (bytes_per_day) report["bytes_per_day"] = *bytes_per_day;
  if (const auto left = TimeUntilFull()) report["full_in_seconds"] = left->count();
  co_return report;
}

std::optional<std::string> SpaceMeter::WhyMailIsDeferred() const {
  const std::string remedy = "; " + HowToMakeRoom();
  const mffs::SpaceLevel level = world_.volume->Status().space_level;
  if (level == mffs::SpaceLevel::kNewRefused) return "the volume is full, and new mail is deferred" + remedy;
  const base::Result<> admitted = world_.log->Admit(mffs::Stream::kTransit, 0);
  if (!admitted && admitted.error().code() == base::Errc::kNoSpace) {
    return "new mail is deferred, because " + admitted.error().message() + remedy;
  }
  if (level == mffs::SpaceLevel::kAllWelcome) return std::nullopt;
  return "the volume is nearly full, and bulk mail and suspected spam are deferred" + remedy;
}

std::optional<std::string> SpaceMeter::WhenVolumeIsFull() const {
  const std::optional<std::chrono::seconds> left = TimeUntilFull();
  // A volume that is full already has a warning of its own.
  if (!left || *left >= kWarnedBeforeFull || RoomBytes() == 0) return std::nullopt;
  return fmt::format("at its present growth the volume will be full in {}; {}", admin::ReadableDuration(*left),
                     world_.growth->HowToEnlarge());
}

std::optional<std::string> SpaceMeter::WhySpaceIsLow() const {
  if (!IsSpaceLow(world_.growth->Largest())) return std::nullopt;
  return fmt::format("the volume is short of space, with {} of {} in use; {}", admin::ReadableBytes(UsedBytes()),
                     admin::ReadableBytes(world_.volume->Status().space.capacity_bytes), HowToMakeRoom());
}

std::string SpaceMeter::HowToMakeRoom() const {
  return world_.growth->HowToEnlarge() +
         ", or give up deleted mail and removed accounts with `posthorn undelete purge --older-than DAYS`";
}

void SpaceMeter::AddMetrics() {
  base::MetricsRegistry& metrics = *world_.metrics;
  metrics.AddCallback("posthorn_deferring_for_space",
                      "1 while this node defers mail because its volume, or those of its replicas, lack space.",
                      [this] { return WhyMailIsDeferred() ? 1.0 : 0.0; });
  metrics.AddCallback(
      "posthorn_mailbox_mail_bytes", "Size of the mail in this node's mailboxes, as quotas count it.",
      [this] { return static_cast<double>(tally_.total().value_or(MailTally::Sizes()).mailbox_bytes); });
  metrics.AddCallback("posthorn_volume_saved_bytes",
                      "What sharing and compression save: the size of all mail less the volume's live data.",
                      [this] { return static_cast<double>(SavedBytes()); });
  metrics.AddCallback("posthorn_volume_limit_bytes", "The capacity up to which the volume can grow by itself.",
                      [this] { return static_cast<double>(world_.growth->Largest().capacity_bytes); });
  metrics.AddCallback(
      "posthorn_volume_full_in_seconds", "Forecast of the time until mail is deferred for space; -1 if there is none.",
      [this] { return static_cast<double>(TimeUntilFull().value_or(std::chrono::seconds(-1)).count()); });
}

std::uint64_t SpaceMeter::UsedBytes() const {
  return world_.volume->Status().space.live_bytes;
}

std::uint64_t SpaceMeter::SavedBytes() const {
  if (!tally_.total()) return 0;
  const std::uint64_t mail =
      tally_.total()->mailbox_bytes + tally_.total()->deleted_bytes + world_.queue->Status().bytes;
  return mail - std::min(mail, UsedBytes());
}

std::uint64_t SpaceMeter::RoomBytes() const {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(replog::BytesUntilDeferral(world_.growth->Largest()), 0));
}

std::optional<std::chrono::seconds> SpaceMeter::TimeUntilFull() const {
  using Days = std::chrono::duration<double, std::chrono::days::period>;
  if (RoomBytes() == 0) return std::chrono::seconds(0);
  const std::int64_t bytes_per_day = trend_.BytesPerDay().value_or(0);
  if (bytes_per_day <= 0) return std::nullopt;
  const Days left(static_cast<double>(RoomBytes()) / static_cast<double>(bytes_per_day));
  return std::chrono::floor<std::chrono::seconds>(std::min<Days>(left, kForecastMax));
}

void SpaceMeter::Measure() {
  const auto ran = std::chrono::floor<std::chrono::seconds>(world_.clock->SteadyNow() - *measured_until_);
  *measured_until_ += ran;
  trend_.Advance(ran, UsedBytes());
}

async::Task<base::Result<service::NextRun>> SpaceMeter::MeasureAndSave() {
  Measure();
  ASSIGN_OR_CO_RETURN(const base::Result<> saved,
                      co_await world_.worker->Run(
                          [path = world_.path, text = trend_.Encode()] { return base::ReplaceFile(path, text); }));
  CO_RETURN_IF_ERROR(saved);
  co_return service::NextRun::After(kUsageSavedEvery);
}

void SpaceMeter::LogUnsaved(const base::Error& error) const {
  base::LogWarning("volume_usage_not_saved",
                   {{"file", world_.path},
                    {"error", error.message()},
                    {"do", "check the data folder; until then a restart sets the forecast back"}});
}

}  // namespace node
