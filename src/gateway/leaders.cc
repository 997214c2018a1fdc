#include "gateway/leaders.h"

#include <algorithm>
#include <ctime>
#include <utility>

namespace gateway {

using replog::PartitionId;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds kIdleAwaitedMax{1};

// It goes on while the process is stopped, and while the machine sleeps.
std::chrono::nanoseconds SinceBoot() {
  timespec now{};
  ::clock_gettime(CLOCK_BOOTTIME, &now);
  return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
}

}  // namespace

Leaders::Leaders(async::Executor executor, std::uint32_t partitions, std::function<void(PartitionId)> lost)
    : rows_(partitions), lost_(std::move(lost)), changed_(executor), idle_(executor) {}

void Leaders::Set(PartitionId partition, NodeNumber leader, bool has_copy) {
  Row& row = rows_.at(partition.value());
  row.has_copy = has_copy;
  const NodeNumber before = Of(partition);
  if (before == leader) return;
  row.leader.store(leader.value(), std::memory_order_release);
  if (leader == kNobody) row.unled_since = steady_clock::now();
  if (leader == kThisNode) not_here_ -= 1;
  if (before == kThisNode) {
    not_here_ += 1;
    lost_(partition);
  }
  changed_.NotifyAll();
}

void Leaders::SetServes(bool serves) {
  if (std::exchange(serves_, serves) && !serves) era_ += 1;
  changed_.NotifyAll();
}

void Leaders::SetIsFront(bool is_front) {
  if (std::exchange(is_front_, is_front) && !is_front) era_ += 1;
  changed_.NotifyAll();
}

async::Task<void> Leaders::AwaitIdle(PartitionId partition) {
  struct Awaiting {
    std::uint32_t* count;
    explicit Awaiting(std::uint32_t* of) : count(of) { *count += 1; }
    ~Awaiting() { *count -= 1; }
  };
  const Awaiting awaiting(&awaiting_idle_);
  const auto end = steady_clock::now() + kIdleAwaitedMax;
  while (rows_.at(partition.value()).visits > 0 && steady_clock::now() < end) {
    co_await idle_.WaitFor(end - steady_clock::now());
  }
}

NodeNumber Leaders::Of(PartitionId partition) const {
  if (partition.value() >= rows_.size()) return kNobody;
  return NodeNumber(rows_[partition.value()].leader.load(std::memory_order_acquire));
}

bool Leaders::MayRead(PartitionId partition) const {
  return IsHere(partition) && (!confirming_.ask || SinceBoot() < rows_[partition.value()].confirmed_until.load());
}

async::Task<bool> Leaders::Confirm(PartitionId partition) {
  if (!confirming_.ask) co_return true;
  const std::chrono::nanoseconds until = SinceBoot() + confirming_.holds_for;
  if (!co_await confirming_.ask(partition)) co_return false;
  Row& row = rows_.at(partition.value());
  row.confirmed_until = std::max(row.confirmed_until.load(), until);
  co_return true;
}

bool Leaders::HasCopy(PartitionId partition) const {
  return partition.value() < rows_.size() && rows_[partition.value()].has_copy;
}

bool Leaders::ShowsOwnCopy(PartitionId partition) const {
  return !HasClients() && HasCopy(partition);
}

bool Leaders::IsAwaited(PartitionId partition) const {
  return HasClients() && partition.value() < rows_.size() &&
         steady_clock::now() < rows_[partition.value()].unled_since + kUnledMax;
}

Leaders::Visit::Visit(Leaders* leaders, PartitionId partition) : leaders_(leaders), partition_(partition) {
  leaders_->rows_.at(partition_.value()).visits += 1;
}

Leaders::Visit::~Visit() {
  const bool is_idle = --leaders_->rows_[partition_.value()].visits == 0;
  if (is_idle && leaders_->awaiting_idle_ > 0) leaders_->idle_.NotifyAll();
}

}  // namespace gateway
