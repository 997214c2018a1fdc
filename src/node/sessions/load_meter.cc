#include "node/sessions/load_meter.h"

#include <algorithm>
#include <cmath>
#include <ctime>

#include "base/usable_cpus.h"
#include "node/sessions/listeners.h"
#include "node/sessions/load_watch.h"
#include "node/storage/volume_growth.h"

namespace node {

LoadMeter::LoadMeter(const World& world) : world_(world), before_(TotalsNow()) {}

LoadMeter::Totals LoadMeter::TotalsNow() const {
  timespec used{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
  return {.at = world_.clock->SteadyNow(),
          .processor = std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec),
          .changes = world_.log->Status().entries_committed};
}

cluster::member::Load LoadMeter::Read() {
  const Totals now = TotalsNow();
  const std::chrono::duration<double> passed = now.at - before_.at;
  if (passed >= std::chrono::milliseconds(500)) {
    const double busy = (now.processor - before_.processor) / passed / base::UsableCpus();
    load_.busy_percent = static_cast<std::uint32_t>(std::lround(100 * std::min(busy, 1.0)));
    load_.changes_per_second =
        static_cast<std::uint64_t>(std::llround(static_cast<double>(now.changes - before_.changes) / passed.count()));
    before_ = now;
  }
  const mffs::VolumeStatus volume = world_.volume->Status();
  load_.disk_bytes_per_second = volume.write_bytes_per_second;
  load_.disk_holds_up = volume.is_saturated;
  load_.volume_used_bytes = volume.space.live_bytes;
  // A node's share of the mail follows this size. With the present size, each growth would bring the node more mail.
  load_.volume_bytes = world_.growth->Largest().capacity_bytes;
  load_.overload = world_.load_watch->LastingWarning().value_or("");
  load_.connections = 0;
  for (const char* const protocol :
       {"smtp", "submission", "submissions", "lmtp", "pop3", "pop3s", "imap", "imaps", "managesieve", "public-https"}) {
    load_.connections += world_.listeners->sessions(protocol);
  }
  return load_;
}

}  // namespace node
