// Volume::Engine: the parts of an opened volume, and the tasks that work in the background.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "async/one_shot.h"
#include "async/task_group.h"
#include "mffs/accepted_reserve.h"
#include "mffs/check/scrubber.h"
#include "mffs/read/read_gate.h"
#include "mffs/read/record_reader.h"
#include "mffs/recovery/recovery.h"
#include "mffs/space/cleaner.h"
#include "mffs/space_watch.h"
#include "mffs/volume.h"
#include "mffs/write/checkpointer.h"
#include "mffs/write/group_commit_writer.h"
#include "mffs/write/segment_sealer.h"
#include "mffs/write/wake_signal.h"

namespace mffs {

// Thread: one shard. Owns all parts; borrows device, clock and owner. The background tasks are ended by Close(), never
// cancelled: a checkpoint or a copy under way is finished or fails.
class Volume::Engine {
 public:
  Engine(async::Executor executor, BlockDevice* device, const base::Clock* clock, VolumeOptions options,
         Recovered recovered);
  Engine(const Engine&) = delete;
  Engine& operator=(const Engine&) = delete;

  const Geometry& geometry() const { return geometry_; }
  const RecoveryReport& recovery() const { return report_; }
  const std::string& owner_state() const { return checkpointer_.owner_state(); }
  std::vector<std::pair<std::uint64_t, std::uint64_t>> UnusedSpace() const;
  async::Task<base::Result<>> Scan(Lsn after, std::function<base::Result<>(const RecordView&)> visit);
  async::Task<base::Result<UnidentifiedRecords>> FindUnidentified();
  void Start(RecordOwner* owner);
  base::Result<> Admit(Stream stream, std::uint64_t bytes, Need need) const;
  void Append(AppendRequest* request) { writer_.Append(request); }
  async::Task<base::Result<Location>> AppendCopy(Stream stream, OwnedRecord record, Need need);
  async::Task<base::Result<Record>> Read(Location location);
  async::Task<base::Result<std::string>> ReadBody(Location location, std::uint32_t offset, std::uint32_t size);
  async::Task<base::Result<Record>> ReadWindow(Location location, std::uint32_t offset, std::uint32_t size);
  async::Task<base::Result<RecordReader::Run>> ReadRun(Location location, std::uint32_t bytes);
  async::Task<base::Result<RecordSpan>> ReadSpan(Location first, Location last);
  async::Task<base::Result<std::vector<Location>>> Replace(std::vector<Replacement> replacements);
  base::Result<> AdmitRewrite() const;
  std::vector<UsedSegment> UsedSegments(Lsn after) const;
  async::Task<base::Result<>> ScanSegment(std::uint32_t segment,
                                          std::function<base::Result<>(const RecordView&)> visit);
  Stream StreamOf(const Location& location) const { return table_[location.segment].stream; }
  async::Task<base::Result<>> Clean(std::uint32_t segment, std::uint32_t below_percent);
  void Release(const Location& location);
  bool IsLive(const Location& location) const { return table_.IsLive(location); }
  std::optional<std::uint32_t> CountReleased(std::uint32_t segment, std::uint32_t generation) const;
  async::Task<base::Result<>> Checkpoint();
  async::Task<void> AwaitRoom(std::chrono::milliseconds patience);
  VolumeStatus Status() const;
  bool HasSpareTime() const { return writer_.load().has_spare_time(); }
  async::Task<base::Result<>> Grow();
  async::Task<base::Result<>> Wipe(std::function<void(std::uint64_t, std::uint64_t)> progress);
  Scrubber& scrubber() { return scrubber_; }
  std::function<void()> ClaimRetry();
  async::Task<base::Result<>> Close();

 private:
  // It moves records, and waits for its turn among the steps of cleaning: one move is noted at a time.
  using Move = std::function<async::Task<base::Result<>>()>;
  struct WaitingMove {
    Move move;
    async::OneShot<base::Result<>>* done;
  };

  // Free or soon free, less what is queued: what new records may still take.
  std::int64_t AvailableSegments() const;
  bool IsUnderPressure() const;
  // Under pressure: cleaning has a victim, and room for its records.
  bool CanCleanUnderPressure() const;

  // ---- engine_space.cc: what may be taken ----
  bool KeepsShare(Stream stream, std::uint64_t bytes, Need need) const;
  std::int64_t SegmentsLeftAlone(Stream stream, Need need) const;
  bool LeavesRoomForStart(Stream stream, std::uint64_t bytes) const;
  void SealMetaIfMostlyDead();
  void SealAfterRewrite();
  // As Scrubber::Options::seal.
  bool SealForScrub(std::uint32_t segment);
  async::Task<void> Mend(RecordKey key, Location place);
  bool HasRoomForMail(Stream stream, std::uint64_t margin_bytes, std::int64_t margin_segments) const;
  SpaceLevel LevelWith(std::uint64_t margin_bytes, std::int64_t margin_segments) const;
  // Tells the log when the level has changed, and what to do.
  void WatchSpace();

  const RecordReader& reader() const { return is_started_ ? reader_ : patient_reader_; }
  // After a failed read: the segment may have been reused meanwhile, which is the caller's error, not damage.
  base::Error Explain(const Location& location, base::Error error);

  // ---- engine_growth.cc: more segments ----
  void BeginGrowth();
  void EndGrowth();
  // ---- engine_wipe.cc ----
  enum class Purpose : std::uint8_t { kCleaning, kWipe };
  async::Task<base::Result<>> Evacuate(std::uint32_t segment, Purpose purpose);
  async::Task<base::Result<>> MoveSomeOf(std::uint32_t segment, Purpose purpose);
  base::Result<> AdmitMove(std::uint32_t segment, Purpose purpose) const;

  // ---- engine_silence.cc: a device that did not answer for long ----
  void OnReadOnly();
  void TellIfItAnswersAgain();

  async::Task<void> CheckpointLoop();
  bool CheckpointIsDue() const;
  bool MayRetryCheckpoint() const;
  async::Task<void> RunCheckpoint();
  void OnSealed(SealedSegment segment);
  void OnSpaceWanted();
  void ResolveStall();
  async::Task<void> CleanLoop();
  async::Task<std::chrono::milliseconds> CleanOnce();
  async::Task<base::Result<>> AmongCleaning(Move move);
  async::Task<void> RunNextMove();
  void OnRecordDurable(const RecordView& record);
  void OnBlockDurable();

  async::Executor executor_;
  BlockDevice* device_;
  const base::Clock* clock_;
  VolumeOptions options_;
  Geometry geometry_;
  RecoveryReport report_;
  std::set<std::uint32_t> damaged_segments_;  // In which Scan() has met damage.
  SegmentTable table_;
  GroupCommitWriter writer_;
  RecordReader reader_;
  RecordReader patient_reader_;  // Before Start().
  Checkpointer checkpointer_;
  Cleaner cleaner_;
  // For the owner's reads.
  ReadGate read_gate_{executor_, options_.write_deadline, [this] { return writer_.load().IsBehind(); }};
  SegmentSealer sealer_;
  Scrubber scrubber_;
  RecordOwner* owner_ = nullptr;  // Null before Start().
  bool is_started_ = false;
  bool is_closing_ = false;  // No more cleaning.
  bool is_closed_ = false;   // No more checkpoints.
  bool is_cleaning_ = false;
  std::deque<WaitingMove> moves_;
  std::optional<base::SteadyTime> rewritten_at_;  // Last, while a segment that it has borrowed may be outstanding.
  std::uint64_t checkpoints_asked_ = 0;           // Tickets of Checkpoint().
  std::uint64_t checkpoints_served_ = 0;
  base::Result<> last_checkpoint_;
  std::uint32_t free_at_checkpoint_ = 0;  // Segments, when the last one ended.
  std::uint64_t bytes_at_checkpoint_ = 0;
  base::SteadyTime last_checkpoint_at_;
  std::uint64_t corrupt_reads_ = 0;
  std::optional<Geometry> grows_to_;  // What the next checkpoint makes of the volume.
  bool superblock_is_overdue_ = false;
  bool answers_again_ = false;  // The device, which had kept silent.
  SpaceWatch space_watch_;
  WakeSignal checkpoint_wanted_;
  async::Notifier checkpoint_done_;
  WakeSignal cleaning_wanted_;
  async::TaskGroup checkpoint_task_;
  async::TaskGroup cleaning_task_;
  async::TaskGroup sealing_task_;
  async::TaskGroup scrub_task_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);  // Owner: this; posted handlers look whether it is gone.
};

}  // namespace mffs
