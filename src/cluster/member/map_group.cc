#include "cluster/member/map_group.h"

#include <algorithm>
#include <utility>

#include "async/deadline.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/log.h"
#include "raft/wire.h"

namespace cluster::member {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::chrono::milliseconds kTick{100};  // As the driver counts.
constexpr std::chrono::seconds kProposalMax{10};
constexpr std::size_t kMessageTextsMax = 256 * 1024;      // Of what one message's entries say, and one entry more.
constexpr std::size_t kSnapshotAfterBytes = 1024 * 1024;  // Then the file is made anew.

Error NotLeading() {
  return {Errc::kBusy, "this node does not lead the cluster map"};
}

}  // namespace

MapGroup::MapGroup(async::Executor executor, std::unique_ptr<raft::Core> core, Journal* journal, MapPeers* peers)
    : executor_(executor),
      core_(std::move(core)),
      driver_(journal->memory().identity.node, *core_, raft::DriverOptions{}),
      journal_(journal),
      peers_(peers),
      changed_(executor),
      tasks_(executor, "user map") {}

Result<> MapGroup::Start() {
  if (self() != raft::MemberId()) RETURN_IF_ERROR(Open());
  tasks_.Spawn(Tick());
  return {};
}

Task<void> MapGroup::Stop() {
  *lives_ = false;
  co_await tasks_.Stop();
}

Result<> MapGroup::Open() {
  const MapCopy& copy = journal_->memory().copy;
  map::UserMap map;
  if (!copy.map.empty()) {
    ASSIGN_OR_RETURN(map, map::DecodeMap(copy.map));
  }
  map_ = std::move(map);
  applied_ = copy.snapshot.index;
  members_ = copy.snapshot.members;
  lead_ = {};
  is_open_ = true;
  RETURN_IF_ERROR(Use().Open(copy.ToOpen()));
  stands_ = members_.voters == std::vector{self()};
  return {};
}

// It stays this member, which says nothing any more: to the others it is a node that is down.
void MapGroup::Close(const std::string& why) {
  base::LogError("cluster_map_closed", {{"why", why}});
  is_open_ = false;
  Use().Close(kMapGroup);
  FollowLead({});
}

Task<Result<>> MapGroup::Join(raft::MemberId member) {
  MapCopy copy;
  copy.member = member;
  return Replace(std::move(copy));
}

Task<Result<>> MapGroup::BeginAlone(map::UserMap map) {
  const MapCopy& old = journal_->memory().copy;
  const raft::Index index = old.last().Next();
  MapCopy copy;
  copy.member = {journal_->memory().identity.node, static_cast<std::uint32_t>(index.value())};
  copy.state = {.term = old.state.term.Next(), .vote = {}, .commit = index};
  copy.snapshot = {.index = index, .term = copy.state.term, .members = {.voters = {copy.member}}};
  copy.map = map::Encode(map);
  return Replace(std::move(copy));
}

// It goes on whether or not the caller still waits.
Task<Result<>> MapGroup::Replace(MapCopy next) {
  const raft::MemberId member = next.member;
  GiveUp(std::move(next));
  const auto opened = std::make_shared<std::optional<Result<>>>();
  journal_->Add({}, [this, lives = lives_, member, opened] {
    if (!*lives) return;
    const bool is_newest = member == self() && !is_open_;
    *opened = is_newest && member != raft::MemberId() ? Open() : Result<>();
    changed_.NotifyAll();
  });
  while (!*opened) {
    if (!journal_->failure().empty()) co_return Error(Errc::kIo, journal_->failure());
    co_await changed_.WaitFor(kTick);
  }
  co_return **opened;
}

// Another member comes in the place of this one, or none.
void MapGroup::GiveUp(MapCopy next) {
  if (std::exchange(is_open_, false)) Use().Close(kMapGroup);
  journal_->Add({std::move(next)});
  FollowLead({});
}

// --- Turns ---

// For any call of the driver's: what follows from it is done in this turn of the loop.
raft::Driver& MapGroup::Use() {
  if (!std::exchange(run_is_planned_, true)) {
    asio::post(executor_, [this, lives = lives_] {
      if (*lives) Run();
    });
  }
  return driver_;
}

Task<void> MapGroup::Tick() {
  for (;;) {
    co_await async::Sleep(kTick);
    Use().Tick();
    if (std::exchange(stands_, false)) Use().Stand(kMapGroup);
  }
}

void MapGroup::Run() {
  run_is_planned_ = false;
  Result<raft::Actions> run = driver_.Run();
  // Program and engine no longer understand each other: to go on would be to guess.
  CHECK(run.has_value());
  for (const raft::GroupClosed& closed : run->closed) {
    base::LogError("cluster_map_lost", {{"why", closed.reason}, {"do", "nothing: the other nodes send a new replica"}});
    GiveUp({});
  }
  for (const raft::Proposed& proposed : run->proposed) HandOut(proposed);
  for (raft::NeedWrite& write : run->writes) Write(std::move(write));
  for (raft::Frame& frame : run->frames) Post(std::move(frame));
  for (const raft::Committed& committed : run->commits) Apply(committed.index);
  for (raft::MembersChanged& changed : run->members) members_ = std::move(changed.members);
  for (const raft::LeadChange& lead : run->leads) FollowLead(lead);
  for (raft::FetchSnapshot& fetch : run->fetches) tasks_.Spawn(Fetch(std::move(fetch)));
  if (!run->stale_snapshots.empty() || journal_->added_bytes() > kSnapshotAfterBytes) TakeSnapshot();
}

void MapGroup::FollowLead(const raft::LeadChange& lead) {
  lead_ = lead;
  changed_.NotifyAll();
}

// --- Proposals ---

Task<Result<Outcome>> MapGroup::Propose(map::Entry entry) {
  if (!Leads()) co_return NotLeading();
  const auto proposal = std::make_shared<Proposal>(map::Encode(entry));
  proposed_.push_back(proposal);
  Use().Propose(kMapGroup, 1);
  const auto end = std::chrono::steady_clock::now() + kProposalMax;
  while (!proposal->outcome) {
    const auto left = end - std::chrono::steady_clock::now();
    if (left <= left.zero()) {
      co_return Error(Errc::kTimeout,
                      "the cluster map has no quorum; see `posthorn cluster status`. The change may still take effect");
    }
    co_await changed_.WaitFor(left);
  }
  co_return *std::move(proposal->outcome);
}

void MapGroup::Change(std::vector<raft::MemberChange> changes) {
  if (!Leads()) return;
  proposed_.push_back(nullptr);
  Use().Change(kMapGroup, std::move(changes));
}

void MapGroup::HandOver(raft::MemberId to) {
  Use().Transfer(kMapGroup, to);
}

void MapGroup::HandOut(const raft::Proposed& proposed) {
  if (proposed_.empty()) return;
  const std::shared_ptr<Proposal> proposal = std::move(proposed_.front());
  proposed_.erase(proposed_.begin());
  if (proposal == nullptr) return;
  if (proposed.count == 0) {
    proposal->outcome = NotLeading();
    return changed_.NotifyAll();
  }
  texts_[{proposed.last, proposed.term}] = proposal->text;
  waiting_[proposed.last] = {proposed.term, proposal};
}

// --- Disk ---

void MapGroup::Write(raft::NeedWrite write) {
  std::vector<Record> records;
  if (write.install) {
    MapCopy copy;
    copy.member = self();
    copy.state = write.state;
    copy.snapshot = *write.install;
    copy.map = std::exchange(fetched_, {});
    records.emplace_back(std::move(copy));
  } else {
    records.emplace_back(HeldState{write.state});
  }
  AddedEntries added{.first = write.first, .entries = {}};
  for (std::size_t i = 0; i < write.entries.size(); ++i) {
    LogEntry logged{.entry = std::move(write.entries[i]), .text = {}};
    if (logged.entry.kind == raft::Entry::Kind::kPlain) {
      // Unpack() and HandOut() saw to it. It stays there: the engine may want an entry to be written again.
      logged.text = texts_.at({raft::Index(write.first.value() + i), logged.entry.term});
    }
    added.entries.push_back(std::move(logged));
  }
  if (!added.entries.empty()) records.emplace_back(std::move(added));
  journal_->Add(std::move(records), [this, lives = lives_, member = self(), is_installed = write.install.has_value()] {
    if (!*lives || !is_open_ || member != self()) return;
    if (is_installed) {
      const MapCopy& copy = journal_->memory().copy;
      auto state = map::DecodeMap(copy.map);
      if (!state) return Close("the map that came cannot be read: " + state.error().message());
      map_ = *std::move(state);
      applied_ = copy.snapshot.index;
      members_ = copy.snapshot.members;
      changed_.NotifyAll();
    }
    Use().Written(kMapGroup);
  });
}

void MapGroup::TakeSnapshot() {
  const MapCopy& copy = journal_->memory().copy;
  const LogEntry* const newest = copy.Find(applied_);
  auto members = driver_.MembersAt(kMapGroup, applied_);  // Not while they change: then later.
  // Without a new entry too: notes of volumes make the file longer.
  if (!is_open_ || is_snapshotting_ || (newest == nullptr && applied_ != copy.snapshot.index) || !members) return;
  is_snapshotting_ = true;
  const raft::Term term = newest == nullptr ? copy.snapshot.term : newest->entry.term;
  const raft::Snapshot snapshot{.index = applied_, .term = term, .members = *std::move(members)};
  journal_->TakeSnapshot(snapshot, map::Encode(map_), [this, lives = lives_, member = copy.member, snapshot] {
    if (!*lives) return;
    is_snapshotting_ = false;
    const bool is_in_force = member == self() && journal_->memory().copy.snapshot.index == snapshot.index;
    if (is_open_ && is_in_force) Use().SnapshotTaken(kMapGroup, snapshot, snapshot.index);
  });
}

Result<std::string> MapGroup::MapAt(raft::Index index) const {
  const MapCopy& copy = journal_->memory().copy;
  if (!is_open_ || copy.snapshot.index != index || copy.map.empty()) {
    return Error(Errc::kNotFound, "this node has a newer state of the cluster map, or none");
  }
  return copy.map;
}

Task<void> MapGroup::Fetch(raft::FetchSnapshot fetch) {
  auto state = co_await peers_->FetchMap(fetch.from.node, fetch.snapshot.index);
  if (!is_open_) co_return;
  if (!state) {
    base::LogInfo("cluster_map_not_fetched", {{"why", state.error().message()}});
    Use().SnapshotFailed(kMapGroup);  // It will be offered again.
    co_return;
  }
  fetched_ = *std::move(state);
  Use().SnapshotFetched(kMapGroup);
}

// --- Network: the driver's message, then what its entries say; as often as there are packets. ---

void MapGroup::Post(raft::Frame frame) {
  for (raft::Packet& packet : frame.packets) {
    std::string says;
    if (!Pack(&packet.message, &says)) continue;
    std::string bytes;
    raft::Encode(packet.message, bytes);
    base::Encoder(bytes).Text(says);
    peers_->Post(frame.to, std::move(bytes));
  }
}

// False: entries were released since the engine spoke of them. It will ask again.
bool MapGroup::Pack(raft::Message* message, std::string* out) const {
  const MapCopy& copy = journal_->memory().copy;
  base::Encoder encoder(*out);
  std::size_t count = 0;
  for (const raft::Entry& entry : message->entries) {
    const LogEntry* const logged = copy.Find(raft::Index(message->index.value() + 1 + count));
    if (logged == nullptr || logged->entry.term != entry.term) return false;
    if (out->size() > kMessageTextsMax) break;
    encoder.Text(logged->text);
    ++count;
  }
  message->entries.resize(count);  // The rest comes with the next one.
  return true;
}

Result<> MapGroup::Unpack(const raft::Message& message, std::string_view says) {
  base::Decoder decoder(says);
  for (std::size_t i = 0; i < message.entries.size(); ++i) {
    const std::string_view text = decoder.Text();
    const raft::Index index(message.index.value() + 1 + i);
    if (message.entries[i].kind == raft::Entry::Kind::kPlain && index > applied_) {
      texts_[{index, message.entries[i].term}] = text;
    }
  }
  if (!decoder.AtEnd()) return Error(Errc::kCorrupt, "the other node sent entries of the map without their texts");
  return {};
}

Result<> MapGroup::Receive(raft::NodeId from, std::string_view message) {
  base::Decoder decoder(message);
  ASSIGN_OR_RETURN(raft::Message said, raft::DecodeMessage(decoder));
  const std::string_view says = decoder.Text();
  if (!decoder.AtEnd()) return Error(Errc::kCorrupt, "the other node sent a message about the map that ends wrongly");
  if (!is_open_ || said.to != self()) return {};
  RETURN_IF_ERROR(Unpack(said, says));
  const raft::Packet packet{.group = kMapGroup, .message = std::move(said)};
  Use().Receive(from, std::span(&packet, 1));
  return {};
}

void MapGroup::PeerClosed(raft::NodeId peer) {
  Use().PeerClosed(peer);
}

// --- The state machine ---

void MapGroup::Apply(raft::Index upto) {
  while (is_open_ && applied_ < upto) {
    const raft::Index index = applied_.Next();
    const LogEntry* const logged = journal_->memory().copy.Find(index);
    if (logged == nullptr) return;  // A snapshot that covers it is being written.
    const Result<> followed = ApplyOne(index, *logged);
    if (!followed) return Close(followed.error().message());
    applied_ = index;
  }
  // The engine would note it only with its next entry, and after a restart there may be no leader to tell it.
  if (raft::HardState state = journal_->memory().copy.state; is_open_ && state.commit < applied_) {
    state.commit = applied_;
    journal_->Add({HeldState{state}});
  }
  texts_.erase(texts_.begin(), texts_.upper_bound({applied_, raft::Term(~std::uint64_t{0})}));
  changed_.NotifyAll();
}

Result<> MapGroup::ApplyOne(raft::Index index, const LogEntry& logged) {
  Result<> done;
  if (logged.entry.kind == raft::Entry::Kind::kPlain) {
    Result<map::Entry> entry = map::DecodeEntry(logged.text);
    // To leave it out would give this node another map than the others have.
    if (!entry) return std::move(entry).error().In("install the version of Posthorn that the other nodes have");
    done = map::Apply(*entry, &map_);
  }
  // No entry of an older term can follow this one.
  std::erase_if(waiting_, [&logged](const auto& row) {
    const bool is_passed = row.second.term < logged.entry.term;
    if (is_passed) row.second.proposal->outcome = NotLeading();
    return is_passed;
  });
  const auto waiting = waiting_.extract(index);
  if (waiting.empty()) return {};
  Proposal& proposal = *waiting.mapped().proposal;
  if (waiting.mapped().term == logged.entry.term) {
    proposal.outcome = Outcome{.last_node = map_.last_node, .done = std::move(done)};
  } else {
    proposal.outcome = NotLeading();  // Another leader's entry took its place.
  }
  return {};
}

}  // namespace cluster::member
