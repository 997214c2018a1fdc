// How Copies brings a copy of each partition to each node, and the votes to those who should have them.
#include <algorithm>
#include <utility>

#include "base/log.h"
#include "base/random.h"
#include "cluster/member/copies.h"

namespace cluster::member {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using raft::MemberChange;
using raft::MemberId;
using raft::NodeId;
using replog::PartitionId;

namespace {

// Each may have a question open, of which a link takes 256.
constexpr std::size_t kAtWorkMax = 130;

}  // namespace

CopyCounts Copies::Count() const {
  CopyCounts counts{.all = hosting_->partitions.size()};
  counts.lacks_second = replicas_->LacksSecondCopy();
  const std::vector<Host> hosts = peers_->Hosts();
  for (const PartitionId partition : hosting_->partitions) {
    if (replicas_->SelfOf(partition) != MemberId()) counts.here += 1;
    if (!replicas_->LeadOf(partition).is_ours) continue;
    const CopyView view = ViewOf(partition, hosts);
    std::size_t voters_in_step = 0;
    for (const auto& [member, health] : view.health) {
      const std::size_t votes = view.members.IsVoter(member) ? 1 : 0;
      const std::size_t is_in_step = health == replica::Health::kInStep ? 1 : 0;
      NodeCopies& of_node = counts.nodes[member.node];
      of_node.members += 1;
      of_node.in_step += is_in_step;
      of_node.votes += votes;
      voters_in_step += votes & is_in_step;
    }
    counts.led += 1;
    if (voters_in_step >= kVotersMax && !view.members.IsJoint()) counts.safe += 1;
    if (IsSettled(view)) counts.settled += 1;
  }
  return counts;
}

std::size_t Copies::CountLacking() const {
  const auto lacks = [this](PartitionId partition) { return replicas_->MembersOf(partition).voters.empty(); };
  return static_cast<std::size_t>(std::ranges::count_if(hosting_->partitions, lacks));
}

std::vector<NodeId> Copies::PlacedOf(PartitionId partition) const {
  const auto& partitions = peers_->UserMapNow().partitions;
  const auto placed = partitions.find(map::PartitionId(partition.value()));
  return placed == partitions.end() ? std::vector<NodeId>() : placed->second.copies;
}

CopyView Copies::ViewOf(PartitionId partition, const std::vector<Host>& hosts) const {
  CopyView view{.self = self_,
                .placed = PlacedOf(partition),
                .keepers = PlacedOf(kFirstPartition),
                .hosts = hosts,
                .copy = replicas_->SelfOf(partition),
                .leads = replicas_->LeadOf(partition).is_ours,
                .members = replicas_->MembersOf(partition),
                .health = {},
                .home = LeaderOf(kFirstPartition)};
  for (const MemberId member : view.members.All()) view.health[member] = replicas_->HealthOf(partition, member);
  if (partition != kFirstPartition || !view.leads) return view;
  // All others follow the first. Not before their groups are there: once the map names another node none is founded.
  view.keepers = CountLacking() == 0 ? ChooseKeepers(view.placed, hosts, self_) : std::vector<NodeId>();
  return view;
}

bool Copies::Tend(bool asks_silent) {
  const std::vector<Host> hosts = peers_->Hosts();
  for (const PartitionId partition : hosting_->partitions) {
    if (at_work_.size() >= kAtWorkMax) break;
    const bool follows = replicas_->SelfOf(partition) != MemberId() && !replicas_->LeadOf(partition).is_ours;
    if (follows || at_work_.contains(partition)) continue;
    CopyView view = ViewOf(partition, hosts);
    view.asks_silent = asks_silent;
    std::optional<CopyStep> step = NextCopyStep(view);
    if (!step) continue;
    at_work_.insert(partition);
    tasks_.Spawn(Work(partition, *std::move(step)));
  }
  return !at_work_.empty();
}

Task<void> Copies::Work(PartitionId partition, CopyStep first) {
  Result<> done;
  for (std::optional step = std::move(first); step && done;) {
    done = co_await Do(partition, *std::move(step));
    step = NextCopyStep(ViewOf(partition, peers_->Hosts()));
  }
  at_work_.erase(partition);
  // "Busy" is said of what comes about by itself: another step first, or a member that is not yet in step.
  if (done || done.error().code() == Errc::kBusy || std::exchange(told_, done.error().message()) == told_) co_return;
  base::LogWarning("cluster_copy_not_made", {{"partition", partition.value()},
                                             {"why", done.error().message()},
                                             {"note", "it is tried again until it comes about"}});
}

Task<Result<>> Copies::Do(PartitionId partition, CopyStep step) {
  if (std::holds_alternative<FoundGroup>(step)) {
    co_return co_await replicas_->Found(partition, {.voters = {{self_, 1}}});
  }
  if (auto* const place = std::get_if<PlaceCopies>(&step)) {
    const map::Place entry{
        .partition = map::PartitionId(partition.value()), .before = PlacedOf(partition), .copies = place->nodes};
    CO_RETURN_IF_ERROR(co_await peers_->Enter(entry));
    // This node's copy of the map may hear of it later.
    co_return PlacedOf(partition) == entry.copies ? Result<>() : Error(Errc::kBusy, "the map changes");
  }
  if (const auto* const invite = std::get_if<InviteCopy>(&step)) co_return co_await Invite(partition, invite->node);
  co_return co_await replicas_->Change(partition, std::get<ChangeCopies>(std::move(step)).changes);
}

Task<Result<>> Copies::Invite(PartitionId partition, NodeId node) {
  MemberId guest{node, static_cast<std::uint32_t>(base::SecureRandom64() | 1)};
  ASSIGN_OR_CO_RETURN(guest.life, co_await peers_->Invite(guest, partition));
  const std::vector<MemberId> members = replicas_->MembersOf(partition).All();
  if (std::ranges::find(members, guest) != members.end()) co_return Result<>();
  co_return co_await replicas_->Change(partition, {{MemberChange::Kind::kLearner, guest}});
}

Task<Result<std::uint32_t>> Copies::Open(PartitionId partition, std::uint32_t life) {
  const MemberId here = replicas_->SelfOf(partition);
  if (here != MemberId()) co_return here.life;
  CO_RETURN_IF_ERROR(co_await replicas_->Join(partition, {self_, life}));
  co_return life;
}

}  // namespace cluster::member
