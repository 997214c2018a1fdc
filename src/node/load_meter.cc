#include "node/load_meter.h"

#include <algorithm>
#include <cmath>
#include <ctime>
#include <thread>

#include "node/node_parts.h"

namespace node {

LoadMeter::LoadMeter(const Node::Parts* parts) : parts_(parts), before_(TotalsNow()) {}

LoadMeter::Totals LoadMeter::TotalsNow() const {
  timespec used{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
  return {.at = parts_->world.clock->SteadyNow(),
          .processor = std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec),
          .changes = parts_->log->Status().entries_committed};
}

cluster::member::Load LoadMeter::Read() {
  const Totals now = TotalsNow();
  const std::chrono::duration<double> passed = now.at - before_.at;
  if (passed >= std::chrono::milliseconds(500)) {
    const double busy =
        (now.processor - before_.processor) / passed / std::max(std::thread::hardware_concurrency(), 1u);
    load_.busy_percent = static_cast<std::uint32_t>(std::lround(100 * std::min(busy, 1.0)));
    load_.changes_per_second =
        static_cast<std::uint64_t>(std::llround(static_cast<double>(now.changes - before_.changes) / passed.count()));
    before_ = now;
  }
  const mffs::SpaceStatus space = parts_->volume->Status().space;
  load_.volume_used_bytes = space.live_bytes;
  load_.volume_bytes = space.capacity_bytes;
  load_.connections = 0;
  for (const char* const protocol : {"smtp", "submission", "submissions", "pop3", "pop3s", "imap", "imaps"}) {
    load_.connections += parts_->listeners->sessions(protocol);
  }
  return load_;
}

}  // namespace node
