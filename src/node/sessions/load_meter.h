// LoadMeter: how much a node has to do, as it tells the others of its cluster.
#pragma once

#include <chrono>
#include <cstdint>

#include "base/clock.h"
#include "cluster/member/words.h"
#include "mffs/volume.h"
#include "replog/log.h"

namespace node {

class Listeners;
class LoadWatch;
class VolumeGrowth;

// Thread: the node's shard. Borrows the parts of its World.
class LoadMeter {
 public:
  struct World {
    const base::Clock* clock = nullptr;
    replog::Log* log = nullptr;
    mffs::Volume* volume = nullptr;
    const VolumeGrowth* growth = nullptr;
    const LoadWatch* load_watch = nullptr;
    const Listeners* listeners = nullptr;
  };
  explicit LoadMeter(const World& world);

  // Rates are of the time between two calls that lie half a second apart at least.
  cluster::member::Load Read();

 private:
  struct Totals {
    base::SteadyTime at;
    std::chrono::nanoseconds processor{};
    std::uint64_t changes = 0;
  };
  Totals TotalsNow() const;

  const World world_;
  Totals before_;
  cluster::member::Load load_;
};

}  // namespace node
