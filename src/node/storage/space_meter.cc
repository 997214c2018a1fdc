#include "node/storage/space_meter.h"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/readable.h"
#include "async/deadline.h"
#include "base/log.h"
#include "base/replace_file.h"
#include "node/node_parts.h"
#include "node/storage/space_mail.h"
#include "node/storage/volume_growth.h"
#include "replog/spare_space.h"

namespace node {
namespace {

namespace json = boost::json;

constexpr std::chrono::minutes kUsageMeasuredEvery{1};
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

SpaceMeter::SpaceMeter(Node::Parts* parts)
    : parts_(parts),
      path_(parts->config.data_folder + "/volume-usage"),
      tally_(parts->executor(), parts->log.get(), parts->store.get(), parts->world.clock),
      trend_(LoadUsageTrend(path_, *parts->volume)),
      task_(parts->executor(), "space meter") {
  AddMetrics();
}

void SpaceMeter::Start() {
  measured_until_ = parts_->world.clock->SteadyNow();
  tally_.Start();
  task_.Spawn(Run());
  task_.Spawn(MailSpaceShortages(parts_));
}

async::Task<void> SpaceMeter::Stop() {
  co_await task_.Stop();
  co_await tally_.Stop();
  if (!measured_until_) co_return;
  Measure();
  co_await Save();
}

async::Task<json::object> SpaceMeter::Report() {
  if (measured_until_) {
    co_await tally_.Refresh();
    Measure();
  }
  const std::vector<std::uint64_t> used_by_day = trend_.UsedByDay();
  const std::optional<std::int64_t> bytes_per_day = trend_.BytesPerDay();
  json::object report{{"queued_bytes", parts_->queue->Status().bytes},
                      {"used_bytes", UsedBytes()},
                      {"capacity_bytes", parts_->volume->Status().space.capacity_bytes},
                      {"limit_bytes", parts_->volume_growth->Largest().capacity_bytes},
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

std::optional<std::string> SpaceMeter::Warning() const {
  const std::optional<std::chrono::seconds> left = TimeUntilFull();
  // A volume that is full already has a warning of its own.
  if (!left || *left >= kWarnedBeforeFull || RoomBytes() == 0) return std::nullopt;
  return fmt::format("at its present growth the volume will be full in {}; {}", admin::ReadableDuration(*left),
                     parts_->volume_growth->HowToEnlarge());
}

std::string SpaceMeter::HowToMakeRoom() const {
  return parts_->volume_growth->HowToEnlarge() +
         ", or give up deleted mail and removed accounts with `posthorn undelete purge --older-than DAYS`";
}

void SpaceMeter::AddMetrics() {
  base::MetricsRegistry& metrics = parts_->metrics;
  metrics.AddCallback(
      "posthorn_mailbox_mail_bytes", "Size of the mail in this node's mailboxes, as quotas count it.",
      [this] { return static_cast<double>(tally_.total().value_or(MailTally::Sizes()).mailbox_bytes); });
  metrics.AddCallback("posthorn_volume_saved_bytes",
                      "What sharing and compression save: the size of all mail less the volume's live data.",
                      [this] { return static_cast<double>(SavedBytes()); });
  metrics.AddCallback("posthorn_volume_limit_bytes", "The capacity up to which the volume can grow by itself.",
                      [this] { return static_cast<double>(parts_->volume_growth->Largest().capacity_bytes); });
  metrics.AddCallback(
      "posthorn_volume_full_in_seconds", "Forecast of the time until mail is deferred for space; -1 if there is none.",
      [this] { return static_cast<double>(TimeUntilFull().value_or(std::chrono::seconds(-1)).count()); });
}

std::uint64_t SpaceMeter::UsedBytes() const {
  return parts_->volume->Status().space.live_bytes;
}

std::uint64_t SpaceMeter::SavedBytes() const {
  if (!tally_.total()) return 0;
  const std::uint64_t mail =
      tally_.total()->mailbox_bytes + tally_.total()->deleted_bytes + parts_->queue->Status().bytes;
  return mail - std::min(mail, UsedBytes());
}

std::uint64_t SpaceMeter::RoomBytes() const {
  return static_cast<std::uint64_t>(
      std::max<std::int64_t>(replog::BytesUntilDeferral(parts_->volume_growth->Largest()), 0));
}

std::optional<std::chrono::seconds> SpaceMeter::TimeUntilFull() const {
  using Days = std::chrono::duration<double, std::chrono::days::period>;
  if (RoomBytes() == 0) return std::chrono::seconds(0);
  const std::int64_t bytes_per_day = trend_.BytesPerDay().value_or(0);
  if (bytes_per_day <= 0) return std::nullopt;
  const Days left(static_cast<double>(RoomBytes()) / static_cast<double>(bytes_per_day));
  return std::chrono::floor<std::chrono::seconds>(std::min<Days>(left, kForecastMax));
}

async::Task<void> SpaceMeter::Run() {
  for (base::SteadyTime saved_at = *measured_until_;;) {
    co_await async::Sleep(kUsageMeasuredEvery);
    Measure();
    if (*measured_until_ - saved_at < kUsageSavedEvery) continue;
    saved_at = *measured_until_;
    co_await Save();
  }
}

void SpaceMeter::Measure() {
  const auto ran = std::chrono::floor<std::chrono::seconds>(parts_->world.clock->SteadyNow() - *measured_until_);
  *measured_until_ += ran;
  trend_.Advance(ran, UsedBytes());
}

async::Task<void> SpaceMeter::Save() {
  const auto ran = co_await parts_->file_worker.Run(
      [path = path_, text = trend_.Encode()] { return base::ReplaceFile(path, text); });
  if (ran && *ran) co_return;
  base::LogWarning("volume_usage_not_saved",
                   {{"file", path_},
                    {"error", (ran ? ran->error() : ran.error()).message()},
                    {"do", "check the data folder; until then a restart sets the forecast back"}});
}

}  // namespace node
