#include "salvage/check.h"

#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "collections/readable.h"
#include "mffs/check/segment_survey.h"
#include "mffs/device/image/image_device.h"
#include "salvage/body_source.h"
#include "salvage/mail_state.h"

namespace salvage {
namespace {

constexpr std::uint64_t kMailsBetweenProgress = 1'000;

// One check; in the frame of CheckMail. Thread: one shard.
struct CheckJob {
  mffs::BlockDevice* device;
  MailCheckOptions options;
  mffs::Findings* findings;
  LogRecords records;
  MailCheck result;
  std::unique_ptr<MailState> state;
  std::map<replog::ChunkDigest, std::uint64_t> mails_of_chunk{};  // Of chunks with a fault.

  void Progress(std::string_view step, std::uint64_t done, std::uint64_t total) const {
    if (options.progress) options.progress(step, done, total);
  }
};

// Where the mail is, in the words of those who look for it.
struct Place {
  replog::PartitionId partition;
  std::string text;
};

void SetPlace(const CheckJob& job, const mffs::Location& place, mffs::Finding* finding) {
  if (place.IsNowhere()) return;
  finding->segment = place.segment;
  finding->offset = job.result.volume.geometry.SegmentOffset(place.segment) + place.offset;
}

// `harmed` is its first piece that is not readable or not live, if there is one.
std::string ProblemAndRemedy(const BodyLayout& layout, const BodyPiece* harmed) {
  if (!layout.IsReadable() && layout.CanBeRescued()) {
    return layout.Problem() +
           "; an older record still has the bytes: save it with `posthorn mffs rescue` before the node is started";
  }
  if (!layout.IsReadable()) {
    return layout.Problem() +
           "; start the node, and run `posthorn mffs scrub` and `posthorn backup repair`; without a backup, save what is "
           "left of it with `posthorn mffs rescue`";
  }
  if (harmed->is_live) {
    return harmed->chunk_faults.front().ToString() + ": run `posthorn mffs repair` before the node is started";
  }
  return "its record is marked as no longer needed, so its space may be given to other mail: save it with `posthorn "
         "mffs rescue` before the node is started";
}

void CheckBody(CheckJob* job, const BodySource& source, const BodyName& name, const Place& place) {
  const BodyLayout layout = source.LayoutOf(name);
  if (layout.IsReadable() && layout.IsLive()) return;
  ++job->result.mails_damaged;
  const BodyPiece* harmed = nullptr;
  std::set<replog::ChunkDigest> chunks;
  for (const BodyPiece& piece : layout.pieces) {
    if (harmed == nullptr && !(piece.IsReadable() && piece.IsLive())) harmed = &piece;
    for (const ChunkFault& fault : piece.chunk_faults) chunks.insert(fault.digest);
  }
  for (const replog::ChunkDigest& chunk : chunks) ++job->mails_of_chunk[chunk];
  mffs::Finding finding{.severity = mffs::Severity::kDamage,
                        .kind = "mail",
                        .sentence = fmt::format("{}: {}", place.text, ProblemAndRemedy(layout, harmed))};
  finding.partition = place.partition.value();
  finding.body = name.body.value();
  if (harmed != nullptr) {
    const bool is_chunk = harmed->is_readable && harmed->is_live;
    SetPlace(*job, is_chunk ? harmed->chunk_faults.front().place : harmed->place.value_or(mffs::Location()), &finding);
  }
  job->findings->Add(std::move(finding));
}

// Deleted mail and blobs.
base::Result<> CheckKeptBodies(CheckJob* job, const BodySource& source) {
  const auto check = [&](std::string_view what, replog::PartitionId partition, const replog::BodyRef& body) {
    CheckBody(job, source, {.partition = partition, .body = body.id, .size_bytes = body.size_bytes, .places = body},
              {partition, fmt::format("{} (body {:x} of {})", what, body.id.value(), NameOf(partition))});
  };
  const store::SalvagedIndex& index = job->state->mailboxes();
  RETURN_IF_ERROR(index.VisitDeletedBodies(std::bind_front(check, "deleted mail that is kept for undelete")));
  return index.VisitBlobBodies(std::bind_front(check, "an upload, or mail that waits to be sent"));
}

base::Result<> CheckMailboxes(CheckJob* job, const BodySource& source) {
  job->state->mailboxes().Rewind();
  for (;;) {
    ASSIGN_OR_RETURN(const auto message, job->state->mailboxes().Next());
    if (!message.has_value()) return CheckKeptBodies(job, source);
    if (++job->result.mails_in_mailboxes % kMailsBetweenProgress == 0) {
      job->Progress("mails", job->result.mails_in_mailboxes, 0);
    }
    if (message->body == 0) continue;
    const BodyName name{.partition = message->partition,
                        .body = replog::BodyId(message->body),
                        .size_bytes = message->size_bytes - message->prefix.size(),
                        .places = message->body_ref};
    const std::string account = message->address.empty() ? "an account that is not known" : message->address;
    CheckBody(job, source, name,
              {message->partition, fmt::format("mail with UID {} in mailbox {} of {} (body {:x} of {})", message->uid,
                                               collections::ReadableMailboxName(message->mailbox_name), account,
                                               message->body, NameOf(message->partition))});
  }
}

void CheckQueues(CheckJob* job, const BodySource& source) {
  replog::PartitionId partition;
  replog::Index after;
  for (;;) {
    const auto next = job->state->queues().Next(partition, after);
    if (!next.has_value()) return;
    const auto& [of, mail] = *next;
    partition = of;
    after = mail.index;
    ++job->result.mails_in_queue;
    if (mail.body.empty()) continue;
    const queue::QueueId id{of, mail.index};
    CheckBody(job, source,
              {.partition = of, .body = mail.body.id, .size_bytes = mail.body.size_bytes, .places = mail.body},
              {of, fmt::format("queued mail {} from <{}>", id.ToString(), mail.envelope.sender)});
  }
}

// After the mails, which are counted by then.
void CheckChunks(CheckJob* job) {
  const ChunkRecords& chunks = job->records.chunks();
  MailCheck& result = job->result;
  for (const ChunkFault& fault : chunks.Faults()) {
    if (fault.kind == ChunkFault::Kind::kDamaged) ++result.chunks_damaged;
    if (fault.kind == ChunkFault::Kind::kMissing) ++result.chunks_missing;
    const std::uint64_t mails = job->mails_of_chunk[fault.digest];
    mffs::Finding finding{.severity = mails > 0 ? mffs::Severity::kDamage : mffs::Severity::kWarning,
                          .kind = "chunk",
                          .sentence = fmt::format("{}; mails that have it: {}", fault.ToString(), mails)};
    SetPlace(*job, fault.place, &finding);
    job->findings->Add(std::move(finding));
  }
  result.chunks = chunks.Live();
  result.chunks_unreferenced = chunks.Unreferenced();
  if (result.chunks_unreferenced.chunks == 0) return;
  job->findings->Add(
      {.severity = mffs::Severity::kNote,
       .kind = "chunk",
       .sentence = fmt::format("no record refers to {} shared chunks of {} bytes; the running node frees "
                               "such chunks by itself",
                               result.chunks_unreferenced.chunks, result.chunks_unreferenced.bytes)});
}

async::Task<base::Result<>> CheckLogs(CheckJob* job) {
  const mffs::Geometry geometry = job->result.volume.geometry;
  const mffs::RecordReader reader(job->device, geometry, mffs::kSurveyDeadline);
  CO_RETURN_IF_ERROR(co_await job->records.Finish(&reader));
  MailStateOptions options{
      .index_folder = job->options.scratch_folder,
      .progress = [job](std::uint64_t done, std::uint64_t total) { job->Progress("logs", done, total); }};
  // Before its first checkpoint the log has no state yet, and no snapshot.
  options.owner_state.emplace();
  if (!job->result.volume.owner_state.empty()) {
    auto owner_state = replog::OwnerState::Decode(job->result.volume.owner_state);
    if (!owner_state.has_value()) co_return std::move(owner_state).error();
    options.owner_state = *std::move(owner_state);
  }
  const mffs::VolumeCheck& volume = job->result.volume;
  job->records.NoteCheckpoint(*options.owner_state, !volume.recovery.corruptions.empty() || volume.lost_records > 0);
  ASSIGN_OR_CO_RETURN(job->state, co_await MailState::Load(&reader, &job->records, std::move(options), job->findings));
  job->result.log_entries = job->state->entries_replayed();
  const BodySource source(&reader, &job->records);
  CO_RETURN_IF_ERROR(CheckMailboxes(job, source));
  CheckQueues(job, source);
  CheckChunks(job);
  if (job->options.inspect) CO_RETURN_IF_ERROR(job->options.inspect(job->state.get()));
  job->state.reset();
  co_return base::Result<>();
}

}  // namespace

async::Task<base::Result<MailCheck>> CheckMail(mffs::BlockDevice* device, MailCheckOptions options,
                                               mffs::Findings* findings) {
  LogRecords records({.records_max = options.records_max,
                      .findings = findings,
                      .progress = [progress = options.progress](std::uint64_t done, std::uint64_t total) {
                        if (progress) progress("chunks", done, total);
                      }});
  mffs::ImageDevice image(co_await asio::this_coro::executor, device);
  CheckJob job{.device = &image,
               .options = std::move(options),
               .findings = findings,
               .records = std::move(records),
               .result = {},
               .state = nullptr};
  mffs::VolumeCheckOptions volume_options;
  volume_options.visit = [&job](const mffs::CheckedRecord& record) { job.records.Add(record); };
  volume_options.progress = [&job](std::uint64_t done, std::uint64_t total) { job.Progress("blocks", done, total); };
  ASSIGN_OR_CO_RETURN(job.result.volume, co_await mffs::CheckVolume(&image, std::move(volume_options), findings));
  CO_RETURN_IF_ERROR(co_await CheckLogs(&job));
  co_return std::move(job.result);
}

}  // namespace salvage
