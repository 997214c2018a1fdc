#include "cluster/member/distances.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <string>

#include "cluster/member/words.h"

namespace cluster::member {

async::Task<void> Distances::Measure(PeerLinks* links, const map::UserMap* map, raft::NodeId self,
                                     const base::Clock* clock) {
  // A busy node answers late. So a distance shrinks at once, and grows by only so much with each measurement.
  constexpr std::uint32_t kGrowthMsMax = 2;
  constexpr std::chrono::seconds kPingMax{2};
  const auto own = map->nodes.find(self);
  if (own == map->nodes.end()) co_return;
  std::map<std::string, raft::NodeId> targets;
  for (const auto& [id, node] : map->nodes) {
    if (node.zone != own->second.zone && links->IsOpen(id)) targets.emplace(node.zone, id);
  }
  std::erase_if(round_trips_, [&targets](const auto& row) { return !targets.contains(row.first); });
  for (const auto& [zone, node] : targets) {
    const base::SteadyTime began = clock->SteadyNow();
    if (!co_await links->Ask(node, Begin(Word::kPing), kPingMax)) continue;
    const auto took = std::chrono::duration_cast<std::chrono::milliseconds>(clock->SteadyNow() - began);
    const auto ms = static_cast<std::uint32_t>(took.count());
    std::uint32_t& known = round_trips_.try_emplace(zone, ms).first->second;
    known = std::min(ms, known + kGrowthMsMax);
  }
}

}  // namespace cluster::member
