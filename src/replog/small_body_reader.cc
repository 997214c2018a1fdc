#include "replog/small_body_reader.h"

#include <algorithm>
#include <memory>
#include <span>
#include <utility>

#include "async/notifier.h"
#include "async/turn.h"
#include "replog/body_reader.h"
#include "replog/read_all.h"

namespace replog {
namespace {

constexpr std::uint64_t kSmallMailBytes = 64u << 10;  // Of larger ones a part is read at a time.
constexpr std::uint64_t kStepBytes = 256u << 10;      // Checked and copied in one go.

constexpr std::size_t kRunsAtOnce = 16;  // Under way, or waiting to be looked at.

// How many of `places` are one run.
std::size_t CountAtOnce(std::span<const mffs::Location> places) {
  std::size_t count = RunLength(places);
  const std::uint64_t end = places.front().offset + kStepBytes;
  while (count > 1 && std::uint64_t{places[count - 1].offset} + places[count - 1].size > end) --count;
  return count;
}

// Where the small ones lie, in the order of the disk, and their positions in `bodies`.
std::vector<std::pair<mffs::Location, std::size_t>> PlacesOfSmall(const Context& context,
                                                                  const std::vector<BodyRef>& bodies) {
  std::vector<std::pair<mffs::Location, std::size_t>> places;
  for (std::size_t i = 0; i < bodies.size(); ++i) {
    const BodyRef& body = bodies[i];
    if (body.extents.size() != 1 || IsInParts(body.id) || body.size_bytes > kSmallMailBytes) continue;
    places.emplace_back(context.moved.Resolve(body.extents.front()), i);
  }
  std::ranges::sort(places);
  return places;
}

// Some mails that lie near each other: one read.
struct Run {
  std::size_t begin = 0;  // In Reading::places.
  std::size_t count = 0;
  bool has_ended = false;
};

// Shared with the reads, which go on when nobody waits for them any more.
struct Reading {
  explicit Reading(async::Executor executor) : run_ended(executor) {}
  std::vector<mffs::Location> places;
  std::vector<ReadSlot> records;  // Of the same places.
  std::vector<Run> runs;
  async::Notifier run_ended;
};

// Ends its run when it goes: the read was done, given up, or never begun.
class RunUnderWay {
 public:
  RunUnderWay(std::shared_ptr<Reading> reading, std::size_t number) : reading_(std::move(reading)), number_(number) {}
  RunUnderWay(RunUnderWay&&) noexcept = default;
  RunUnderWay& operator=(RunUnderWay&&) = delete;
  ~RunUnderWay() {
    if (reading_ == nullptr) return;
    reading_->runs[number_].has_ended = true;
    reading_->run_ended.NotifyAll();
  }

  std::span<const mffs::Location> places() const {
    return std::span<const mffs::Location>(reading_->places).subspan(run().begin, run().count);
  }
  ReadSlot* records() const { return reading_->records.data() + run().begin; }

 private:
  const Run& run() const { return reading_->runs[number_]; }

  std::shared_ptr<Reading> reading_;
  std::size_t number_;
};

async::Task<void> ReadOne(mffs::Volume* volume, RunUnderWay run) {
  co_await ReadNear(volume, run.places(), run.records());
}

}  // namespace

async::Task<void> ReadSmallBodies(Context* context, async::TaskGroup* readers, std::vector<BodyRef> bodies,
                                  std::function<void(std::size_t, std::string_view)> visit) {
  const auto reading = std::make_shared<Reading>(context->executor);
  std::vector<std::size_t> positions;
  for (const auto& [place, position] : PlacesOfSmall(*context, bodies)) {
    reading->places.push_back(place);
    positions.push_back(position);
  }
  reading->records.resize(positions.size());
  std::vector<Run>& runs = reading->runs;
  async::Turn turn;
  std::size_t begun = 0;  // Mails.
  for (std::size_t next = 0; next < runs.size() || begun < positions.size(); ++next) {
    for (; begun < positions.size() && runs.size() - next < kRunsAtOnce; begun += runs.back().count) {
      const std::size_t count = CountAtOnce(std::span<const mffs::Location>(reading->places).subspan(begun));
      runs.push_back({.begin = begun, .count = count});
      readers->Spawn(ReadOne(context->volume, RunUnderWay(reading, runs.size() - 1)));
    }
    while (!runs[next].has_ended) co_await reading->run_ended.Wait();
    context->counters.bodies_from_disk += runs[next].count;
    for (std::size_t i = runs[next].begin; i < runs[next].begin + runs[next].count; ++i) {
      ReadSlot record = std::exchange(reading->records[i], std::nullopt);
      if (!record.has_value() || !record->has_value()) continue;
      const BodyRef& body = bodies[positions[i]];
      const auto mail = MailOf(**std::move(record), body.id, body.extent_bytes.front());
      if (mail.has_value()) visit(positions[i], *mail);
    }
    if (turn.IsOver()) co_await turn.Pass();
  }
}

}  // namespace replog
