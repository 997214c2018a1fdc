#include "replog/body.h"

#include <algorithm>
#include <cstring>
#include <utility>
#include <vector>

#include "async/hop.h"
#include "base/check.h"
#include "replog/body_state.h"
#include "replog/chunks/chunk_store.h"
#include "replog/engine.h"
#include "replog/packing/packer.h"

namespace replog {

void Abandon(const std::weak_ptr<OpenBodies>& registry, std::shared_ptr<OpenBody> open) {
  const auto bodies = open != nullptr ? registry.lock() : nullptr;
  if (bodies == nullptr) return;
  async::PostTo(bodies->executor(), [bodies, open = std::move(open)] { bodies->Abandon(open.get()); });
}

base::Result<std::shared_ptr<OpenBody>> OpenParts(Context* context, BodyId name) {
  if (context->open_bodies->Contains(name) || context->part_bodies.Contains(name)) {
    return base::Error(base::Errc::kBusy, "another copy of this mail is coming, or here");
  }
  return context->open_bodies->Open(name);
}

Body::State::~State() {
  Abandon(registry, std::move(open));
}

Body::Body() = default;
Body::Body(Body&&) noexcept = default;
Body& Body::operator=(Body&&) noexcept = default;
Body::~Body() = default;

Body Body::Of(std::shared_ptr<const SharedMessage> message) {
  Body body;
  body.state_ = std::make_shared<State>();
  State& state = *body.state_;
  state.size_bytes = message->name().size_bytes;
  const std::vector<PackedExtent>& extents = message->extents();
  if (extents.size() == 1) {
    state.packed = {message, &extents.front()};
    state.checksum = extents.front().checksum;
  } else {
    std::vector<Extent> parts;
    parts.reserve(extents.size());
    for (const PackedExtent& one : extents)
      parts.push_back({.location = {}, .bytes = one.bytes, .checksum = one.checksum});
    state.checksum = DigestOf(parts);
  }
  state.shared = std::move(message);
  return body;
}

std::shared_ptr<const SharedMessage> Body::shared() const {
  return state_ == nullptr ? nullptr : state_->shared;
}

Body Body::Share() const {
  Body shared;
  shared.state_ = state_;
  return shared;
}

void Body::Compress() {
  if (state_ == nullptr || !std::exchange(state_->may_compress, false) || state_->size_bytes >= kCompressedAtOnceBelow)
    return;
  const BodyPieces::Views pieces = state_->pieces.views();
  std::string joined;
  if (!pieces[1].empty()) {
    joined.reserve(state_->size_bytes);
    for (const std::string_view piece : pieces) joined += piece;
  }
  const std::string_view mail = joined.empty() ? pieces[0] : joined;
  // The background pass shares attachments, and only looks at plain records.
  if (HasLargeAttachment(mail)) return;
  std::optional<PackedExtent> packed = CompressExtent(mail);
  if (!packed.has_value()) return;
  state_->checksum = packed->checksum;
  state_->packed = std::make_shared<const PackedExtent>(*std::move(packed));
}

bool Body::is_in_log() const {
  return state_ != nullptr && state_->is_in_log;
}

std::uint64_t Body::size_bytes() const {
  return state_ == nullptr ? 0 : state_->size_bytes;
}

bool Body::has_parts() const {
  return state_ != nullptr && (state_->open != nullptr || (state_->shared != nullptr && state_->packed == nullptr));
}

BodyPieces::Views Body::in_memory() const {
  if (state_ == nullptr || has_parts()) return {};
  return state_->shared != nullptr ? BodyPieces::Views{state_->shared->start()} : state_->pieces.views();
}

std::shared_ptr<const PackedExtent> Body::packed() const {
  return state_ == nullptr ? nullptr : state_->packed;
}

std::uint32_t Body::Digest() const {
  if (state_ == nullptr) return 0;
  if (state_->open != nullptr) return DigestOf(state_->open->extents);
  if (!state_->checksum.has_value()) state_->checksum = state_->pieces.Checksum();
  return *state_->checksum;
}

std::string Body::CopyHead() const {
  if (state_ == nullptr) return "";
  if (state_->shared != nullptr) return state_->shared->start().substr(0, BodyPieces::kHeadBytes);
  return state_->open == nullptr ? state_->pieces.CopyHead() : state_->open->head.CopyHead();
}

const PartTaker* Body::part_taker() const {
  return state_ == nullptr ? nullptr : state_->taker.get();
}

// ---- BodyWriter ----

struct BodyWriter::State {
  static constexpr std::uint32_t kPartsInFlightMax = 2;

  State(Log::Engine* log, mffs::Stream to, mffs::Need whose)
      : context(log->context()), waiting_copies(log->waiting_copies()), stream(to), need(whose) {}
  State(const State&) = delete;
  State& operator=(const State&) = delete;
  ~State() { Abandon(registry, std::move(open)); }

  std::span<char> Space();
  std::uint32_t NextBytes();
  bool is_full_part() const { return pieces.size_bytes() == kPartBytes; }
  async::Task<base::Result<>> WritePart(BodyPieces* part, std::uint32_t in_flight_max);
  async::Task<base::Result<>> WriteHeld(std::size_t count, std::uint32_t in_flight_max);
  // On the log's shard.
  base::Result<> AdmitPart(std::uint64_t stored_bytes);
  base::Result<> FlushPart(BodyPieces* part);
  async::Task<base::Result<>> FlushAndWait(BodyPieces* part, std::uint32_t in_flight_max);

  Context* context;
  const WaitingCopies* waiting_copies;
  mffs::Stream stream;
  mffs::Need need;
  BodyPieces pieces;             // What is not in a part yet.
  std::vector<BodyPieces> held;  // Full parts before that.
  std::move_only_function<bool(std::uint64_t)> may_hold;
  std::uint64_t expected_bytes = mffs::BufferPool::kSmallBytes;
  std::uint64_t size_bytes = 0;
  std::uint64_t packed_bytes = 0;  // Appended since the last wait for the disk.
  BodyId name;                     // 0: a new one.
  std::shared_ptr<OpenBody> open;
  std::weak_ptr<OpenBodies> registry;
  std::unique_ptr<PartTaker> taker;
};

std::span<char> BodyWriter::State::Space() {
  mffs::Buffer& buffer = pieces.last();
  // The last buffer of a part may be larger than what the part lacks.
  return {buffer.data() + buffer.size(), std::min(buffer.capacity() - buffer.size(), kPartBytes - pieces.size_bytes())};
}

// How large the next buffer must be.
std::uint32_t BodyWriter::State::NextBytes() {
  if (open != nullptr || !held.empty()) return kPartBytes;
  const std::uint32_t last_bytes = pieces.last().capacity();
  if (last_bytes != 0) {
    return last_bytes < mffs::BufferPool::kMediumBytes ? mffs::BufferPool::kMediumBytes : mffs::BufferPool::kLargeBytes;
  }
  // The first buffer of a mail in parts stays in memory: it need not be larger than the header.
  return expected_bytes > kPartBytes ? BodyPieces::kHeadBytes : static_cast<std::uint32_t>(expected_bytes);
}

base::Result<> BodyWriter::State::AdmitPart(std::uint64_t stored_bytes) {
  RETURN_IF_ERROR(context->volume->Admit(stream, stored_bytes, need));
  RETURN_IF_ERROR(waiting_copies->Admit(stream, need));
  if (open == nullptr) {
    ASSIGN_OR_RETURN(open, OpenParts(context, name));
    registry = context->open_bodies;
  }
  return {};
}

base::Result<> BodyWriter::State::FlushPart(BodyPieces* part) {
  RETURN_IF_ERROR(AdmitPart(part->size_bytes()));
  context->open_bodies->AppendPart(open, stream, std::exchange(*part, BodyPieces()));
  return {};
}

async::Task<base::Result<>> BodyWriter::State::FlushAndWait(BodyPieces* part, std::uint32_t in_flight_max) {
  if (part->size_bytes() > 0) {
    if (taker != nullptr) co_await taker->Take(open == nullptr ? 0 : open->extents.size() * kPartBytes, part->views());
    CO_RETURN_IF_ERROR(FlushPart(part));
  }
  while (open->in_flight > in_flight_max) co_await open->changed.Wait();
  if (open->error.has_value()) co_return base::Error(*open->error);
  co_return base::Result<>();
}

// Gives what was collected to the log, and returns when at most so many parts are on their way to the disk.
async::Task<base::Result<>> BodyWriter::State::WritePart(BodyPieces* part, std::uint32_t in_flight_max) {
  return async::WaitOn(context->executor, [this, part, in_flight_max] { return FlushAndWait(part, in_flight_max); });
}

// The first ones. Nothing more is held from here on.
async::Task<base::Result<>> BodyWriter::State::WriteHeld(std::size_t count, std::uint32_t in_flight_max) {
  may_hold = nullptr;
  for (; count > 0; --count) {
    CO_RETURN_IF_ERROR(co_await WritePart(&held.front(), in_flight_max));
    held.erase(held.begin());
  }
  co_return base::Result<>();
}

BodyWriter::BodyWriter(Log* log, mffs::Stream stream, mffs::Need need)
    : state_(std::make_unique<State>(log->engine_.get(), stream, need)) {}
BodyWriter::BodyWriter(BodyWriter&&) noexcept = default;
BodyWriter& BodyWriter::operator=(BodyWriter&&) noexcept = default;
BodyWriter::~BodyWriter() = default;

void BodyWriter::NameAs(BodyId id) {
  CHECK(state_->size_bytes == 0);
  state_->name = id;
}

void BodyWriter::Expect(std::uint64_t size_bytes) {
  CHECK(state_->size_bytes == 0);
  state_->expected_bytes = std::max<std::uint64_t>(size_bytes, mffs::BufferPool::kSmallBytes);
}

void BodyWriter::ShowPartsTo(std::unique_ptr<PartTaker> taker) {
  CHECK(state_->size_bytes == 0);
  state_->taker = std::move(taker);
}

void BodyWriter::HoldWhile(std::move_only_function<bool(std::uint64_t size_bytes)> may_hold) {
  CHECK(state_->open == nullptr);
  state_->may_hold = std::move(may_hold);
}

bool BodyWriter::holds_parts() const {
  return !state_->held.empty();
}

std::string_view BodyWriter::ReadHeld(std::uint64_t offset) const {
  CHECK(state_->open == nullptr);
  const std::uint64_t number = std::min<std::uint64_t>(offset / kPartBytes, state_->held.size());
  offset -= number * kPartBytes;
  for (const std::string_view view : (number < state_->held.size() ? state_->held[number] : state_->pieces).views()) {
    if (offset < view.size()) return view.substr(offset);
    offset -= view.size();
  }
  return {};
}

async::Task<base::Result<>> BodyWriter::WriteHeldPart() {
  CHECK(holds_parts());
  return state_->WriteHeld(1, 0);
}

bool BodyWriter::TryReserve() {
  State& s = *state_;
  if (!s.Space().empty()) return true;
  // A full part waits for the device in Reserve().
  if (s.is_full_part()) return false;
  mffs::Buffer next = s.context->pool->TryAcquire(s.NextBytes());
  if (next.capacity() == 0) return false;
  s.pieces.Add(std::move(next));
  return true;
}

async::Task<base::Result<>> BodyWriter::Reserve() {
  State* s = state_.get();
  if (s->is_full_part() && s->may_hold && s->may_hold(s->size_bytes))
    s->held.push_back(std::exchange(s->pieces, BodyPieces()));
  if (TryReserve()) co_return base::Result<>();
  // Nobody waits for memory with parts in his hands.
  if (s->is_full_part() || holds_parts())
    CO_RETURN_IF_ERROR(co_await s->WriteHeld(s->held.size(), State::kPartsInFlightMax));
  if (s->is_full_part()) CO_RETURN_IF_ERROR(co_await s->WritePart(&s->pieces, State::kPartsInFlightMax));
  if (TryReserve()) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(mffs::Buffer next, co_await s->context->pool->Acquire(s->NextBytes()));
  s->pieces.Add(std::move(next));
  co_return base::Result<>();
}

std::span<char> BodyWriter::Space() {
  return state_->Space();
}

void BodyWriter::Commit(std::size_t used_bytes) {
  CHECK(used_bytes <= Space().size());
  mffs::Buffer& buffer = state_->pieces.last();
  buffer.set_size(buffer.size() + static_cast<std::uint32_t>(used_bytes));
  state_->size_bytes += used_bytes;
}

async::Task<base::Result<>> BodyWriter::Write(std::string_view bytes) {
  while (!bytes.empty()) {
    if (Space().empty() && !TryReserve()) {
      CO_RETURN_IF_ERROR(co_await Reserve());
    }
    const std::span<char> space = Space();
    const std::size_t now = std::min(space.size(), bytes.size());
    std::memcpy(space.data(), bytes.data(), now);
    Commit(now);
    bytes.remove_prefix(now);
  }
  co_return base::Result<>();
}

async::Task<base::Result<>> BodyWriter::WritePackedPart(std::shared_ptr<const PackedExtent> extent) {
  State* s = state_.get();
  if (s->pieces.size_bytes() > 0) CO_RETURN_IF_ERROR(co_await s->FlushAndWait(&s->pieces, State::kPartsInFlightMax));
  const std::uint64_t stored_bytes = extent->record_bytes();
  CO_RETURN_IF_ERROR(s->AdmitPart(stored_bytes));
  s->size_bytes += extent->bytes;
  s->context->open_bodies->AppendPackedPart(s->open, s->stream, std::move(extent));
  // Parts that only refer to chunks are tiny, and share one flush.
  s->packed_bytes += stored_bytes;
  if (s->packed_bytes < kPartBytes) co_return base::Result<>();
  s->packed_bytes = 0;
  co_return co_await s->FlushAndWait(&s->pieces, State::kPartsInFlightMax);
}

std::uint64_t BodyWriter::size_bytes() const {
  return state_->size_bytes;
}

std::uint64_t BodyWriter::buffer_bytes() const {
  return state_->pieces.capacity_bytes() + (state_->open != nullptr ? BodyPieces::kHeadBytes : 0);
}

// A mail of just the size of a part may have come in parts, and then its copies are so too.
bool BodyWriter::is_small() const {
  return state_->open == nullptr && !holds_parts() && !(IsInParts(state_->name) && state_->size_bytes > 0);
}

Body BodyWriter::FinishSmall() {
  CHECK(is_small());
  Body body;
  if (state_->size_bytes == 0) return body;
  body.state_ = std::make_shared<Body::State>();
  body.state_->size_bytes = state_->size_bytes;
  body.state_->may_compress = state_->context->chunks->MayPack();
  body.state_->pieces = std::exchange(state_->pieces, BodyPieces());
  return body;
}

Body BodyWriter::FinishPacked(std::shared_ptr<const PackedExtent> extent) {
  CHECK(state_->open == nullptr && (state_->size_bytes == 0 || state_->size_bytes == extent->bytes));
  Body body;
  body.state_ = std::make_shared<Body::State>();
  body.state_->size_bytes = extent->bytes;
  if (state_->size_bytes == 0) body.state_->checksum = extent->checksum;
  body.state_->pieces = std::exchange(state_->pieces, BodyPieces());
  body.state_->packed = std::move(extent);
  return body;
}

async::Task<base::Result<Body>> BodyWriter::Finish() {
  if (is_small()) co_return FinishSmall();
  State* s = state_.get();
  // All at once: they are in memory anyway, and the disk would else wait for this thread between them.
  CO_RETURN_IF_ERROR(co_await s->WriteHeld(s->held.size(), static_cast<std::uint32_t>(s->held.size())));
  CO_RETURN_IF_ERROR(co_await s->WritePart(&s->pieces, 0));
  Body body;
  body.state_ = std::make_shared<Body::State>();
  body.state_->size_bytes = s->size_bytes;
  body.state_->open = std::move(s->open);
  body.state_->registry = s->registry;
  body.state_->taker = std::move(s->taker);
  co_return body;
}

}  // namespace replog
