// How one node comes to lead all partitions, serves, and hands over.
#include "cluster/member/copies.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "async/deadline.h"
#include "base/log.h"

namespace cluster::member {

using async::Task;
using base::Result;
using raft::MemberId;
using raft::NodeId;
using replog::PartitionId;

namespace {

constexpr std::chrono::milliseconds kTick{100};  // As Replicas::Tick() wants it.
constexpr std::uint32_t kTicksBetweenLooks = 5;  // At copies with which all was well.
constexpr std::uint32_t kTicksBetweenQuestions = 30;
constexpr std::uint32_t kTicksBetweenCandidates = 3;
constexpr std::chrono::seconds kBeforeAnotherTry{2};
// New clients wait meanwhile.
constexpr std::chrono::milliseconds kSessionsGrace{50};
constexpr std::chrono::seconds kHandOverMax{3};
constexpr std::chrono::seconds kBeforeAnotherHandOver{10};
// Indexes of a queue name mails, and a mailbox takes no name twice (docs/decisions/0007-watermark-with-exceptions.md).
constexpr std::uint64_t kIndexesPassedOver = 1u << 20;

}  // namespace

Copies::Copies(async::Executor executor, NodeId self, const Hosting* hosting, CopyPeers* peers)
    : self_(self), hosting_(hosting), replicas_(hosting->replicas), peers_(peers), tasks_(executor, "cluster copies") {}

void Copies::Start() {
  tasks_.Spawn(Run());
  tasks_.Spawn(Watch());
}

Task<void> Copies::Withdraw() {
  is_stopping_ = true;
  co_await EndWork();
}

Task<void> Copies::Stop() {
  is_stopping_ = is_withdrawn_ = true;
  const std::vector<Host> hosts = peers_->Hosts();
  NodeId heir = ChooseHeir(hosts, true);
  if (heir == NodeId()) heir = ChooseHeir(hosts, false);
  if (heir != NodeId()) co_await HandOver(heir);
  co_await tasks_.Stop();
  replicas_->SetServes(false);
  if (std::exchange(serves_, raft::Term()) != raft::Term()) peers_->ServiceChanged();
}

Task<void> Copies::Run() {
  bool has_work = true;
  for (std::uint32_t tick = 1;; ++tick) {
    co_await async::Sleep(kTick);
    replicas_->Tick();
    leaderless_ticks_ += 1;
    FollowLeads();
    if (is_stopping_ || forcing_ == Forcing::kUnderWay || (!has_work && tick % kTicksBetweenLooks != 0)) continue;
    has_work = Tend(tick % kTicksBetweenQuestions == 0);
    if (is_resigning_ || !replicas_->LeadOf(kFirstPartition).is_ours) continue;
    const std::vector<Host> hosts = peers_->Hosts();
    const bool is_to_leave =
        std::ranges::any_of(hosts, [&](const Host& host) { return host.id == self_ && !IsFitToServe(host, hosts); });
    const NodeId heir = is_to_leave || CountLacking() > 0 ? ChooseHeir(hosts, true) : NodeId();
    is_resigning_ = heir != NodeId();
    if (is_resigning_) tasks_.Spawn(Resign(heir));
  }
}

// No step of a take-over waits for a tick.
Task<void> Copies::Watch() {
  for (;;) {
    co_await replicas_->AwaitNews(std::chrono::hours(1));
    FollowLeads();
  }
}

// --- Who serves clients ---

void Copies::FollowLeads() {
  const replica::Lead first = replicas_->LeadOf(kFirstPartition);
  // The engine would go on leading for seconds, while the others elect a successor.
  const bool may_serve = first.is_ours && ReachesMajority();
  if (begun_in_ != raft::Term() && (!may_serve || first.term != begun_in_)) EndService();

  const map::UserMap& map = peers_->UserMapNow();
  // A map that is old tells a version that is too low at worst. One that is empty knows of nobody.
  if (!map.nodes.empty()) replicas_->SetVersion(map.Version());
  if (!map.settings.contains(kForcedSetting)) {
    if (forcing_ == Forcing::kDone) forcing_ = Forcing::kNo;
  } else if (forcing_ != Forcing::kDone) {
    // After a start the map is an old one for a moment, and may tell of what was done long ago.
    if (forcing_ == Forcing::kUnderWay || !peers_->LeadsMap() || map.nodes.size() > 1) return;
    forcing_ = Forcing::kUnderWay;
    return tasks_.Spawn(Force());
  }

  const NodeId home = LeaderOf(kFirstPartition);
  if (home == NodeId()) return StandForFirst();
  leaderless_ticks_ = 0;
  if (!Gather(home) || !may_serve || begun_in_ != raft::Term() || is_beginning_ || is_withdrawn_) return;
  begun_in_ = first.term;
  is_beginning_ = true;
  tasks_.Spawn(BeginService(first.term));
}

NodeId Copies::LeaderOf(PartitionId partition) const {
  const NodeId leader = replicas_->LeadOf(partition).leader.node;
  return replicas_->Reaches(leader) ? leader : NodeId();
}

bool Copies::ReachesMajority() const {
  const std::vector<MemberId> voters = replicas_->MembersOf(kFirstPartition).voters;
  const auto reached = std::ranges::count_if(voters, [this](MemberId id) {
    // A member that this node was before its volume was set back never speaks again.
    return id.node == self_ ? id == replicas_->SelfOf(kFirstPartition) : replicas_->Reaches(id.node);
  });
  return 2 * static_cast<std::size_t>(reached) > voters.size();
}

// One after the other, or they would split the votes. Nodes that are not fit to serve come last.
void Copies::StandForFirst() {
  if (is_stopping_) return;
  const std::vector<MemberId> voters = replicas_->MembersOf(kFirstPartition).voters;
  const std::vector<Host> all = peers_->Hosts();
  std::vector<Host> hosts = all;
  std::erase_if(hosts, [&](const Host& host) {
    return !host.is_there || std::ranges::find(voters, host.id, &MemberId::node) == voters.end();
  });
  std::ranges::sort(hosts, {}, [&all](const Host& host) { return std::pair(!IsFitToServe(host, all), host.id); });
  const auto rank = std::ranges::find(hosts, self_, &Host::id) - hosts.begin();
  if (leaderless_ticks_ >= rank * kTicksBetweenCandidates) replicas_->Stand(kFirstPartition);
}

bool Copies::Gather(NodeId home) {
  bool leads_all = true;
  for (const PartitionId partition : hosting_->partitions) {
    const replica::Lead lead = replicas_->LeadOf(partition);
    leads_all = leads_all && lead.is_ours;
    if (lead.leader.node == self_) {
      if (home != self_) replicas_->HandOver(partition, home);
    } else if (home == self_ && !replicas_->Reaches(lead.leader.node)) {
      replicas_->Stand(partition);
    }
  }
  return leads_all;
}

Task<void> Copies::BeginService(raft::Term term) {
  const Result<> begun = co_await PrepareService();
  if (!begun) {
    base::LogError("cluster_service_not_begun", {{"why", begun.error().message()}, {"note", "it is tried again"}});
    co_await async::Sleep(kBeforeAnotherTry);
  }
  is_beginning_ = false;
  if (begun_in_ != term) {
    replicas_->SetServes(false);  // The lead has gone meanwhile.
  } else if (begun && !is_withdrawn_) {
    serves_ = term;
    base::LogInfo("cluster_service_begun", {{"partitions", hosting_->partitions.size()}});
    peers_->ServiceChanged();
  } else {
    EndService();
  }
}

Task<Result<>> Copies::PrepareService() {
  if (forcing_ == Forcing::kDone) {
    CO_RETURN_IF_ERROR(co_await hosting_->raise_ids());
    CO_RETURN_IF_ERROR(co_await peers_->Enter(map::Set{.name = kForcedSetting, .value = {}}));
  }
  co_return co_await hosting_->begin_service();
}

void Copies::EndService() {
  begun_in_ = {};
  replicas_->SetServes(false);
  if (std::exchange(serves_, raft::Term()) == raft::Term()) return;
  base::LogWarning("cluster_service_ended", {{"note", "another node serves clients, or will in a moment"}});
  peers_->ServiceChanged();
  tasks_.Spawn(hosting_->end_sessions({}));
}

// Cut short, it begins anew with the next start: the map still says so.
Task<void> Copies::Force() {
  for (const PartitionId partition : hosting_->partitions) {
    const std::uint64_t gap = partition >= replog::kFirstQueuePartition ? kIndexesPassedOver : 0;
    const Result<> done = co_await replicas_->GoOnAlone(partition, gap);
    if (done) continue;
    base::LogError("cluster_force_failed", {{"why", done.error().message()}, {"do", "mend that, and restart"}});
    co_return;
  }
  forcing_ = Forcing::kDone;
}

// --- Handing over ---

// The next one by number, so that nodes which cannot serve do not give it to each other for ever.
NodeId Copies::ChooseHeir(const std::vector<Host>& hosts, bool must_be_fit) const {
  if (!replicas_->LeadOf(kFirstPartition).is_ours) return {};
  std::vector<NodeId> heirs;
  for (const Host& host : hosts) {
    if (host.id != self_ && host.is_there && (!must_be_fit || IsFitToServe(host, hosts))) {
      heirs.push_back(host.id);
    }
  }
  std::ranges::rotate(heirs, std::ranges::upper_bound(heirs, self_));
  for (const PartitionId partition : hosting_->partitions) {
    if (!replicas_->LeadOf(partition).is_ours) continue;
    const raft::Members members = replicas_->MembersOf(partition);
    std::erase_if(heirs, [&](NodeId node) {
      const auto voter = std::ranges::find(members.voters, node, &MemberId::node);
      return voter == members.voters.end() || replicas_->HealthOf(partition, *voter) != replica::Health::kInStep;
    });
  }
  return heirs.empty() ? NodeId() : heirs.front();
}

Task<void> Copies::Resign(NodeId heir) {
  co_await EndWork();
  co_await HandOver(heir);
  is_withdrawn_ = is_stopping_;
  // Each try costs all clients their connections.
  if (LeaderOf(kFirstPartition) == self_) co_await async::Sleep(kBeforeAnotherHandOver);
  is_resigning_ = false;
}

Task<void> Copies::EndWork() {
  is_withdrawn_ = true;
  if (serves_ != raft::Term()) co_await hosting_->end_attempts();
  if (std::exchange(serves_, raft::Term()) == raft::Term()) co_return;
  peers_->ServiceChanged();
  co_await hosting_->end_sessions(kSessionsGrace);
}

// The first partition goes first: an heir that got another one before it would give that back.
Task<void> Copies::HandOver(NodeId heir) {
  base::LogInfo("cluster_handing_over", {{"node", heir.value()}});
  EndService();
  replicas_->HandOver(kFirstPartition, heir);
  const auto is_led_here = [this](PartitionId partition) { return LeaderOf(partition) == self_; };
  const auto end = std::chrono::steady_clock::now() + kHandOverMax;
  while (std::ranges::any_of(hosting_->partitions, is_led_here) && std::chrono::steady_clock::now() < end) {
    co_await replicas_->AwaitNews(kTick);
  }
}

}  // namespace cluster::member
