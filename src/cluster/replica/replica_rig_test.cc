#include "cluster/replica/replica_rig.h"

#include <algorithm>
#include <deque>
#include <variant>

#include <gtest/gtest.h>

#include "base/base64.h"
#include "base/check.h"
#include "base/crc32c.h"
#include "base/random.h"
#include "mffs/format/superblock.h"
#include "replog/chunks/chunk_store.h"
#include "replog/conversion/converter.h"
#include "replog/packing/extent_record.h"
#include "replog/shared_messages.h"

namespace cluster::replica {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using replog::Index;
using replog::PartitionId;

namespace {

constexpr std::uint64_t kClusterId = 7;
constexpr std::uint64_t kDeviceBytes = 40u << 20;
constexpr int kStepsMax = 600;
constexpr std::size_t kKeeperPieceBytes = 100'000;

const peer::Authority& TestAuthority() {
  static const peer::Authority authority = peer::Authority::Make(kClusterId);
  return authority;
}

std::unique_ptr<peer::Credentials> CredentialsOf(raft::NodeId node) {
  const peer::KeyRequest made = peer::MakeKeyRequest();
  return *peer::Credentials::OfNode({.certificate = *TestAuthority().Certify(made.request, node),
                                     .key = made.key,
                                     .authority = TestAuthority().certificate()});
}

ReplicasOptions OptionsFor(const MachineKind& machines) {
  // Their threads take real time, in which any number of the rig's ticks may pass.
  if (machines.make) return {.driver = {}, .change_bodies = machines.change_bodies, .apply_ticks_max = UINT32_MAX};
  const auto version_of = [](PartitionId, std::uint8_t, std::string_view meta) {
    return meta == Keeper::kNameOfVersion2 ? 2u : 1u;
  };
  return {.driver = {}, .change_bodies = Keeper::ChangeBodies, .version_of = version_of, .resume_ticks_max = 400};
}

Task<Result<std::string>> ReadOfText(const std::string* text, std::uint64_t offset, std::uint64_t size) {
  co_return text->substr(offset, size);
}

}  // namespace

// --- Keeper ---

void Keeper::Apply(const replog::EntryView& entry, std::function<void(Result<std::string>)> done) {
  State& state = states[entry.partition];
  CHECK(entry.index > state.reached);
  state.reached = entry.index;
  std::string seen;
  base::Encoder e(seen);
  e.U64(entry.index.value());
  e.U8(entry.type);
  e.Text(entry.meta);
  e.U64(entry.body.id.value());
  e.U64(entry.body.size_bytes);
  state.digest = base::Crc32c(base::AsBytes(seen), state.digest);
  const auto first = digests_->try_emplace({entry.partition, entry.index}, state.digest).first;
  EXPECT_EQ(first->second, state.digest) << "members differ at entry " << entry.index.value();
  if (entry.type == kPut) {
    state.kept[entry.index] = {std::string(entry.meta), entry.body};
  } else if (const auto found = state.kept.find(Index(std::stoull(std::string(entry.meta))));
             found != state.kept.end()) {
    log_->ReleaseBody(entry.partition, found->second.body);
    state.kept.erase(found);
  }
  if (holds_) return held_.push_back(std::move(done));
  done("applied");
}

void Keeper::Hold(bool holds) {
  holds_ = holds;
  for (const auto& done : std::exchange(held_, {})) done("applied");
}

void Keeper::BodiesMoved(PartitionId partition, std::vector<BodyMove> moves) {
  for (const BodyMove& move : moves) {
    for (auto& [index, kept] : states[partition].kept) {
      if (kept.body.id != move.body || move.part >= kept.body.extents.size()) continue;
      if (kept.body.extents[move.part] == move.from) kept.body.extents[move.part] = move.to;
    }
  }
}

Task<std::optional<replog::BodyRef>> Keeper::FindBody(PartitionId partition, replog::BodyId body) {
  for (const auto& [index, kept] : states[partition].kept) {
    if (kept.body.id == body) co_return kept.body;
  }
  co_return std::nullopt;
}

Task<Result<Index>> Keeper::WriteSnapshot(PartitionId partition, replog::SnapshotWriter* writer) {
  const State state = states[partition];
  std::string piece;
  base::Encoder e(piece);
  e.U64(state.reached.value());
  e.U32(state.digest);
  const std::string head = piece;
  for (const auto& [index, kept] : state.kept) {
    if (piece.size() > kKeeperPieceBytes) CO_RETURN_IF_ERROR(co_await writer->Write(std::exchange(piece, head)));
    e.U64(index.value());
    e.Text(kept.name);
    kept.body.EncodeTo(e);
  }
  CO_RETURN_IF_ERROR(co_await writer->Write(std::move(piece)));
  co_return state.reached;
}

Result<std::string> Keeper::ChangeBodies(PartitionId, std::string_view piece, const replog::BodyChange& change) {
  base::Decoder in(piece);
  std::string changed;
  base::Encoder out(changed);
  out.U64(in.U64());
  out.U32(in.U32());
  while (in.remaining() > 0) {
    out.U64(in.U64());
    out.Text(in.Text());
    replog::BodyRef body = replog::BodyRef::DecodeFrom(in);
    change(body);
    body.EncodeTo(out);
  }
  return changed;
}

bool Keeper::BeginSnapshot(PartitionId partition, Index) {
  states[partition] = State();
  return true;
}

Result<> Keeper::LoadSnapshotPiece(PartitionId partition, std::string_view piece) {
  State& state = states[partition];
  base::Decoder in(piece);
  state.reached = Index(in.U64());
  state.digest = in.U32();
  while (in.remaining() > 0) {
    const Index index(in.U64());
    Kept kept;
    kept.name = in.Text();
    kept.body = replog::BodyRef::DecodeFrom(in);
    state.kept[index] = std::move(kept);
  }
  if (!in.ok()) return Error(Errc::kCorrupt, "a piece cannot be read");
  return {};
}

// --- Links ---

// The link between two nodes, both of its ends.
class ClusterRig::Cable {
 public:
  Cable(async::Executor executor, net::DeadlineSweep* sweep, async::TaskGroup* tasks, Site* a, Site* b) {
    auto pair = net::MemoryConnection::MakePair(executor, sweep);
    ends_[0].Connect(executor, std::move(pair.client), peer::Side::kConnected, a, b->id);
    ends_[1].Connect(executor, std::move(pair.server), peer::Side::kAccepted, b, raft::NodeId());
    for (End& end : ends_) tasks->Spawn(end.RunLink());
  }

  void Announce() {
    for (End& end : ends_) {
      if (end.link->IsOpen() && end.site->replicas != nullptr) end.site->replicas->LinkOpened(&*end.link);
    }
  }
  void Close() {
    for (End& end : ends_) end.link->Close();
  }
  void Throttle(const Site* to, std::optional<std::uint64_t> bytes) {
    End& end = ends_[ends_[0].site == to ? 0 : 1];
    end.bytes_allowed = bytes;
    for (peer::Event& event : std::exchange(end.held, {})) end.Take(std::move(event));
  }
  bool HasEnded() const { return ends_[0].has_ended && ends_[1].has_ended; }
  Task<void> Forget() {
    for (End& end : ends_) {
      if (end.site->replicas != nullptr) co_await end.site->replicas->LinkClosed(&*end.link);
    }
  }

 private:
  struct End final : peer::LinkUser {
    void Connect(async::Executor executor, std::unique_ptr<net::Connection> connection, peer::Side side, Site* of,
                 raft::NodeId expected) {
      site = of;
      link.emplace(executor, std::move(connection), *of->credentials, side, expected, *this);
    }
    Task<void> RunLink() {
      base::Ignore(co_await link->Run());
      has_ended = true;
    }
    peer::Hello OurHello() override { return {.cluster = kClusterId, .greeting = {}}; }
    Task<peer::Verdict> Meet(raft::NodeId, peer::Hello) override { co_return peer::Verdict(); }
    Task<peer::JoinAnswer> Admit(peer::JoinRequest) override { co_return peer::JoinAnswer{.refusal = "no"}; }
    void Take(peer::Event event) override {
      if (bytes_allowed == 0u && !std::holds_alternative<peer::MessageCame>(event))
        return held.push_back(std::move(event));
      if (const auto* const data = std::get_if<peer::DataCame>(&event)) {
        site->received_bytes[link->peer().value()] += data->bytes.size();
        if (bytes_allowed.has_value()) *bytes_allowed -= std::min<std::uint64_t>(*bytes_allowed, data->bytes.size());
      }
      if (site->replicas != nullptr && site->is_up()) site->replicas->Take(&*link, event);
    }

    Site* site = nullptr;
    std::optional<peer::Link> link;
    std::optional<std::uint64_t> bytes_allowed;
    std::deque<peer::Event> held;
    bool has_ended = false;
  };

  End ends_[2];
};

// --- The cluster ---

ClusterRig::ClusterRig(std::uint32_t nodes, std::uint64_t seed, std::function<std::unique_ptr<raft::Core>()> cores,
                       MachineKind machines)
    : seed_(seed),
      cores_(std::move(cores)),
      machines_(std::move(machines)),
      sweep_(context_.get_executor(), &clock_),
      tasks_(context_.get_executor(), "cluster rig") {
  for (std::uint32_t n = 1; n <= nodes; ++n) {
    auto site = std::make_unique<Site>();
    site->id = raft::NodeId(n);
    site->credentials = CredentialsOf(site->id);
    sites_.push_back(std::move(site));
  }
  for (std::uint32_t n = 1; n <= nodes; ++n) Start(n);
}

ClusterRig::~ClusterRig() {
  for (std::uint32_t n = 1; n <= size(); ++n) {
    if (at(n).is_up()) CutPower(n);
  }
  Run(tasks_.Stop());
}

void ClusterRig::Start(std::uint32_t node) {
  CHECK(TryStart(node).has_value());
}

Result<> ClusterRig::TryStart(std::uint32_t node) {
  Site& site = at(node);
  const bool is_new = !site.image.has_value();
  mffs::SimImage image = is_new ? mffs::SimImage(kDeviceBytes) : *std::exchange(site.image, std::nullopt);
  mffs::SimDevice::Options options;
  options.on_power_cut = [this, &site] {
    asio::post(context_, [&site] {
      if (site.device != nullptr && site.device->PowerWasCut()) site.device->FailWhatWasCut();
    });
  };
  site.device = std::make_unique<mffs::SimDevice>(context_.get_executor(), std::move(image), options);
  site.pool =
      std::make_unique<mffs::BufferPool>(context_.get_executor(), mffs::BufferPool::Options{.budget_bytes = 32u << 20});
  Result<> started = Run(StartTask(&site, is_new));
  CHECK(site.is_up());
  if (!started.has_value()) CutPower(node);
  for (std::uint32_t other = 1; started.has_value() && other <= size(); ++other) {
    if (other != node && at(other).is_up()) Mend(node, other);
  }
  return started;
}

Task<Result<>> ClusterRig::StartTask(Site* site, bool is_new) {
  if (is_new) CO_RETURN_IF_ERROR(co_await mffs::Volume::Format(site->device.get(), {.segment_bytes = 1u << 20}));
  ASSIGN_OR_CO_RETURN(site->volume, co_await mffs::Volume::Open(site->device.get(), &clock_, {}));
  std::unique_ptr<raft::Core> core = cores_();
  core->SeedElections(seed_);
  site->replicas =
      std::make_unique<Replicas>(context_.get_executor(), site->id, std::move(core), OptionsFor(machines_));
  // Removed mail may take as little room as the log allows: a 64th of the volume.
  replog::LogOptions options{
      .mailbox_partitions = 4, .queue_partitions = 2, .releasable_bytes_max = 0, .replicator = site->replicas.get()};
  options.packs = site->packs != Packs::kNothing;
  options.converts_mail = site->packs == Packs::kAll;
  options.chunk_cache_bytes_max = 0;  // It would hide damage.
  site->replicas->SetVersion(1);
  auto log = std::make_unique<replog::Log>(context_.get_executor(), site->volume.get(), site->pool.get(),
                                           &site->coordinator, options);
  // A step of the rig takes about a millisecond.
  log->converter().SetOptions({.delay = std::chrono::milliseconds(5), .retry_pause = std::chrono::milliseconds(5)});
  Result<> started;
  if (machines_.make) {
    site->machines = machines_.make(site->id, context_.get_executor(), log.get(), &clock_);
    started = co_await log->Recover(site->machines->mailboxes(), site->machines->queues());
  } else {
    site->keeper = std::make_unique<Keeper>(log.get(), &digests_);
    started = co_await log->Recover(site->keeper.get(), site->keeper.get());
  }
  if (started.has_value()) started = co_await site->replicas->Start(log.get());
  site->log = std::move(log);
  co_return started;
}

void ClusterRig::CutPower(std::uint32_t node) {
  Site& site = at(node);
  if (!site.device->PowerWasCut()) site.device->CutPowerNow();
  site.device->FailWhatWasCut();
  for (std::uint32_t other = 1; other <= size(); ++other) Cut(node, other);
  Run(site.replicas->Stop());
  if (site.machines) Run(site.machines->Stop());
  Run(site.log->Stop());
  base::Ignore(Run(site.volume->Close()));
  Settle();
  site.image = site.device->ImageAfter(seed_ * 1000 + ++cuts_);
  site.keeper.reset();
  site.machines.reset();
  site.log.reset();
  site.replicas.reset();
  site.volume.reset();
  site.pool.reset();
  site.device.reset();
}

void ClusterRig::Cut(std::uint32_t a, std::uint32_t b) {
  const auto found = cables_.find(std::minmax(a, b));
  if (found == cables_.end()) return;
  const std::unique_ptr<Cable> cable = std::move(found->second);
  cables_.erase(found);
  cable->Close();
  while (!cable->HasEnded()) {
    context_.restart();
    context_.run_one_for(std::chrono::milliseconds(10));
  }
  Run(cable->Forget());
}

void ClusterRig::Mend(std::uint32_t a, std::uint32_t b) {
  std::unique_ptr<Cable>& cable = cables_[std::minmax(a, b)];
  if (cable != nullptr) return;
  const auto [low, high] = std::minmax(a, b);
  cable = std::make_unique<Cable>(context_.get_executor(), &sweep_, &tasks_, &at(low), &at(high));
}

void ClusterRig::Throttle(std::uint32_t from, std::uint32_t to, std::uint64_t bytes) {
  cables_.at(std::minmax(from, to))->Throttle(&at(to), bytes);
}

void ClusterRig::Unthrottle(std::uint32_t from, std::uint32_t to) {
  cables_.at(std::minmax(from, to))->Throttle(&at(to), std::nullopt);
}

void ClusterRig::SetPacks(std::uint32_t node, Packs packs) {
  at(node).packs = packs;
  CutPower(node);
  Start(node);
}

void ClusterRig::Found(PartitionId partition, const std::vector<std::uint32_t>& nodes) {
  raft::Members members;
  for (const std::uint32_t node : nodes) members.voters.push_back({at(node).id, 1});
  for (const std::uint32_t node : nodes) CHECK(Run(at(node).replicas->Found(partition, members)).has_value());
}

void ClusterRig::Settle() {
  do {
    context_.restart();
  } while (context_.poll() > 0);
}

void ClusterRig::Step() {
  Settle();
  for (const auto& [nodes, cable] : cables_) cable->Announce();
  for (const std::unique_ptr<Site>& site : sites_) {
    if (site->is_up()) site->replicas->Tick();
  }
  Settle();
  // What waits for a real timer, as a volume's background work.
  context_.restart();
  context_.run_for(std::chrono::milliseconds(1));
}

bool ClusterRig::RunUntil(const std::function<bool()>& is_so) {
  for (int step = 0; step < kStepsMax; ++step) {
    Settle();
    if (is_so()) return true;
    Step();
  }
  return is_so();
}

std::uint32_t ClusterRig::LeaderOf(PartitionId partition) {
  std::uint32_t leader = 0;
  raft::Term newest;
  for (std::uint32_t n = 1; n <= size(); ++n) {
    if (!at(n).is_up()) continue;
    const Lead lead = at(n).replicas->LeadOf(partition);
    // One that is cut off may not know yet that it leads no more.
    if (lead.is_ours && lead.term > newest) {
      leader = n;
      newest = lead.term;
    }
  }
  return leader;
}

std::uint32_t ClusterRig::AwaitLeader(PartitionId partition) {
  CHECK(RunUntil([&] { return LeaderOf(partition) != 0; }));
  return LeaderOf(partition);
}

bool ClusterRig::AreEqual(PartitionId partition) {
  std::optional<std::pair<Index, std::uint32_t>> first;
  for (const std::unique_ptr<Site>& site : sites_) {
    if (!site->is_up() || site->replicas->MembersOf(partition).All().empty()) continue;
    const std::pair now(site->log->replicas().Of(partition)->applied, site->keeper->states[partition].digest);
    if (first.value_or(now) != now) return false;
    first = now;
  }
  return true;
}

// --- Mail ---

OutcomePtr ClusterRig::Put(std::uint32_t node, PartitionId partition, std::string name, std::string mail) {
  replog::Draft draft;
  draft.type = Keeper::kPut;
  draft.meta = std::move(name);
  auto outcome = std::make_shared<Outcome>();
  tasks_.Spawn(PutTask(&at(node), partition, std::move(draft), std::move(mail), outcome));
  return outcome;
}

OutcomePtr ClusterRig::PutShared(std::uint32_t node, PartitionId partition, std::string mail,
                                 replog::SharedName queued) {
  auto outcome = std::make_shared<Outcome>();
  tasks_.Spawn(PutSharedTask(&at(node), partition, std::move(mail), queued, outcome));
  return outcome;
}

OutcomePtr ClusterRig::Remove(std::uint32_t node, PartitionId partition, Index index) {
  replog::Draft draft;
  draft.type = Keeper::kRemove;
  draft.meta = std::to_string(index.value());
  auto outcome = std::make_shared<Outcome>();
  tasks_.Spawn(PutTask(&at(node), partition, std::move(draft), "", outcome));
  return outcome;
}

Task<void> ClusterRig::PutTask(Site* site, PartitionId partition, replog::Draft draft, std::string mail,
                               OutcomePtr outcome) {
  replog::BodyWriter writer(site->log.get(), mffs::Stream::kMailbox);
  Result<> written = co_await writer.Write(mail);
  if (written.has_value() && writes_as_sessions_do_) written = co_await writer.Reserve();
  Result<replog::Body> body = replog::Body();
  if (written.has_value()) body = co_await writer.Finish();
  if (!written.has_value() || !body.has_value()) {
    outcome->result = Error(Errc::kIo, "the mail could not be written");
    co_return;
  }
  draft.body = *std::move(body);
  co_await Propose(site, partition, std::move(draft), outcome);
}

Task<void> ClusterRig::PutSharedTask(Site* site, PartitionId partition, std::string mail, replog::SharedName queued,
                                     OutcomePtr outcome) {
  Result<replog::Body> body = co_await SharedBody(site->log.get(), std::move(mail), queued);
  if (!body.has_value()) {
    outcome->result = std::move(body).error();
    co_return;
  }
  replog::Draft draft{.type = Keeper::kPut, .need = mffs::Need::kAccepted, .meta = "shared", .body = *std::move(body)};
  co_await Propose(site, partition, std::move(draft), outcome);
}

Task<void> ClusterRig::Propose(Site* site, PartitionId partition, replog::Draft draft, OutcomePtr outcome) {
  outcome->result = co_await site->log->Propose(partition, std::move(draft));
  if (outcome->IsGood()) outcome->copies = CopiesOf(partition, **outcome->result);
}

Task<void> ClusterRig::Change(std::uint32_t node, PartitionId partition, std::vector<raft::MemberChange> changes,
                              std::optional<Result<>>* result) {
  *result = co_await at(node).replicas->Change(partition, std::move(changes));
}

void ClusterRig::TakeSnapshot(std::uint32_t node, PartitionId partition) {
  tasks_.Spawn(SnapshotTask(at(node).log.get(), partition));
}

Task<void> ClusterRig::SnapshotTask(replog::Log* log, PartitionId partition) {
  // Refused while another member needs what it would end, and when the power is cut.
  base::Ignore(co_await log->SnapshotNow(partition));
}

std::size_t ClusterRig::CopiesOf(PartitionId partition, const replog::Committed& committed) {
  return static_cast<std::size_t>(std::ranges::count_if(sites_, [&](const std::unique_ptr<Site>& site) {
    if (!site->is_up()) return true;  // It may have died just after it had acknowledged.
    const replog::ReplicaEntryPtr entry = site->log->replicas().Find(partition, committed.index);
    return site->log->replicas().Of(partition)->applied >= committed.index ||
           (entry != nullptr && entry->pending.durable);
  }));
}

void ClusterRig::Rot(std::uint32_t node, const mffs::Location& place, std::uint32_t at_byte) {
  mffs::SimDevice* const device = at(node).device.get();
  const mffs::Geometry geometry = Run(mffs::LoadSuperblock(device, std::chrono::seconds(10)))->geometry;
  device->FlipBit(geometry.SegmentOffset(place.segment) + place.offset + at_byte, 2);
}

std::vector<mffs::Location> ClusterRig::ChunksOf(std::uint32_t node, PartitionId partition, Index index) {
  const mffs::Location place = at(node).keeper->states[partition].kept.at(index).body.extents.front();
  const Result<mffs::Record> record = Run(at(node).volume->Read(place));
  std::vector<mffs::Location> places;
  if (!record.has_value()) return places;
  const std::span<const replog::ChunkDigest> digests = replog::ChunksOf(record->key, record->head).value();
  for (const replog::ChunkDigest& digest : digests) {
    const std::vector<mffs::Location> copies = Run(at(node).log->chunks().Locate(digest)).value();
    places.insert(places.end(), copies.begin(), copies.end());
  }
  return places;
}

Result<std::string> ClusterRig::ReadOrMend(std::uint32_t node, PartitionId partition, Index index) {
  const auto& kept = at(node).keeper->states[partition].kept;
  if (!kept.contains(index)) return Error(Errc::kNotFound, "it keeps no such mail");
  return Run(at(node).log->ReadOrMendBody(partition, kept.at(index).body, 0, 1u << 20));
}

Result<std::string> ClusterRig::Read(std::uint32_t node, PartitionId partition, Index index) {
  const auto& kept = at(node).keeper->states[partition].kept;
  const auto found = kept.find(index);
  if (found == kept.end()) return Error(Errc::kNotFound, "it keeps no such mail");
  std::string mail;
  while (mail.size() < found->second.body.size_bytes) {
    ASSIGN_OR_RETURN(const std::string piece, Run(at(node).log->ReadBody(found->second.body, mail.size(), 1u << 20)));
    if (piece.empty()) return Error(Errc::kCorrupt, "the mail ends early");
    mail += piece;
  }
  return mail;
}

std::string MailText(std::uint64_t seed, std::size_t bytes) {
  std::string text;
  base::Random random(seed);
  while (text.size() < bytes) {
    text += std::to_string(seed) + ":" + std::to_string(text.size()) + ":" + std::to_string(random.Next()) + "\r\n";
  }
  text.resize(bytes);
  return text;
}

std::string MailWithAttachment(std::string_view subject, std::uint64_t seed, std::size_t bytes) {
  constexpr std::size_t kLineDigits = 76;
  base::Random random(seed);
  std::string file(bytes, '\0');
  std::ranges::generate(file, [&random] { return static_cast<char>(random.Next()); });
  const std::string digits = base::EncodeBase64(file);
  std::string mail = "Subject: " + std::string(subject) +
                     "\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\nSee the file.\r\n--b\r\n"
                     "Content-Type: application/pdf\r\nContent-Transfer-Encoding: base64\r\n\r\n";
  for (std::size_t at = 0; at < digits.size(); at += kLineDigits) mail += digits.substr(at, kLineDigits) + "\r\n";
  return mail + "--b--\r\n";
}

Task<Result<replog::Body>> SharedBody(replog::Log* log, std::string mail, replog::SharedName queued) {
  queued.size_bytes = mail.size();
  const std::string key = std::to_string(base::Crc32c(base::AsBytes(mail)));
  ASSIGN_OR_CO_RETURN(auto message, co_await log->shared_messages().Make(
                                        key, queued, std::bind_front(&ReadOfText, &mail), mffs::Need::kAccepted));
  co_return replog::Body::Of(std::move(message));
}

}  // namespace cluster::replica
