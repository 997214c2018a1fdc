#include "mffs/engine.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/check.h"
#include "base/log.h"
#include "mffs/read/volume_scan.h"

namespace mffs {
namespace {

constexpr std::uint32_t kCleanBelowUnderPressure = 95;
constexpr std::int64_t kCleaningWaitsFromFree = 25;    // Percent of the segments.
constexpr std::chrono::milliseconds kLookAgain{1000};  // How long a loop sleeps at most.

// Margins that fit small volumes too.
std::int64_t SmallOrLarge(const Geometry& geometry, std::int64_t least, std::int64_t most) {
  return std::min<std::int64_t>(most, least + geometry.segment_count / 16);
}

}  // namespace

Volume::Engine::Engine(async::Executor executor, BlockDevice* device, const base::Clock* clock, VolumeOptions options,
                       Recovered recovered)
    : executor_(executor),
      device_(device),
      clock_(clock),
      options_(std::move(options)),
      geometry_(recovered.superblock.geometry),
      report_(recovered.report),
      table_(std::move(recovered.table)),
      writer_(executor, {device, &table_, geometry_, &options_, clock}, recovered.lsns,
              {.sealed = [this](SealedSegment segment) { OnSealed(std::move(segment)); },
               .space_wanted = [this] { OnSpaceWanted(); },
               .record_durable = [this](const RecordView& record) { OnRecordDurable(record); },
               .block_durable = [this] { OnBlockDurable(); },
               .read_only = [this] { OnReadOnly(); }}),
      reader_(device, geometry_, options_.write_deadline),
      patient_reader_(device, geometry_, options_.StartPatience()),
      checkpointer_(device, &table_, &writer_, {options_.write_deadline, &superblock_is_overdue_}, recovered),
      cleaner_(device, &table_, &writer_, &checkpointer_, geometry_, options_.write_deadline),
      sealer_(executor, device, &table_, geometry_, options_.write_deadline),
      scrubber_(executor, {device, &table_, geometry_, options_.write_deadline, clock},
                {.within = options_.scrub_within,
                 .is_busy = [this] { return writer_.pending_bytes() > 0 || read_gate_.is_reading(); },
                 .describe = options_.describe_record,
                 .mend = [this](RecordKey key, Location place) { return Mend(key, place); },
                 .seal = [this](std::uint32_t segment) { return SealForScrub(segment); }},
                recovered.superblock.scrub),
      last_checkpoint_at_(clock->SteadyNow()),
      checkpoint_wanted_(executor),
      checkpoint_done_(executor),
      cleaning_wanted_(executor),
      checkpoint_task_(executor, "mffs checkpoints"),
      cleaning_task_(executor, "mffs cleaning"),
      sealing_task_(executor, "mffs summaries"),
      scrub_task_(executor, "mffs scrub") {
  report_.checkpoint_lsn = recovered.base.root.base_lsn;
  report_.last_lsn = recovered.lsns.cut;
  cleaner_.SetDamageFound([this](const Location& place) { scrubber_.NoteFailedRead(place); });
  if (options_.claim_unused) {
    table_.SetClaim([this](std::uint32_t segment) {
      return options_.claim_unused(geometry_.SegmentOffset(segment), geometry_.segment_bytes);
    });
  }
  if (recovered.superblock.version >= kFormatVersionBrief) writer_.AllowBrief();
  table_.SetUnheld([this] { checkpoint_wanted_.Set(); });
  for (const std::string& corruption : report_.corruptions) base::LogError("mffs_corrupt", {{"what", corruption}});
  if (report_.segments_unreadable > 0) {
    base::LogWarning("mffs_segments_unreadable",
                     {{"device", device->name()},
                      {"segments", report_.segments_unreadable},
                      {"note", "they were free, but cannot be read: they are left alone until the next start"},
                      {"do", "look at the disk's own error log"}});
  }
}

std::vector<std::pair<std::uint64_t, std::uint64_t>> Volume::Engine::UnusedSpace() const {
  CHECK(!is_started_);
  std::vector<std::pair<std::uint64_t, std::uint64_t>> unused;
  for (std::uint32_t i = 0; i < table_.size(); ++i) {
    if (table_[i].generation == 0) unused.emplace_back(geometry_.SegmentOffset(i), geometry_.segment_bytes);
  }
  return unused;
}

async::Task<base::Result<>> Volume::Engine::Scan(Lsn after, std::function<base::Result<>(const RecordView&)> visit) {
  CHECK(!is_started_);
  std::vector<ScanDamage> damage;
  bool is_overdue = false;
  const ScanSource source{device_, &table_, geometry_, {options_.StartPatience(), &is_overdue}, options_.progress};
  auto result = co_await ScanVolume(source, after, std::move(visit), &damage);
  // Then what seems to be damaged was not read.
  if (!result.has_value() && result.error().code() == base::Errc::kTimeout) co_return result;
  for (ScanDamage& place : damage) {
    base::LogError("mffs_corrupt", {{"what", place.sentence}});
    report_.corruptions.push_back(std::move(place.sentence));
    damaged_segments_.insert(place.segment);
  }
  co_return result;
}

async::Task<base::Result<UnidentifiedRecords>> Volume::Engine::FindUnidentified() {
  CHECK(!is_started_);
  bool is_overdue = false;
  const ScanSource source{device_, &table_, geometry_, {options_.StartPatience(), &is_overdue}};
  UnidentifiedRecords found;
  for (const std::uint32_t segment : damaged_segments_) {
    ASSIGN_OR_CO_RETURN(UnidentifiedRecords::OfSegment records, co_await FindUnidentifiedIn(source, segment));
    found.Add(segment, std::move(records));
  }
  for (const Location& own : checkpointer_.RecordsInUse()) found.Claim(own);
  co_return found;
}

void Volume::Engine::Start(RecordOwner* owner) {
  CHECK(!is_started_);
  owner_ = owner;
  is_started_ = true;
  checkpoint_task_.Spawn(CheckpointLoop());
  cleaning_task_.Spawn(CleanLoop());
  sealing_task_.Spawn(sealer_.Run());
  scrub_task_.Spawn(scrubber_.Run());
}

// --- Space: see engine_space.cc ---

bool Volume::Engine::IsUnderPressure() const {
  // New mail cannot take the reserve for accepted mail, so cleaning has to go on beyond it.
  const auto reserve = static_cast<std::int64_t>(SegmentsForAccepted(geometry_.segment_count));
  return writer_.IsStalled() || AvailableSegments() - reserve < writer_.ScarceSegments();
}

bool Volume::Engine::CanCleanUnderPressure() const {
  const auto victim = cleaner_.Victim(kCleanBelowUnderPressure);
  return !is_closing_ && victim.has_value() && cleaner_.HasRoomFor(*victim);
}

void Volume::Engine::Release(const Location& location) {
  const std::uint32_t empty_before = table_.empty_count();
  table_.Release(location);
  scrubber_.NoteRelease();
  if (table_.empty_count() != empty_before && CheckpointIsDue()) checkpoint_wanted_.Set();
}

std::optional<std::uint32_t> Volume::Engine::CountReleased(std::uint32_t segment, std::uint32_t generation) const {
  if (segment >= table_.size()) return std::nullopt;
  const Segment& found = table_[segment];
  if (found.generation != generation || found.state == SegmentState::kFree) return std::nullopt;
  return found.live.count() - found.live.live();
}

std::function<void()> Volume::Engine::ClaimRetry() {
  return [this, executor = executor_, alive = std::weak_ptr(alive_)] {
    asio::post(executor, [this, alive] {
      if (alive.lock()) writer_.Kick();
    });
  };
}

// --- Reading ---

base::Error Volume::Engine::Explain(const Location& location, base::Error error) {
  if (!table_.IsCurrent(location)) {
    return base::Error(base::Errc::kNotFound, "the record is gone: its segment was freed");
  }
  if (error.code() == base::Errc::kCorrupt) {
    ++corrupt_reads_;
    if (is_started_) scrubber_.NoteFailedRead(location);
    base::LogError("mffs_corrupt", {{"what", error.message()}});
  }
  return error;
}

async::Task<base::Result<Record>> Volume::Engine::Read(Location location) {
  if (!table_.IsCurrent(location)) co_return base::Error(base::Errc::kNotFound, "there is no such record any more");
  ReadGate::Turn turn(&read_gate_, location.size);
  if (!turn.has_come()) co_await turn.Await();
  auto record = co_await reader().Read(location);
  if (!record.has_value()) co_return Explain(location, std::move(record).error());
  co_return record;
}

async::Task<base::Result<std::string>> Volume::Engine::ReadBody(Location location, std::uint32_t offset,
                                                                std::uint32_t size) {
  if (!table_.IsCurrent(location)) co_return base::Error(base::Errc::kNotFound, "there is no such record any more");
  ReadGate::Turn turn(&read_gate_, std::min(size, location.size));
  if (!turn.has_come()) co_await turn.Await();
  auto text = co_await reader().ReadBody(location, offset, size);
  if (!text.has_value()) co_return Explain(location, std::move(text).error());
  co_return text;
}

async::Task<base::Result<Record>> Volume::Engine::ReadWindow(Location location, std::uint32_t offset,
                                                             std::uint32_t size) {
  if (!table_.IsCurrent(location)) co_return base::Error(base::Errc::kNotFound, "there is no such record any more");
  ReadGate::Turn turn(&read_gate_, std::min(size, location.size));
  if (!turn.has_come()) co_await turn.Await();
  auto record = co_await reader().ReadWindow(location, offset, size);
  if (!record.has_value()) co_return Explain(location, std::move(record).error());
  co_return record;
}

async::Task<base::Result<RecordReader::Run>> Volume::Engine::ReadRun(Location location, std::uint32_t bytes) {
  if (!table_.IsCurrent(location)) co_return base::Error(base::Errc::kNotFound, "there is no such record any more");
  const std::uint32_t end_sector = table_[location.segment].end_sector;
  if (!options_.prefetching) bytes = 0;
  ReadGate::Turn turn(&read_gate_, std::max(bytes, location.size));
  if (!turn.has_come()) co_await turn.Await();
  auto run = co_await reader().ReadRun(location, bytes, end_sector);
  if (!run.has_value()) co_return Explain(location, std::move(run).error());
  std::erase_if(*run, [&](const auto& entry) {
    return entry.first != location && (entry.second.key.type >= kOwnTypesFirst || !table_.IsLive(entry.first));
  });
  co_return run;
}

async::Task<base::Result<RecordSpan>> Volume::Engine::ReadSpan(Location first, Location last) {
  if (!table_.IsCurrent(first)) co_return base::Error(base::Errc::kNotFound, "there is no such record any more");
  ReadGate::Turn turn(&read_gate_, std::uint64_t{last.offset} + last.size - std::min(first.offset, last.offset));
  if (!turn.has_come()) co_await turn.Await();
  co_return co_await reader().ReadSpan(first, last);
}

async::Task<base::Result<Location>> Volume::Engine::AppendCopy(Stream stream, OwnedRecord record, Need need) {
  CHECK(is_started_);
  const std::uint64_t bytes = RecordHeader::kEncodedSize + record.head.size() + record.body.size();
  CO_RETURN_IF_ERROR(Admit(stream, bytes, need));
  if (stream == Stream::kCold) rewritten_at_ = clock_->SteadyNow();
  std::vector<OwnedRecord> records;
  records.push_back(std::move(record));
  std::vector<Location> places;
  CO_RETURN_IF_ERROR(co_await AppendAll(&writer_, stream, std::move(records), &places));
  co_return places.front();
}

VolumeStatus Volume::Engine::Status() const {
  VolumeStatus status;
  status.space.capacity_bytes = geometry_.CapacityBytes();
  status.space.live_bytes = table_.live_bytes();
  status.space.free_segments = table_.free_count() + table_.empty_count();
  status.space.segments = geometry_.segment_count;
  status.space_level = space_watch_.level();
  status.read_only = writer_.read_only();
  status.read_only_reason = writer_.read_only_reason();
  status.durable_lsn = writer_.durable_lsn();
  status.commits = writer_.load().commits();
  status.records = writer_.records();
  status.bytes_written = writer_.load().bytes_written();
  status.writing_time = writer_.load().writing_time();
  status.write_bytes_per_second = writer_.load().bytes_per_second();
  status.is_saturated = writer_.load().IsSaturated();
  status.segments_cleaned = cleaner_.segments_cleaned();
  status.cleaning_steps = cleaner_.steps();
  status.corrupt_blocks = report_.corruptions.size() + corrupt_reads_;
  for (std::size_t i = 0; i < kStreamCount; ++i) {
    status.live_bytes_by_stream[i] = table_.live_bytes(static_cast<Stream>(i));
  }
  return status;
}

// --- Checkpoints ---

void Volume::Engine::OnRecordDurable(const RecordView& record) {
  if (owner_ != nullptr && record.key.type < kOwnTypesFirst) owner_->Appended(record);
}

void Volume::Engine::OnBlockDurable() {
  WatchSpace();
  if (is_started_ && CheckpointIsDue()) checkpoint_wanted_.Set();
}

bool Volume::Engine::CheckpointIsDue() const {
  if (checkpoints_served_ < checkpoints_asked_) return true;
  if (writer_.read_only() || !MayRetryCheckpoint()) return false;
  const std::uint64_t written = writer_.load().bytes_written() - bytes_at_checkpoint_;
  if (written >= options_.checkpoint_bytes) return true;
  const std::int64_t scarce =
      SmallOrLarge(geometry_, GroupCommitWriter::kReserveForMeta + GroupCommitWriter::kReserveForCleaning, 8);
  // One that frees little costs as much as another, and small segments are freed often: where nobody waits for room,
  // and cleaning has some, it may wait for more.
  const bool is_awaited = writer_.IsStalled() || table_.free_count() <= GroupCommitWriter::kReserveForMeta;
  const std::uint32_t worth_one = is_awaited ? 1 : std::min<std::uint32_t>(4, 1 + geometry_.segment_count / 256);
  if (table_.freeable_count() >= worth_one && (is_awaited || table_.free_count() < scarce)) return true;
  if (AvailableSegments() < kSegmentsForNew && checkpointer_.PreviousHoldsSegment()) return true;
  return written > 0 && clock_->SteadyNow() - last_checkpoint_at_ >= options_.checkpoint_interval;
}

// One that failed for want of space would fail again at once, and what makes it due is still there.
bool Volume::Engine::MayRetryCheckpoint() const {
  return last_checkpoint_.has_value() || table_.free_count() > free_at_checkpoint_ ||
         clock_->SteadyNow() - last_checkpoint_at_ >= kLookAgain;
}

async::Task<void> Volume::Engine::CheckpointLoop() {
  // What recovery found becomes durable at once.
  co_await RunCheckpoint();
  while (!is_closed_) {
    if (CheckpointIsDue()) {
      co_await RunCheckpoint();
      continue;
    }
    ResolveStall();
    WatchSpace();
    TellIfItAnswersAgain();
    const auto pause = std::min<std::chrono::milliseconds>(options_.checkpoint_interval, kLookAgain);
    const bool was_called = co_await checkpoint_wanted_.WaitFor(pause);
    // For an owner who refuses claims and does not call ClaimRetry().
    if (!was_called && writer_.IsStalled()) writer_.Kick();
  }
}

async::Task<void> Volume::Engine::RunCheckpoint() {
  // An image taken between a copy and the note of its move would keep the copy of a record that is released just then.
  // Only if cleaning itself waits for a segment the checkpoint goes first; the owner releases such a copy after a
  // crash.
  while (is_cleaning_ && !writer_.IsStalled()) co_await checkpoint_wanted_.WaitFor(kLookAgain);
  const std::uint64_t asked = checkpoints_asked_;
  checkpointer_.SetScrubMark(scrubber_.mark());
  const bool grows = grows_to_.has_value();
  if (grows) BeginGrowth();
  last_checkpoint_ = co_await checkpointer_.Run(owner_);
  if (grows && last_checkpoint_.has_value()) EndGrowth();
  if (!last_checkpoint_.has_value()) {
    base::LogError("mffs_checkpoint_failed", {{"reason", last_checkpoint_.error().message()}});
  }
  // Its own blocks are no reason for another one.
  bytes_at_checkpoint_ = writer_.load().bytes_written();
  last_checkpoint_at_ = clock_->SteadyNow();
  free_at_checkpoint_ = table_.free_count();
  checkpoints_served_ = asked;
  cleaning_wanted_.Set();
  checkpoint_done_.NotifyAll();
}

void Volume::Engine::OnSealed(SealedSegment segment) {
  sealer_.Add(std::move(segment));
  // It may be the emptiest: single changes fill a segment with little.
  if (IsUnderPressure()) cleaning_wanted_.Set();
}

void Volume::Engine::OnSpaceWanted() {
  checkpoint_wanted_.Set();
  cleaning_wanted_.Set();
  // Only checkpoints free segments: one whose own records find no room would wait for ever.
  if (writer_.CheckpointIsStalled()) {
    asio::post(executor_, [this, alive = std::weak_ptr(alive_)] {
      if (alive.lock()) writer_.FailStalledCheckpoint();
    });
  }
}

// Between checkpoints: no segment is about to become free by one.
void Volume::Engine::ResolveStall() {
  if (!writer_.IsStalled()) return;
  // Cleaning waits for these two itself.
  writer_.FailStalledCopies();
  writer_.FailStalled(Stream::kMeta);
  if (is_cleaning_ || CanCleanUnderPressure()) return;
  for (std::size_t i = 0; i < kStreamCount; ++i) writer_.FailStalled(static_cast<Stream>(i));
}

async::Task<base::Result<>> Volume::Engine::Checkpoint() {
  CHECK(is_started_);
  // One that is under way took its image before this call, so the next one counts.
  const std::uint64_t ticket = ++checkpoints_asked_;
  checkpoint_wanted_.Set();
  while (checkpoints_served_ < ticket) co_await checkpoint_done_.Wait();
  co_return last_checkpoint_;
}

async::Task<void> Volume::Engine::AwaitRoom(std::chrono::milliseconds patience) {
  cleaning_wanted_.Set();
  checkpoint_wanted_.Set();
  co_await checkpoint_done_.WaitFor(patience);
}

// --- Cleaning ---

async::Task<void> Volume::Engine::CleanLoop() {
  while (!is_closing_ || !moves_.empty()) {
    if (!moves_.empty()) {
      co_await RunNextMove();
      continue;
    }
    const std::chrono::milliseconds pause = co_await CleanOnce();
    if (pause.count() > 0 && !is_closing_) co_await cleaning_wanted_.WaitFor(pause);
  }
}

async::Task<base::Result<std::vector<Location>>> Volume::Engine::Replace(std::vector<Replacement> replacements) {
  CHECK(owner_ != nullptr);
  std::uint64_t bytes = 0;
  for (const Replacement& one : replacements) bytes += one.record.head.size() + one.record.body.size();
  CO_RETURN_IF_ERROR(Admit(Stream::kCold, bytes, Need::kState));
  rewritten_at_ = clock_->SteadyNow();
  std::vector<Location> places;
  CO_RETURN_IF_ERROR(
      co_await AmongCleaning([&] { return cleaner_.Replace(std::move(replacements), owner_, &places); }));
  scrubber_.NoteRelease();
  co_return places;
}

// A record that only shares a bad sector with the damage still matches its own checksum, but no part of it can be read
// alone, and cleaning cannot move it.
async::Task<void> Volume::Engine::Mend(RecordKey key, Location place) {
  if (owner_ == nullptr) co_return;
  co_await owner_->Mend(key, place);
  if (!table_.IsLive(place)) co_return;
  base::Result<Record> record = co_await reader().Read(place);
  if (!record.has_value()) co_return;
  std::vector<Replacement> replacement;
  replacement.push_back({.original = place, .record = *std::move(record)});
  base::Ignore(co_await Replace(std::move(replacement)));  // The scrub reports what is left.
}

// A rewrite takes a segment before it frees any. Where cleaning can gain nothing, it is the only way to more room, so
// it may borrow the segment that changes leave alone. Cleaning gives that back from what the rewrite has released.
base::Result<> Volume::Engine::AdmitRewrite() const {
  if (writer_.read_only()) return base::Error(base::Errc::kReadOnly, writer_.read_only_reason());
  if (writer_.load().IsBehind()) return base::Error(base::Errc::kBusy, "the disk is behind with its writes");
  if (writer_.IsStalled() || (IsUnderPressure() && (is_cleaning_ || CanCleanUnderPressure()))) {
    return base::Error(base::Errc::kBusy, "cleaning needs the free segments");
  }
  return Admit(Stream::kCold, Cleaner::kLargeRecordBytes, Need::kState);
}

std::vector<UsedSegment> Volume::Engine::UsedSegments(Lsn after) const {
  std::vector<UsedSegment> used;
  for (std::uint32_t i = 0; i < table_.size(); ++i) {
    const Segment& segment = table_[i];
    if (segment.live.live() == 0 || segment.last_lsn <= after) continue;
    used.push_back({.number = i,
                    .stream = segment.stream,
                    .first_lsn = segment.first_lsn,
                    .last_lsn = segment.last_lsn,
                    .live_bytes = segment.live_bytes});
  }
  std::ranges::sort(used, {}, &UsedSegment::last_lsn);
  return used;
}

async::Task<base::Result<>> Volume::Engine::ScanSegment(std::uint32_t segment,
                                                        std::function<base::Result<>(const RecordView&)> visit) {
  bool is_overdue = false;
  const ScanSource source{device_, &table_, geometry_, {options_.write_deadline, &is_overdue}};
  co_return co_await ScanLiveRecords(source, segment, std::move(visit));
}

async::Task<base::Result<>> Volume::Engine::Clean(std::uint32_t segment, std::uint32_t below_percent) {
  CHECK(owner_ != nullptr);
  if (!cleaner_.IsBelow(table_[segment], below_percent)) co_return base::Result<>();
  co_return co_await Evacuate(segment, Purpose::kCleaning);
}

async::Task<base::Result<>> Volume::Engine::AmongCleaning(Move move) {
  if (is_closing_) co_return base::Error(base::Errc::kClosed, "the volume is being closed");
  async::OneShot<base::Result<>> done;
  moves_.push_back({.move = std::move(move), .done = &done});
  cleaning_wanted_.Set();
  co_return co_await done.Wait();
}

async::Task<void> Volume::Engine::RunNextMove() {
  const WaitingMove next = std::move(moves_.front());
  moves_.pop_front();
  is_cleaning_ = true;
  base::Result<> moved = co_await next.move();
  is_cleaning_ = false;
  checkpoint_wanted_.Set();
  next.done->Set(std::move(moved));
}

// Returns how long to wait before the next step.
async::Task<std::chrono::milliseconds> Volume::Engine::CleanOnce() {
  if (owner_ == nullptr || writer_.read_only()) co_return kLookAgain;
  SealMetaIfMostlyDead();
  const bool pressure = IsUnderPressure();
  const bool can_wait = !pressure && AvailableSegments() * 100 >= kCleaningWaitsFromFree * geometry_.segment_count;
  if (can_wait && writer_.load().IsBehind()) co_return kLookAgain;
  const auto victim = cleaner_.Victim(pressure ? kCleanBelowUnderPressure : options_.clean_below_live_percent);
  if (!victim.has_value()) {
    const bool rewrite_has_ended = rewritten_at_.has_value() && clock_->SteadyNow() - *rewritten_at_ >= kLookAgain;
    if (rewrite_has_ended) SealAfterRewrite();
    co_return kLookAgain;
  }
  if (!cleaner_.HasRoomFor(*victim)) co_return kLookAgain;
  is_cleaning_ = true;
  const auto copied = co_await cleaner_.Step(*victim, owner_);
  is_cleaning_ = false;
  checkpoint_wanted_.Set();
  if (!copied.has_value()) {
    base::LogWarning("mffs_cleaning_failed", {{"segment", *victim}, {"reason", copied.error().message()}});
    co_return kLookAgain;
  }
  if (pressure || *copied == 0) co_return std::chrono::milliseconds(0);
  co_return std::chrono::milliseconds(*copied * 1000 / std::max<std::uint64_t>(options_.clean_bytes_per_second, 1));
}

// --- The end ---

async::Task<base::Result<>> Volume::Engine::Close() {
  if (!is_started_ || is_closed_) co_return base::Result<>();
  is_closing_ = true;
  scrubber_.Stop();
  co_await scrub_task_.Join();
  cleaning_wanted_.Set();
  co_await cleaning_task_.Join();
  writer_.EndCovering();
  co_await writer_.Drain();
  if (!writer_.read_only()) writer_.SealOpenSegments();
  sealer_.Stop();
  co_await sealing_task_.Join();
  auto result = co_await Checkpoint();
  is_closed_ = true;
  checkpoint_wanted_.Set();
  co_await checkpoint_task_.Join();
  co_return result;
}

}  // namespace mffs
