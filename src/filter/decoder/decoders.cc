#include "filter/decoder/decoders.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/usable_cpus.h"
#include "mail/digest.h"

namespace filter::decoder {
namespace {

constexpr std::size_t kRememberedFilesMax = 4096;
constexpr std::size_t kRememberedLinesBytesMax = 2048;
constexpr std::size_t kWaitingMessagesOfProcessMax = 32;
constexpr std::array<std::string_view, 6> kOutcomeLabels = {"decoded",     "unreadable", "aborted",
                                                            "unavailable", "timed_out",  "skipped"};

std::size_t ProcessesOfLane() {
  return std::max(base::UsableCpus() / 4, 1u);
}

base::Counter* AddFileCounter(base::MetricsRegistry* metrics, std::string_view result) {
  return &metrics->AddCounter("posthorn_filter_decoder_files",
                              "PDFs, images and archives that the filter gave to its decoders.",
                              fmt::format("result=\"{}\"", result));
}

base::Histogram* AddCpuHistogram(base::MetricsRegistry* metrics, std::string_view format) {
  return &metrics->AddHistogram("posthorn_filter_decoder_seconds", "CPU time per file in the confined decoders.",
                                {0.01, 0.1, 1}, fmt::format("format=\"{}\"", format));
}

}  // namespace

Decoders::Workers::Workers(const std::string& program, std::size_t count)
    : threads({.name = "decoders", .threads = count, .jobs_max = count * kWaitingMessagesOfProcessMax}) {
  idle.With([&](auto& processes) {
    while (processes.size() < count) processes.push_back(std::make_unique<DecoderProcess>(program));
  });
}

Decoders::Decoders(const std::string& program, const base::Clock* clock, base::MetricsRegistry* metrics)
    : clock_(clock),
      repeated_(AddFileCounter(metrics, "repeated")),
      remembered_(kRememberedFilesMax),
      of_known_clients_(program, ProcessesOfLane()),
      of_others_(program, ProcessesOfLane()) {
  static_assert(kOutcomeLabels.size() == std::tuple_size_v<decltype(outcomes_)>);
  for (std::size_t i = 0; i < outcomes_.size(); ++i) outcomes_[i] = AddFileCounter(metrics, kOutcomeLabels[i]);
  cpu_seconds_ = {AddCpuHistogram(metrics, "image"), AddCpuHistogram(metrics, "pdf"),
                  AddCpuHistogram(metrics, "archive")};
}

async::Task<void> Decoders::Decode(std::vector<File>* files, const Settings* settings, Lane lane) {
  std::vector<Pending> pending;
  for (File& file : *files) {
    // A file can be both an image and an archive, with different results, so the digest includes the format.
    std::string digest = fmt::format("{}{}", std::to_underlying(file.format), mail::HexDigestOf(file.bytes));
    if (Recall(pending.emplace_back(Pending{&file, std::move(digest)}))) pending.pop_back();
  }
  if (pending.empty()) co_return;
  // Jobs start in the order of their deadlines, so none waits for longer than its own.
  const base::SteadyTime deadline = std::chrono::steady_clock::now() + settings->wait;
  const auto decode = [&] {
    std::unique_ptr<DecoderProcess> process = WorkersOf(lane).idle.With([](auto& idle) {
      auto last = std::move(idle.back());
      idle.pop_back();
      return last;
    });
    DecodeInTurn(pending, *settings, deadline, process.get());
    WorkersOf(lane).idle.With([&process](auto& idle) { idle.push_back(std::move(process)); });
  };
  if (co_await RunInLane(decode, settings, lane)) co_return;
  for (const Pending& one : pending) {
    if (!Recall(one)) CountSkipped(one.file->format);
  }
}

async::Task<bool> Decoders::RunInLane(std::function<void()> work, const Settings* settings, Lane lane) {
  // With a backlog each job would otherwise start too late to finish, and have its process killed.
  const base::SteadyTime latest_start = std::chrono::steady_clock::now() + settings->wait / 2;
  const base::Result<bool> has_run = co_await WorkersOf(lane).threads.Run([&] {
    const bool is_in_time = std::chrono::steady_clock::now() <= latest_start;
    if (is_in_time) work();
    return is_in_time;
  });
  co_return has_run.value_or(false);
}

void Decoders::CountSkipped(FileFormat format) {
  Count(format, {.outcome = Outcome::kSkipped});
}

std::vector<std::string> Decoders::Warnings(const Settings& settings) {
  const base::SteadyTime now = clock_->SteadyNow();
  return health_.With([&](const DecoderHealth& health) { return health.Warnings(settings, now); });
}

void Decoders::DecodeInTurn(const std::vector<Pending>& pending, const Settings& settings, base::SteadyTime deadline,
                            DecoderProcess* process) {
  for (const Pending& one : pending) {
    if (Recall(one)) continue;  // A copy was ahead of it in the queue.
    File& file = *one.file;
    if (std::chrono::steady_clock::now() >= deadline) {
      CountSkipped(file.format);
      continue;
    }
    const DecodedFile decoded =
        process->Decode({.format = file.format, .poppler_folder = settings.poppler_folder}, file.bytes, deadline);
    file.lines = decoded.output;
    file.outcome = decoded.reply.outcome;
    Count(file.format, decoded.reply);
    // The other outcomes say nothing about the file, and the next copy may fare better.
    if (decoded.reply.outcome > Outcome::kAborted) continue;
    cpu_seconds_.at(std::to_underlying(file.format))
        ->Observe(static_cast<double>(decoded.reply.cpu_microseconds) / 1e6);
    if (decoded.output.size() > kRememberedLinesBytesMax) continue;
    remembered_.With([&](auto& table) { table.Touch(one.digest) = decoded; });
  }
}

bool Decoders::Recall(const Pending& pending) {
  const std::optional<DecodedFile> decoded = remembered_.With([&pending](auto& table) {
    return table.Find(pending.digest) == nullptr ? std::nullopt : std::optional(table.Touch(pending.digest));
  });
  if (!decoded) return false;
  pending.file->lines = decoded->output;
  pending.file->outcome = decoded->reply.outcome;
  repeated_->Add();
  return true;
}

void Decoders::Count(FileFormat format, const Reply& reply) {
  outcomes_[static_cast<std::size_t>(reply.outcome)]->Add();
  const base::SteadyTime now = clock_->SteadyNow();
  health_.With([&](DecoderHealth& health) { health.See(format, reply, now); });
}

}  // namespace filter::decoder
