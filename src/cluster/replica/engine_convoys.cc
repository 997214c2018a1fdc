// When the links of Replicas::Engine send what has gathered. docs/decisions/0097-convoys.md
#include <chrono>
#include <utility>

#include "async/deadline.h"
#include "cluster/replica/engine.h"

namespace cluster::replica {

// A disk that is slower than those of the others must not slow the mail that only passes through its node.
void Replicas::Engine::JudgeConvoys() {
  constexpr std::size_t kLinksMin = 3;  // Over fewer, mail travels in bunches by itself.
  wants_convoys_ =
      convoy_judge_.Look(std::chrono::steady_clock::now()) && neighbours_.size() >= kLinksMin && !slow_.contains(node_);
  if (wants_convoys_ && !std::exchange(sends_convoys_, true)) tasks_.Spawn(SendConvoys());
}

// By the clock on the wall all nodes send at the same moments, so what comes from several wakes a node once.
async::Task<void> Replicas::Engine::SendConvoys() {
  constexpr auto kInterval = ConvoyJudge::kInterval;
  while (sends_convoys_) {
    co_await async::Sleep(kInterval - std::chrono::system_clock::now().time_since_epoch() % kInterval);
    sends_convoys_ = wants_convoys_ && !is_stopping_;
    convoys_ += 1;
    for (const std::unique_ptr<Neighbour>& neighbour : neighbours_) neighbour->link()->SendConvoy(sends_convoys_);
  }
}

}  // namespace cluster::replica
