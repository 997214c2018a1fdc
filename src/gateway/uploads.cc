#include "gateway/uploads.h"

#include <utility>

#include "async/hop.h"
#include "base/random.h"
#include "gateway/mail_parts.h"

namespace gateway {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using std::chrono::steady_clock;

namespace {

std::uint64_t NewUpload() {
  return base::SecureRandom64() | 1;
}

}  // namespace

// Lives as long as its mail.
class Uploads::Taker final : public replog::PartTaker {
 public:
  Taker(Uploads* uploads, replog::PartitionId partition)
      : uploads_(uploads), executor_(uploads->executor_), alive_(uploads->alive_), partition_(partition) {}
  Taker(const Taker&) = delete;
  Taker& operator=(const Taker&) = delete;
  ~Taker() override {
    if (upload_ == 0) return;
    async::PostTo(executor_, [uploads = uploads_, alive = alive_, upload = upload_] {
      if (!alive.expired()) uploads->Withdraw(upload);
    });
  }

  Task<void> Take(std::uint64_t offset, replog::BodyPieces::Views part) override {
    if (offset == 0 && upload_ == 0) upload_ = uploads_->Begin(partition_);
    return uploads_->TakePart(upload_, offset, part);
  }
  std::uint64_t upload() const { return upload_; }

 private:
  Uploads* const uploads_;
  const async::Executor executor_;
  const std::weak_ptr<bool> alive_;
  const replog::PartitionId partition_;
  std::uint64_t upload_ = 0;
};

Uploads::Uploads(async::Executor executor, replog::Log* log, Send send, LeaderOf leader_of)
    : executor_(executor),
      log_(log),
      send_(std::move(send)),
      leader_of_(std::move(leader_of)),
      answered_(executor),
      tasks_(executor, "uploads") {}

bool Uploads::IsTaken(const Result<std::string>& answer) {
  return answer && *answer == Answered(Result<>());
}

// ---- While the mail arrives ----

void Uploads::SendEarly(replog::BodyWriter* writer, replog::PartitionId partition) {
  writer->ShowPartsTo(std::make_unique<Taker>(this, partition));
}

std::uint64_t Uploads::Begin(replog::PartitionId partition) {
  const NodeNumber leader = leader_of_(partition);
  if (leader == kNobody || early_.size() >= kEarlyMax) return 0;
  const std::uint64_t upload = NewUpload();
  early_[upload] = {.leader = leader};
  return upload;
}

bool Uploads::IsUnderWay(std::uint64_t upload) const {
  const auto found = early_.find(upload);
  return found != early_.end() && found->second.is_under_way;
}

Task<void> Uploads::TakePart(std::uint64_t upload, std::uint64_t offset, replog::BodyPieces::Views part) {
  // Once a part was left out, none of those behind it waits or goes.
  const auto is_next = [this, upload, offset] { return early_.contains(upload) && early_.at(upload).end == offset; };
  const auto is_full = [this, upload] { return early_.at(upload).next_piece.size() >= kPieceBytesMax; };
  const auto end = steady_clock::now() + kPieceAwaitedMax;
  while (is_next() && is_full() && steady_clock::now() < end) co_await answered_.WaitFor(end - steady_clock::now());
  if (!is_next() || is_full() || tasks_.stopping()) co_return;
  Early& early = early_.at(upload);
  for (const std::string_view bytes : part) {
    early.next_piece += bytes;
    early.end += bytes.size();
  }
  if (!std::exchange(early.is_under_way, true)) tasks_.Spawn(SendPieces(upload));
}

Task<void> Uploads::SendPieces(std::uint64_t upload) {
  Early& early = early_.at(upload);  // It stays while this is under way.
  while (early.is_wanted && !early.next_piece.empty()) {
    std::string question = Encode({.upload = upload, .offset = early.bytes, .mail = early.next_piece, .arguments = {}});
    const std::size_t bytes = std::exchange(early.next_piece, {}).size();
    answered_.NotifyAll();
    if (!IsTaken(co_await send_(early.leader, std::move(question)))) early.is_wanted = false;
    early.bytes += bytes;
  }
  early.is_under_way = false;
  if (!early.is_wanted) Withdraw(upload);
  answered_.NotifyAll();
}

void Uploads::Withdraw(std::uint64_t upload) {
  const auto found = early_.find(upload);
  if (found == early_.end()) return;
  found->second.is_wanted = false;
  // The word would find nothing at a leader that is still writing the piece before it.
  if (found->second.is_under_way) return;
  tasks_.Spawn(TellOfWithdrawal(found->second.leader, upload));
  early_.erase(found);
}

// One that does not hear it lets go a minute later.
Task<void> Uploads::TellOfWithdrawal(NodeNumber leader, std::uint64_t upload) {
  base::Ignore(co_await send_(leader, Encode({.upload = upload, .offset = kNoOffset, .mail = {}, .arguments = {}})));
}

// ---- When the call is made ----

Task<Result<std::string>> Uploads::Complete(NodeNumber leader, const replog::Body* body, Question* question) {
  const auto* const taker = dynamic_cast<const Taker*>(body->part_taker());
  const std::uint64_t upload = taker != nullptr ? taker->upload() : 0;
  if (const auto found = early_.find(upload); found != early_.end() && found->second.leader != leader) Withdraw(upload);
  const auto is_wanted = [this, upload] { return early_.contains(upload) && early_.at(upload).is_wanted; };
  while (is_wanted() && IsUnderWay(upload)) co_await answered_.Wait();
  if (is_wanted()) {
    question->upload = upload;
    question->offset = early_.extract(upload).mapped().bytes;
    Result<std::string> answer = co_await SendRest(leader, body, question);
    // A refusal may mean that the leader has waited too long for the rest.
    if (!answer || IsTaken(answer)) co_return answer;
  }
  question->upload = NewUpload();
  question->offset = 0;
  co_return co_await SendRest(leader, body, question);
}

Task<Result<std::string>> Uploads::SendRest(NodeNumber leader, const replog::Body* body, Question* question) {
  for (;;) {
    Result<std::string> bytes = std::string();
    if (question->offset < body->size_bytes()) {
      bytes = co_await ReadParts(log_, body, question->offset, kPieceBytesMax);
      if (bytes && bytes->empty()) bytes = Error(Errc::kCorrupt, "a mail in parts ends early");
      if (!bytes) co_return Refusal(std::move(bytes).error());
    }
    const Question piece{.need = question->need,
                         .upload = question->upload,
                         .offset = question->offset,
                         .mail = *bytes,
                         .arguments = {}};
    Result<std::string> answer = co_await send_(leader, Encode(piece));
    if (!answer) co_return Error(Errc::kBusy, answer.error().message());
    question->offset += bytes->size();
    // A refusal reads the same whatever the call would have given.
    if (!IsTaken(answer) || question->offset == body->size_bytes()) co_return answer;
  }
}

}  // namespace gateway
