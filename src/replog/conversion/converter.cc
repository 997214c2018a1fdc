#include "replog/conversion/converter.h"

#include <algorithm>
#include <unordered_set>
#include <utility>

#include <sys/resource.h>
#include <unistd.h>

#include "base/log.h"
#include "mffs/format/format.h"
#include "replog/chunks/chunk_store.h"
#include "replog/context.h"
#include "replog/conversion/mail_lookup.h"
#include "replog/conversion/repacker.h"

namespace replog {
namespace {

constexpr int kConverterNiceness = 10;
constexpr std::size_t kGroupMailsMax = 256;
constexpr std::uint32_t kFailedLookupsMax = 10;
// A converted segment with less than this left in it is cleaned at once. The cleaner would wait until space is short.
constexpr std::uint32_t kCleanConvertedBelowPercent = 75;
// A step waits this often for room. After that its group is given up for now, so that no pins are held for long.
constexpr int kRoomChecksMax = 100;
constexpr std::chrono::milliseconds kRoomCheckInterval{50};

}  // namespace

Converter::Converter(Context* context, BodyReader* reader)
    : context_(context),
      reader_(reader),
      backlog_(options_.backlog_mails_max),
      group_ended_(context->executor),
      work_added_(context->executor),
      stopping_(context->executor),
      task_(context->executor, "log conversion") {}

void Converter::SetOptions(ConverterOptions options) {
  options_ = std::move(options);
  backlog_ = Backlog(options_.backlog_mails_max);
}

async::Task<base::Result<>> Converter::StartConversion() {
  if (!conversion_walk_.has_value()) {
    conversion_walk_.emplace(context_->volume, mffs::Lsn());
    last_damaged_ = BodyId();
    const mffs::Lsn now = context_->volume->Status().durable_lsn;
    conversion_ = {.until = now, .total_bytes = conversion_walk_->BytesAhead(now)};
  }
  conversion_.phase = ConversionPhase::kRunning;
  work_added_.NotifyAll();
  return context_->volume->Checkpoint();
}

async::Task<base::Result<>> Converter::StopConversion() {
  if (is_converting()) conversion_.phase = ConversionPhase::kStopped;
  return context_->volume->Checkpoint();
}

ConverterStatus Converter::Status() const {
  const std::uint64_t ahead = conversion_walk_.has_value() ? conversion_walk_->BytesAhead(conversion_.until) : 0;
  return {.conversion = conversion_,
          .done_bytes = conversion_.total_bytes - std::min(ahead, conversion_.total_bytes),
          .pending = std::max<std::uint64_t>(backlog_.size(), HasNewMail() ? 1 : 0),
          .converted = converted_,
          .obstacle = HasNewMail() || is_converting() ? obstacle_ : std::string(),
          .is_blocked = !obstacle_.empty() && is_blocked_};
}

// Each group looks its mails up anew, so only the one that is running can hold a released mail.
async::Task<void> Converter::AwaitGroup() {
  for (const std::uint64_t begun = groups_begun_; groups_ended_ < begun;) co_await group_ended_.Wait();
}

// --- For the log ---

void Converter::Load() {
  // Mail that comes while packing is switched off counts as existing mail later.
  if (!context_->options.converts_mail) context_->converter_state.clear();
  const std::optional<ConverterState> state = ConverterState::Decode(context_->converter_state);
  if (!state.has_value()) return;
  search_.emplace(context_->volume, state->pending_after);
  if (!search_->Current().has_value()) search_.reset();
  conversion_ = state->conversion;
  if (is_converting() || conversion_.phase == ConversionPhase::kStopped) {
    conversion_walk_.emplace(context_->volume, conversion_.after);
  }
}

void Converter::Start() {
  if (!context_->options.converts_mail) return;
  if (context_->options.workers != nullptr) {
    worker_.emplace(async::WorkerPool::Options{.name = "convert"});
    worker_->Post([] { ::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), kConverterNiceness); });
  }
  task_.Spawn(Loop());
}

// The task ends by itself: a replacement that was cancelled would leave records behind that nobody knows.
async::Task<void> Converter::Stop() {
  work_added_.NotifyAll();
  stopping_.NotifyAll();
  return task_.Join();
}

// Also while packing is not allowed: the first replicas reach a node that has just joined before it knows that it is.
void Converter::Appended(const mffs::RecordView& record) {
  if (!context_->options.converts_mail || record.is_copy) return;
  const std::optional<PlainMail> mail = PlainMail::Of(record);
  if (!mail.has_value()) return;
  if (!HasNewMail()) work_added_.NotifyAll();
  backlog_.Add(*mail);
}

void Converter::Save() {
  if (!context_->options.converts_mail) return;
  const mffs::Lsn searched = search_.has_value() ? search_->after() : context_->volume->Status().durable_lsn;
  const ConverterState state{.pending_after = backlog_.NeededAfter(searched), .conversion = conversion_};
  context_->converter_state = state.Encode();
}

// --- What is done next ---

async::Task<void> Converter::Loop() {
  // The first clients of a node that has just started go first.
  if (HasNewMail() || is_converting()) co_await Pause(options_.delay);
  while (!context_->stopping) {
    if (!HasNewMail() && !is_converting()) {
      co_await work_added_.Wait();
      continue;
    }
    if (!CanSearch() && !is_converting()) co_await Pause(options_.delay);
    const base::Result<> result = co_await RunRound();
    NoteOutcome(result);
    if (!obstacle_.empty()) co_await Pause(options_.retry_pause);
  }
}

async::Task<base::Result<>> Converter::RunRound() {
  CO_RETURN_IF_ERROR(CheckAllowed());
  base::Result<> packed = co_await PackBacklog();
  if (packed.has_value() && CanSearch()) packed = co_await SearchNextSegment();
  // A conversion finds room where new mail does not, and makes room for that.
  const bool may_go_on = packed.has_value() || packed.error().code() == base::Errc::kNoSpace;
  if (!may_go_on || !is_converting()) co_return packed;
  co_return co_await ConvertNextSegment();
}

async::Task<base::Result<>> Converter::PackBacklog() {
  for (std::size_t left = backlog_.size(); left > 0;) {
    const std::vector<PlainMail> group = backlog_.Begin(std::min(left, kGroupMailsMax));
    ASSIGN_OR_CO_RETURN(const std::vector<PlainMail> again, co_await PackGroup(group, Purpose::kNewMail));
    backlog_.Pop(group.size());
    for (const PlainMail& mail : again) backlog_.Add(mail);
    left -= group.size();
  }
  co_return base::Result<>();
}

async::Task<base::Result<>> Converter::SearchNextSegment() {
  if (!search_.has_value()) search_.emplace(context_->volume, backlog_.TakeUnknown().value_or(mffs::Lsn()));
  const std::optional<mffs::UsedSegment> segment = search_->Current();
  if (!segment.has_value()) {
    search_.reset();
    co_return base::Result<>();
  }
  CO_RETURN_IF_ERROR(co_await PackSegment(segment->number, Purpose::kNewMail));
  search_->Advance();
  co_return base::Result<>();
}

async::Task<base::Result<>> Converter::ConvertNextSegment() {
  const std::optional<mffs::UsedSegment> segment = conversion_walk_->Current();
  if (!segment.has_value()) co_return co_await FinishConversion();
  CO_RETURN_IF_ERROR(co_await PackSegment(segment->number, Purpose::kConversion));
  // If that is not possible now, the cleaner takes the segment when its space is needed.
  base::Ignore(co_await context_->volume->Clean(segment->number, kCleanConvertedBelowPercent));
  conversion_walk_->Advance();
  conversion_.after = conversion_walk_->after();
  co_return base::Result<>();
}

async::Task<base::Result<>> Converter::FinishConversion() {
  conversion_walk_.reset();
  conversion_.phase = ConversionPhase::kDone;
  base::LogInfo("conversion_done", {{"converted", conversion_.converted}, {"damaged", conversion_.damaged}});
  return context_->volume->Checkpoint();
}

// --- Packing ---

async::Task<base::Result<>> Converter::PackSegment(std::uint32_t segment, Purpose purpose) {
  CO_RETURN_IF_ERROR(co_await AwaitTurn(purpose));
  std::vector<PlainMail> mails;
  std::unordered_set<BodyId> in_parts{last_damaged_};
  const auto collect = [&mails, &in_parts](const mffs::RecordView& record) {
    const std::optional<PlainMail> mail = PlainMail::Of(record);
    if (mail.has_value() && (!IsInParts(mail->body) || in_parts.insert(mail->body).second)) mails.push_back(*mail);
    return base::Result<>();
  };
  CO_RETURN_IF_ERROR(co_await context_->volume->ScanSegment(segment, collect));
  for (PlainMail& mail : mails) mail.is_of_conversion = purpose == Purpose::kConversion;
  for (std::span<const PlainMail> rest(mails); !rest.empty();) {
    const auto group = rest.first(std::min(rest.size(), kGroupMailsMax));
    rest = rest.subspan(group.size());
    ASSIGN_OR_CO_RETURN(std::vector<PlainMail> again, co_await PackGroup(group, purpose));
    for (PlainMail& mail : again) {
      // With its own LSN, an existing mail would make the next start search all that was written since.
      if (mail.is_of_conversion) mail.after = context_->volume->Status().durable_lsn;
      backlog_.Add(mail);
    }
  }
  co_return base::Result<>();
}

async::Task<base::Result<std::vector<PlainMail>>> Converter::PackGroup(std::span<const PlainMail> mails,
                                                                       Purpose purpose) {
  std::vector<PlainMail> again;
  std::vector<PlainMail> found;
  std::vector<BodyRef> bodies;
  // Lookups may all end without a wait.
  co_await asio::post(context_->executor, async::use_task);
  groups_begun_ += 1;
  for (PlainMail mail : mails) {
    MailLookup lookup = co_await LookUpMail(context_, mail);
    const bool may_retry = lookup.result == MailLookup::Result::kUnknown && ++mail.failed_lookups < kFailedLookupsMax;
    if (may_retry || lookup.result == MailLookup::Result::kNotYet) again.push_back(mail);
    if (lookup.result != MailLookup::Result::kPlain) continue;
    found.push_back(mail);
    bodies.push_back(std::move(lookup.body));
  }
  const mffs::Need need = purpose == Purpose::kConversion ? mffs::Need::kState : mffs::Need::kAccepted;
  Repacker repacker(context_, reader_, worker_.has_value() ? &*worker_ : nullptr, std::move(bodies), need);
  const base::Result<> result = co_await RunSteps(&repacker, purpose);
  groups_ended_ += 1;
  group_ended_.NotifyAll();
  for (std::size_t i = 0; i < found.size(); ++i) {
    const Repacker::Outcome outcome = repacker.OutcomeOf(i);
    if (outcome == Repacker::Outcome::kConverted) CountConverted(found[i]);
    // After an error the whole group is tried again, and meets its damage again.
    if (outcome == Repacker::Outcome::kDamaged && result.has_value()) CountDamaged(found[i]);
    if (outcome == Repacker::Outcome::kMoved && ++found[i].failed_lookups < kFailedLookupsMax)
      again.push_back(found[i]);
  }
  CO_RETURN_IF_ERROR(result);
  co_return again;
}

void Converter::CountConverted(const PlainMail& mail) {
  converted_ += 1;
  if (mail.is_of_conversion) conversion_.converted += 1;
}

void Converter::CountDamaged(const PlainMail& mail) {
  if (!mail.is_of_conversion) return;
  conversion_.damaged += 1;
  if (IsInParts(mail.body)) last_damaged_ = mail.body;
}

async::Task<base::Result<>> Converter::RunSteps(Repacker* repacker, Purpose purpose) {
  while (!repacker->is_done()) {
    CO_RETURN_IF_ERROR(co_await AwaitTurn(purpose));
    CO_RETURN_IF_ERROR(co_await repacker->Step());
  }
  co_return base::Result<>();
}

// --- Yielding to mail ---

async::Task<base::Result<>> Converter::AwaitTurn(Purpose purpose) {
  if (options_.is_busy && options_.is_busy()) co_await Pause(options_.delay);
  for (int checks = 1;; ++checks) {
    if (context_->stopping || (purpose == Purpose::kConversion && !is_converting())) {
      co_return base::Error(base::Errc::kClosed, "it was stopped");
    }
    base::Result<> room = CheckRoom(purpose);
    if (room.has_value() || room.error().code() != base::Errc::kBusy || checks == kRoomChecksMax) co_return room;
    co_await Pause(kRoomCheckInterval);
  }
}

base::Result<> Converter::CheckAllowed() const {
  if (context_->latched.has_value()) return base::Error(*context_->latched);
  if (!context_->chunks->MayPack()) {
    return base::Error(base::Errc::kUnsupported, "packing has not begun, or the chunk index cannot be written");
  }
  return {};
}

base::Result<> Converter::CheckRoom(Purpose purpose) {
  RETURN_IF_ERROR(CheckAllowed());
  if (context_->HasManyMoves()) {
    context_->snapshot_wanted(nullptr);
    return base::Error(base::Errc::kBusy, "snapshots have to record the new places of converted mail first");
  }
  RETURN_IF_ERROR(context_->volume->AdmitRewrite());
  if (purpose == Purpose::kConversion) return {};
  // Without a command, nothing is borrowed from the room that users' changes need.
  return context_->volume->Admit(mffs::Stream::kCold, mffs::kBlockBytesMax, mffs::Need::kAccepted);
}

// Lack of room and of time is normal, and has its own warnings.
void Converter::NoteOutcome(const base::Result<>& result) {
  if (result.has_value() || result.error().code() == base::Errc::kClosed) return obstacle_.clear();
  const base::Errc code = result.error().code();
  if (obstacle_.empty() && (code == base::Errc::kIo || code == base::Errc::kTimeout || code == base::Errc::kCorrupt)) {
    base::LogWarning("conversion_failed",
                     {{"error", result.error().message()}, {"do", "it is retried; look at the disk's own error log"}});
  }
  obstacle_ = result.error().message();
  is_blocked_ = code != base::Errc::kNoSpace && code != base::Errc::kBusy;
}

async::Task<void> Converter::Pause(std::chrono::milliseconds duration) {
  if (!context_->stopping) co_await stopping_.WaitFor(duration);
}

}  // namespace replog
