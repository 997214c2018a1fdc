#include "mffs/check/image_scan.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include "async/task_group.h"
#include "mffs/format/segment_summary.h"

namespace mffs {
namespace {

// One scan; in the frame of ScanImage. Thread: one shard.
struct Job {
  BlockDevice* device;
  Geometry geometry;
  ImageScanOptions options;
  ImageScan result;
  std::uint32_t next = 0;
  std::uint64_t done = 0;

  std::uint64_t segment_count() const {
    return options.only_segments ? options.only_segments->size() : geometry.segment_count;
  }
  std::uint32_t TakeSegment() { return options.only_segments ? (*options.only_segments)[next++] : next++; }
};

void Progress(Job* job, std::uint64_t bytes) {
  job->done += bytes;
  const std::uint64_t total = job->segment_count() * job->geometry.segment_bytes;
  if (job->options.progress) job->options.progress(std::min(job->done, total), total);
}

void HandOut(Job* job, const SurveyedRecord& record) {
  const bool is_own = record.header.key.type >= kOwnTypesFirst;
  if (!is_own) ++(record.body_is_readable ? job->result.records : job->result.records_damaged);
  if (!is_own || job->options.visits_own) job->options.visit(record);
}

// The summary's entries that no block has, in the order of the blocks' records.
class LostRecords {
 public:
  LostRecords(Job* job, SegmentSummary* summary) : job_(job), summary_(summary) { Advance(); }

  void HandOutBefore(std::uint64_t ordinal) {
    while (entry_.has_value() && entry_->header.ordinal < ordinal) {
      HandOut(job_, {.header = entry_->header,
                     .location = entry_->location,
                     .lsn = entry_->lsn,
                     .head = entry_->head,
                     .body = {},
                     .body_is_readable = false});
      Advance();
    }
    if (entry_.has_value() && entry_->header.ordinal == ordinal) Advance();
  }

 private:
  void Advance() {
    entry_.reset();
    if (summary_->has_entries()) entry_ = summary_->Next();
  }

  Job* job_;
  SegmentSummary* summary_;
  std::optional<SegmentSummary::Entry> entry_;
};

async::Task<void> ScanOne(Job* job, std::uint32_t segment) {
  const std::uint64_t offset = job->geometry.SegmentOffset(segment);
  if (offset + job->geometry.segment_bytes > job->device->size_bytes()) ++job->result.segments_missing;
  if (offset + 2 * kSectorBytes > job->device->size_bytes()) co_return;
  const std::uint32_t generation = co_await FindGeneration(job->device, job->geometry, segment);
  if (generation == 0) co_return;
  ++job->result.segments_used;
  SegmentSummary summary =
      co_await SegmentSummary::Load(job->device, job->geometry, segment, generation, kSurveyDeadline);
  LostRecords lost(job, &summary);
  SurveyCalls calls;
  calls.record = [job, &lost](const SurveyedRecord& record) {
    lost.HandOutBefore(record.header.ordinal);
    HandOut(job, record);
  };
  co_await SurveySegment(job->device, job->geometry,
                         {.segment = segment, .generation = generation, .end_sector = job->geometry.footer_sector()},
                         std::move(calls));
  lost.HandOutBefore(std::numeric_limits<std::uint64_t>::max());
}

async::Task<void> ScanSegments(Job* job) {
  while (job->next < job->segment_count()) {
    co_await ScanOne(job, job->TakeSegment());
    Progress(job, job->geometry.segment_bytes);
  }
}

}  // namespace

async::Task<ImageScan> ScanImage(BlockDevice* device, Geometry geometry, ImageScanOptions options) {
  Job job{.device = device, .geometry = geometry, .options = std::move(options), .result = {}};
  async::TaskGroup readers(co_await asio::this_coro::executor, "image scan");
  for (std::uint32_t i = 0; i < std::max(job.options.segments_at_once, 1u); ++i) readers.Spawn(ScanSegments(&job));
  co_await readers.Join();
  co_return job.result;
}

}  // namespace mffs
