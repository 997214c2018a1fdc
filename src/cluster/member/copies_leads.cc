// How Copies brings the lead of each partition to who should have it, and tells all nodes what this one leads.
#include <algorithm>
#include <chrono>
#include <utility>

#include "async/deadline.h"
#include "cluster/member/copies.h"

namespace cluster::member {

using async::Task;
using raft::MemberId;
using raft::NodeId;
using replica::Health;
using replog::PartitionId;
using std::chrono::steady_clock;

namespace {

// Of 100 ms. Until then the next node that serves is awaited, which would want many of the leads for itself.
constexpr std::uint32_t kTicksWithoutHome = 30;
constexpr std::chrono::seconds kPassingMax{3};
constexpr std::chrono::seconds kBeforeAnotherPassing{10};
constexpr std::chrono::milliseconds kBetweenLooks{100};
constexpr std::chrono::milliseconds kBetweenTakings{500};  // Each reads through the index.

bool Votes(NodeId node, const raft::Members& members) {
  return std::ranges::find(members.voters, node, &MemberId::node) != members.voters.end();
}

// Not before its own sessions have ended, and other nodes have heard who leads now.
Task<void> DropCallsSoon(CopyPeers* peers) {
  constexpr std::chrono::seconds kSessionsEndMax{2};
  co_await async::Sleep(kSessionsEndMax);
  peers->DropCalls();
}

}  // namespace

// --- Who leads ---

void Copies::GuideLeads() {
  const bool has_home = LeaderOf(kFirstPartition) != NodeId();
  const bool shuns = MustShunLeads();
  if (std::exchange(shuns_leads_, shuns) != shuns) peers_->ServiceChanged();
  are_leads_right_ = has_home && passing_.empty();
  if (!has_home && !shuns) return;
  const std::vector<Host> hosts = peers_->Hosts();
  for (const PartitionId partition : partitions_) {
    const NodeId leader = LeaderOf(partition);
    if (partition == kFirstPartition || (leader != self_ && leader != NodeId())) continue;
    if (passing_.contains(partition)) continue;
    const NodeId wanted =
        has_home || HasOwnLeader(partition) ? WhoIsToLead(partition, hosts) : ChooseGoBetween(partition, hosts);
    if (leader == NodeId()) {
      if (wanted == self_) replicas_->Stand(partition);
      are_leads_right_ = are_leads_right_ && replicas_->SelfOf(partition) == MemberId();
    } else if (wanted != self_ && Votes(wanted, replicas_->MembersOf(partition))) {
      are_leads_right_ = false;
      passing_[partition] = {.takes_calls = replog::IsOfNodeQueue(partition)};
      tasks_.Spawn(Pass(partition, wanted));
    }
  }
}

// The coordinator keeps its leads, and the other end of its broken link gives way. Of two other nodes both do, so that
// both reach all leaders; but where they lead nothing anyway, they must remain possible successors.
bool Copies::MustShunLeads() const {
  const NodeId home = LeaderOf(kFirstPartition);
  const bool gives_way =
      has_broken_link_ && home != self_ && (home == NodeId() || peers_->UserMapNow().SpreadsLeaders());
  return gives_way || (is_stopping_ && begun_in_ == raft::Term()) || leaderless_ticks_ >= kTicksWithoutHome ||
         hosting_->is_ill();
}

bool Copies::HasPlannedLeader(PartitionId partition) const {
  if (partition == kFirstPartition || partition >= replog::kFirstQueuePartition) return false;
  const map::Partition* const row = RowOf(partition);
  return row != nullptr && row->copies.size() == kVotersMax;
}

// The partition belongs with the coordinator, which this node does not reach and which cannot win an election against a
// leader that the third voter still hears. That voter can take the lead and pass it on. Zero: nobody.
NodeId Copies::ChooseGoBetween(PartitionId partition, const std::vector<Host>& hosts) const {
  if (!has_broken_link_ || !replicas_->LeadOf(partition).is_ours) return {};
  for (const MemberId voter : replicas_->MembersOf(partition).voters) {
    const auto host = std::ranges::find(hosts, voter.node, &Host::id);
    if (host == hosts.end() || host->shuns_leads) continue;
    if (replicas_->HealthOf(partition, voter) == Health::kInStep) return voter.node;
  }
  return {};
}

NodeId Copies::WhoIsToLead(PartitionId partition, const std::vector<Host>& hosts) const {
  const NodeId home = LeaderOf(kFirstPartition);
  const MemberId own = replicas_->SelfOf(partition);
  const bool leads = replicas_->LeadOf(partition).leader == own;
  const bool has_own_leader = HasOwnLeader(partition);
  if (own == MemberId() || IsSitePartition(partition) || (leads && home == self_ && !has_own_leader)) return home;
  LeadChoice choice{.partition = partition,
                    .able = {},
                    .placed = PlacedOf(partition),
                    .home = HasPlannedLeader(partition) ? peers_->PlannedLeaders().at(partition.value()) : home,
                    .has_own_leader = has_own_leader};
  for (const MemberId voter : replicas_->MembersOf(partition).voters) {
    // Only a leader knows how far the others are. The engine brings up one that is a little behind.
    const bool must_be_in_step = leads && (has_own_leader || voter.node != home);
    const bool is_able = voter.node == self_ ? voter == own
                         : must_be_in_step   ? replicas_->HealthOf(partition, voter) == Health::kInStep
                                             : replicas_->Reaches(voter.node);
    if (is_able) choice.able.push_back(voter.node);
  }
  // It stays here until the node that serves has a vote.
  if (leads && !has_own_leader && !Contains(choice.able, home)) return home;
  if (has_own_leader && replog::IsOfNodeQueue(partition)) LeadAtHome(&choice, hosts);
  return WhoShouldLead(choice, hosts);
}

// Calls end first, and new ones wait for the heir: so none is refused.
Task<void> Copies::Pass(PartitionId partition, NodeId heir) {
  if (replog::IsOfNodeQueue(partition)) co_await AwaitAttempts(partition);
  if (!IsSitePartition(partition)) co_await hosting_->mailboxes.await_calls(partition);
  replicas_->HandOver(partition, heir);
  const auto end = steady_clock::now() + kPassingMax;
  // A node whose disk hangs loses the first partition last, and takes no other back.
  const auto is_wanted = [&] {
    const NodeId home = LeaderOf(kFirstPartition);
    return replicas_->Reaches(heir) && (HasOwnLeader(partition) || home == heir || home == NodeId());
  };
  while (LeaderOf(partition) == self_ && is_wanted() && steady_clock::now() < end) {
    co_await replicas_->AwaitNews(kBetweenLooks);
  }
  replicas_->HandOver(partition, self_);
  if (LeaderOf(partition) == self_ && HasOwnLeader(partition)) {
    passing_[partition].has_failed = true;
    // Clients at the other end of a broken link cannot reach this leader, so it must not stay for the whole pause.
    const auto retry_at = steady_clock::now() + kBeforeAnotherPassing;
    while (!(has_broken_link_ && shuns_leads_) && steady_clock::now() < retry_at) co_await async::Sleep(kBetweenLooks);
  }
  passing_.erase(partition);
  heard_.NotifyAll();
}

Task<void> Copies::AwaitPassing() {
  const auto is_under_way = [](const auto& row) { return !row.second.has_failed; };
  const auto end = steady_clock::now() + kPassingMax;
  while (std::ranges::any_of(passing_, is_under_way) && steady_clock::now() < end)
    co_await heard_.WaitFor(kBetweenLooks);
}

// They would wait for its disk or index, while those who lead now could answer.
void Copies::DropCallsIfIll() {
  const auto is_ours = [this](PartitionId partition) { return replicas_->LeadOf(partition).is_ours; };
  const bool is_out = hosting_->is_ill() && std::ranges::none_of(partitions_, is_ours);
  if (!std::exchange(has_dropped_calls_, is_out) && is_out) tasks_.Spawn(DropCallsSoon(peers_));
}

// --- What is told of it ---

bool Copies::AnswersFor(PartitionId partition) const {
  const auto passing = passing_.find(partition);
  const bool is_passed = passing != passing_.end() && !passing->second.takes_calls && !passing->second.has_failed;
  return replicas_->LeadOf(partition).is_ours && !is_passed && !(is_stopping_ && begun_in_ == raft::Term());
}

void Copies::ReportLeads(bool in_full) {
  const Leads* const before = reports_.Of(self_);
  std::vector<PartitionId> led = partitions_;
  std::erase_if(led, [this](PartitionId partition) { return !AnswersFor(partition); });
  const auto is_same = [this](PartitionId partition, const Led& told) {
    return partition == told.partition && replicas_->LeadOf(partition).term == told.term;
  };
  const bool has_changed = before == nullptr || !std::ranges::equal(led, before->partitions, is_same);
  if (!has_changed && !in_full) return;
  has_new_leads_ = has_new_leads_ || (has_changed && !led.empty());
  Leads leads{.partitions = {},
              .lacks_scram_keys = hosting_->mailboxes.lack_scram_keys(),
              .lacks_second = replicas_->LacksSecondCopy()};
  const std::vector<Host> hosts = peers_->Hosts();
  for (const PartitionId partition : led) leads.partitions.push_back(Describe(partition, hosts));
  if (before == nullptr || leads != *before) {
    peers_->Tell(leads);
    reports_.Take(self_, std::move(leads));
  }
  TellMailboxes();
}

Led Copies::Describe(PartitionId partition, const std::vector<Host>& hosts) const {
  const CopyView view = ViewOf(partition, hosts);
  Led led{.partition = partition,
          .term = replicas_->LeadOf(partition).term,
          .placed = view.placed,
          .holders = {},
          .is_settled = IsSettled(view) && !IsToOpen(partition, view)};
  std::size_t voters_in_step = 0;
  for (const auto& [member, health] : view.health) {
    const Led::Holder& holder =
        led.holders.emplace_back(member, view.members.IsVoter(member), health == Health::kInStep);
    if (holder.votes && holder.is_in_step) voters_in_step += 1;
  }
  led.is_safe = voters_in_step >= std::max(kVotersMax, view.members.voters.size() - 1) && !view.members.IsJoint();
  return led;
}

void Copies::Hear(NodeId node, Leads leads) {
  if (const Leads* const before = reports_.Of(node); before != nullptr && *before == leads) return;
  reports_.Take(node, std::move(leads));
  TellMailboxes();
  // It may be all that the service waits for.
  if (begun_in_ == raft::Term() && replicas_->LeadOf(kFirstPartition).is_ours) Follow();
}

void Copies::LinkClosed(NodeId node) {
  reports_.Forget(node);
  TellMailboxes();
}

void Copies::SetHasBrokenLink(bool has_one) {
  if (std::exchange(has_broken_link_, has_one) != has_one) are_leads_right_ = false;
}

void Copies::TellMailboxes() {
  for (const PartitionId partition : hosting_->partitions) {
    if (partition >= replog::kFirstQueuePartition) break;
    hosting_->mailboxes.led_by(partition, {.leader = reports_.Of(partition).node,
                                           .has_copy = replicas_->EndOf(partition).has_value(),
                                           .is_in_step = IsInStep(partition, self_)});
  }
  hosting_->mailboxes.others_lack_scram_keys(reports_.AnotherLacksScramKeys(self_));
  TellQueues();
}

// As its leader says.
bool Copies::IsInStep(PartitionId partition, NodeId node) const {
  const Led* const led = reports_.Of(partition).led;
  const auto is_it = [node](const Led::Holder& holder) { return holder.member.node == node && holder.is_in_step; };
  return led != nullptr && std::ranges::any_of(led->holders, is_it);
}

CopyCounts Copies::Count() const {
  // Nobody waits for a queue whose node has died while it began.
  const std::vector<Host> hosts = peers_->Hosts();
  std::vector<PartitionId> counted = partitions_;
  std::erase_if(counted, [&](PartitionId queue) {
    return replog::IsOfNodeQueue(queue) && !IsOpen(queue) && reports_.Of(queue).led == nullptr &&
           !IsToBegin(queue, hosts);
  });
  CopyCounts counts = reports_.Count(counted);
  counts.here = replicas_->partitions().size();
  counts.lacks_second = replicas_->LacksSecondCopy() || reports_.AnotherLacksSecond(self_);
  // Its leader may not have heard yet where it is to be.
  counts.settled -= static_cast<std::uint64_t>(std::ranges::count_if(counted, [this](PartitionId partition) {
    const Led* const led = reports_.Of(partition).led;
    return led != nullptr && led->is_settled && led->placed != PlacedOf(partition);
  }));
  // Those that it is about to get.
  const map::UserMap& map = peers_->UserMapNow();
  for (const Host& host : hosts) {
    if (map.LacksQueue(host.id)) counts.all += map::kQueuePartitionsOfNode;
  }
  return counts;
}

Task<void> Copies::TakeUpWork() {
  for (;;) {
    co_await async::Sleep(kBetweenTakings);
    if (!std::exchange(has_new_leads_, false) || is_stopping_) continue;
    // What is wrong with the index is told elsewhere.
    if (!co_await hosting_->mailboxes.take_up_work()) has_new_leads_ = true;
  }
}

}  // namespace cluster::member
