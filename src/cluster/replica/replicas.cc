#include "cluster/replica/replicas.h"

#include <string_view>
#include <utility>

#include "cluster/replica/engine.h"
#include "replog/pins/proposal_gate.h"

namespace cluster::replica {

using async::Task;
using base::Result;
using replog::PartitionId;

Replicas::Replicas(async::Executor executor, raft::NodeId node, std::unique_ptr<raft::Core> core,
                   ReplicasOptions options)
    : engine_(std::make_unique<Engine>(executor, node, std::move(core), std::move(options))) {}
Replicas::~Replicas() = default;

Task<Result<>> Replicas::Start(replog::Log* log) {
  return engine_->Start(log);
}
void Replicas::BeginStop() {
  engine_->BeginStop();
}
Task<void> Replicas::Stop() {
  return engine_->Stop();
}

Task<Result<>> Replicas::Found(PartitionId partition, raft::Members members) {
  return engine_->Found(partition, std::move(members));
}
Task<Result<>> Replicas::Join(PartitionId partition, raft::MemberId self) {
  return engine_->Join(partition, self);
}
Task<Result<>> Replicas::Leave(PartitionId partition, base::WallTime now) {
  return engine_->Leave(partition, now);
}
std::vector<PartitionId> Replicas::Lost() const {
  return engine_->Lost();
}
std::map<PartitionId, base::WallTime> Replicas::Trash() const {
  return engine_->Trash();
}
Task<Result<>> Replicas::Erase(PartitionId partition) {
  return engine_->Erase(partition);
}
Task<Result<>> Replicas::Change(PartitionId partition, std::vector<raft::MemberChange> changes) {
  return engine_->Change(partition, std::move(changes));
}
void Replicas::HandOver(PartitionId partition, raft::NodeId to) {
  engine_->HandOver(partition, to);
}
void Replicas::Stand(PartitionId partition) {
  engine_->Stand(partition);
}
Task<Result<>> Replicas::GoOnAlone(PartitionId partition, std::uint64_t gap) {
  return engine_->BeginGroupAnew(partition, gap, std::nullopt);
}
Task<Result<>> Replicas::GoOnBehind(PartitionId partition, std::uint64_t gap, raft::MemberId voter) {
  return engine_->BeginGroupAnew(partition, gap, voter);
}
Task<void> Replicas::Renew() {
  return engine_->Renew();
}
Progress Replicas::progress() const {
  return engine_->progress();
}

void Replicas::SetCopiesMin(std::uint32_t copies) {
  engine_->SetCopiesMin(copies);
}
void Replicas::SetMoveRate(std::uint64_t bytes_per_second) {
  engine_->SetMoveRate(bytes_per_second);
}
void Replicas::SetVersion(std::uint32_t version) {
  engine_->SetVersion(version);
}
void Replicas::SetSlow(std::set<raft::NodeId> nodes) {
  engine_->SetSlow(std::move(nodes));
}
std::uint64_t Replicas::CountElections() const {
  return engine_->elections();
}
bool Replicas::LacksSecondCopy() const {
  return engine_->LacksSecondCopy();
}

Task<void> Replicas::AwaitNews(std::chrono::milliseconds most) {
  return engine_->AwaitNews(most);
}
bool Replicas::Reaches(raft::NodeId node) const {
  return engine_->Reaches(node);
}
bool Replicas::DiskHangs() const {
  return engine_->DiskHangs();
}
bool Replicas::LacksRoomAlone(PartitionId partition) const {
  return engine_->LacksRoomAlone(partition);
}
bool Replicas::DependsOnWitness(PartitionId partition) const {
  return engine_->DependsOnWitness(partition);
}
Health Replicas::HealthOf(PartitionId partition, raft::MemberId member) const {
  return engine_->HealthOf(partition, member);
}
raft::NodeId Replicas::node() const {
  return engine_->node();
}
Lead Replicas::LeadOf(PartitionId partition) const {
  const Copy* const copy = std::as_const(*engine_).Find(partition);
  return copy == nullptr ? Lead() : copy->lead;
}
raft::MemberId Replicas::SelfOf(PartitionId partition) const {
  const Copy* const copy = std::as_const(*engine_).Find(partition);
  return copy == nullptr ? raft::MemberId() : copy->note.member;
}
raft::Members Replicas::MembersOf(PartitionId partition) const {
  const Copy* const copy = std::as_const(*engine_).Find(partition);
  return copy == nullptr ? raft::Members() : copy->members;
}
std::optional<CopyEnd> Replicas::EndOf(PartitionId partition) const {
  const Copy* const copy = std::as_const(*engine_).Find(partition);
  return copy == nullptr ? std::nullopt : copy->EndIn(*engine_->log()->replicas().Of(partition));
}
std::uint64_t Replicas::TakeProposedBytes(PartitionId partition) {
  return engine_->TakeProposedBytes(partition);
}
std::vector<PartitionId> Replicas::partitions() const {
  std::vector<PartitionId> all;
  for (const auto& [partition, copy] : engine_->copies()) {
    if (copy.note.member != raft::MemberId()) all.push_back(partition);
  }
  return all;
}

Task<Result<>> Replicas::Confirm(PartitionId partition) {
  return engine_->Confirm(partition);
}

std::optional<CopyEnd> Replicas::CommitOf(PartitionId partition) const {
  return engine_->CommitOf(partition);
}
Task<bool> Replicas::AwaitCommit(PartitionId partition, CopyEnd commit, std::chrono::milliseconds most) {
  return engine_->AwaitCommit(partition, commit, most);
}

void Replicas::LinkOpened(peer::Link* link) {
  engine_->LinkOpened(link);
}
Task<void> Replicas::LinkClosed(peer::Link* link) {
  return engine_->LinkClosed(link);
}
bool Replicas::Take(peer::Link* link, peer::Event& event) {
  return engine_->Take(link, event);
}
void Replicas::FallSilent() {
  engine_->FallSilent();
}
void Replicas::Tick() {
  engine_->Tick();
}

Task<Result<replog::Committed>> Replicas::Propose(PartitionId partition, replog::Draft draft, replog::Until until) {
  const auto& outlives_lead = engine_->options().outlives_lead;
  if (!draft.body.has_parts() && outlives_lead && outlives_lead(partition, draft.type)) {
    return ProposeOrPassOn(partition, std::move(draft), until);
  }
  return engine_->Propose(partition, std::move(draft), until);
}

Task<Result<replog::Committed>> Replicas::ProposeOrPassOn(PartitionId partition, replog::Draft draft,
                                                          replog::Until until) {
  LateEntry late{.partition = partition, .type = draft.type, .cls = draft.cls, .meta = draft.meta, .mail = {}};
  for (const std::string_view piece : draft.body.in_memory()) late.mail += piece;
  Result<replog::Committed> committed = co_await engine_->Propose(partition, std::move(draft), until);
  const bool is_in_care = LeadOf(partition).is_ours && (serves_ || replog::IsOfNodeQueue(partition));
  if (committed.has_value() || is_in_care) co_return committed;
  ASSIGN_OR_CO_RETURN(const replog::Index index, co_await engine_->options().pass_on(std::move(late)));
  co_return replog::Committed{.epoch = {}, .index = index, .body = {}, .applied = {}};
}

Task<Result<replog::Index>> Replicas::ProposeLate(LateEntry entry) {
  const auto& outlives_lead = engine_->options().outlives_lead;
  if (!outlives_lead || !outlives_lead(entry.partition, entry.type)) {
    co_return base::Error(base::Errc::kInvalid, "such an entry is taken from no other node");
  }
  replog::Draft draft;
  draft.type = entry.type;
  draft.cls = entry.cls;
  draft.stream = mffs::Stream::kTransit;
  draft.need = mffs::Need::kAccepted;
  draft.meta = std::move(entry.meta);
  if (!entry.mail.empty()) {
    replog::BodyWriter writer(engine_->log(), draft.stream, draft.need);
    CO_RETURN_IF_ERROR(co_await writer.Write(entry.mail));
    ASSIGN_OR_CO_RETURN(draft.body, co_await writer.Finish());
  }
  // It does not come through Log::Propose, and a backup's cut must not have it without what it tells of.
  co_await engine_->log()->gate().Pass();
  ASSIGN_OR_CO_RETURN(const replog::Committed committed,
                      co_await engine_->Propose(entry.partition, std::move(draft), replog::Until::kApplied));
  co_return committed.index;
}

Result<> Replicas::Admit() const {
  if (serves_) return engine_->AdmitMail();
  return base::Error(base::Errc::kReadOnly,
                     "another node of the cluster is the coordinator now; see `posthorn cluster status`");
}
bool Replicas::AllNodesKnow(PartitionId partition, std::uint8_t type, std::uint8_t version) const {
  return engine_->AllNodesKnow(partition, type, std::string(1, static_cast<char>(version)));
}
bool Replicas::MayCut(PartitionId partition, replog::Index applied) {
  return engine_->MayCut(partition, applied);
}
Task<Result<>> Replicas::BeforeSnapshot(PartitionId partition, replog::Index index) {
  return engine_->BeforeSnapshot(partition, index);
}
void Replicas::SnapshotInForce(PartitionId partition, replog::Index index) {
  engine_->SnapshotInForce(partition, index);
}
Task<Result<std::string>> Replicas::Borrow(replog::MailPiece piece) {
  return engine_->Borrow(piece);
}
const replog::ChangeBodies& Replicas::change_bodies() const {
  return engine_->options().change_bodies;
}
replog::StateMachine* Replicas::notes() {
  return engine_->notes();
}

}  // namespace cluster::replica
