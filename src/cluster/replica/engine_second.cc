// Of two nodes one votes alone, so Raft commits without the other. Replicas::Engine holds the answers back until that
// has the entries too. docs/design/cluster.md, "Two nodes"
#include <algorithm>
#include <memory>
#include <utility>

#include "base/log.h"
#include "cluster/replica/engine.h"

namespace cluster::replica {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using raft::Index;

namespace {

constexpr std::uint32_t kSecondTicks = 20;

Error OneCopy(Errc code) {
  return {code, "no other node of the cluster is replicating now, and cluster.copies_min is 2"};
}

}  // namespace

Result<> Replicas::Engine::AdmitWithoutSecond() const {
  if (copies_min_ > 1 && goes_on_alone_) return OneCopy(Errc::kBusy);
  return {};
}

Task<Result<>> Replicas::Engine::AwaitSecond(replog::PartitionId partition, Index index) {
  Copy* const copy = Find(partition);
  if (copy->OthersHave() >= index) co_return Result<>();
  if (goes_on_alone_ || copy->members.All().size() == 1) {
    copy->answered_alone = std::max(copy->answered_alone, index);
    co_return OneCopy(Errc::kTimeout);
  }
  if (is_stopping_) co_return Error(Errc::kClosed, "the node is shutting down, and this has not been replicated yet");
  const auto waiter = std::make_shared<async::OneShot<Result<>>>();
  copy->unshared.push_back({.index = index, .since_tick = ticks_, .waiter = waiter});
  co_return co_await waiter->Wait();
}

void Replicas::Engine::SettleUnshared(Copy* copy) {
  const Index have = copy->OthersHave();
  std::erase_if(copy->unshared, [&](const Unshared& unshared) {
    // No change of members ends, and nobody gets the lead, before another node has all entries up to there.
    if (unshared.index <= have || !copy->MayHaveOnlyCopy()) {
      Tell(unshared.waiter, {});
      return true;
    }
    if (!goes_on_alone_) return false;
    copy->answered_alone = std::max(copy->answered_alone, unshared.index);
    Tell(unshared.waiter, OneCopy(Errc::kTimeout));
    return true;
  });
}

// For all partitions at once: else the first mail of each would wait its own two seconds.
void Replicas::Engine::WatchSecond() {
  bool has_second = false;
  bool follows = true;
  bool has_all = true;
  for (auto& [partition, copy] : copies_) {
    // The queue of a node begins with one member, and takes no mail until it has three.
    const bool is_unused = replog::IsOfNodeQueue(partition) && copy.unshared.empty() && copy.answered_alone == Index();
    if (!copy.MayHaveOnlyCopy() || is_unused) continue;
    if (!copy.unshared.empty() && ticks_ - copy.unshared.front().since_tick >= kSecondTicks) {
      copy.overdue = copy.unshared.front().index;
      goes_on_alone_ = true;
    }
    const auto is_in_step = [&](raft::MemberId id) { return HealthOf(copy.partition, id) == Health::kInStep; };
    std::vector<raft::MemberId> others = copy.members.All();
    std::erase(others, copy.note.member);
    has_second = has_second || !others.empty();
    follows = follows && std::ranges::any_of(others, is_in_step) && copy.OthersHave() >= copy.overdue;
    has_all = has_all && copy.OthersHave() >= copy.answered_alone;
  }
  second_missed_ticks_ = follows ? 0 : second_missed_ticks_ + 1;
  goes_on_alone_ = !follows && (goes_on_alone_ || !has_second || second_missed_ticks_ >= kSecondTicks);
  for (auto& [partition, copy] : copies_) {
    if (!copy.unshared.empty()) SettleUnshared(&copy);
  }
  TellOfSecond((has_second || copies_min_ > 1) && (goes_on_alone_ || (lacks_second_ && !has_all)));
}

void Replicas::Engine::TellOfSecond(bool is_lacking) {
  if (std::exchange(lacks_second_, is_lacking) == is_lacking) return;
  if (!is_lacking) return base::LogInfo("cluster_one_copy_over", {});
  base::LogWarning("cluster_one_copy",
                   {{"why", "no other node has replicated this node's mail for 2 s, or it is still catching up"},
                    {"note", copies_min_ > 1 ? "new mail gets 451" : "new mail is stored on this node only"},
                    {"do", "see `posthorn cluster status`"}});
}

}  // namespace cluster::replica
