#include "sim/disk.h"

#include <limits>
#include <utility>

namespace sim {

std::uint64_t Disk::Begin(DiskWrite write) {
  in_flight_.emplace(++last_number_, std::move(write));
  return last_number_;
}

bool Disk::Finish(std::uint64_t number) {
  const auto write = in_flight_.extract(number);
  if (write.empty()) return false;
  Apply(write.mapped(), std::numeric_limits<std::size_t>::max());
  return true;
}

void Disk::CutPower(base::Random& random) {
  for (const auto& [number, write] : std::exchange(in_flight_, {})) {
    const std::uint64_t fate = random.Below(3);
    if (fate == 0) continue;
    const std::size_t parts = write.payloads.size() + 2;
    Apply(write, fate == 1 ? parts : random.Below(parts));
  }
}

void Disk::FinishAll() {
  while (!in_flight_.empty()) Finish(in_flight_.begin()->first);
}

void Disk::Apply(const DiskWrite& write, std::size_t parts_max) {
  const auto found = image_.replicas.find(write.group);
  if (parts_max == 0 || found == image_.replicas.end() || found->second.member != write.member) return;
  ++image_.written;
  Replica& replica = found->second;
  if (write.snapshot) {
    if (write.snapshot->snapshot.index <= replica.snapshot.index) return;
    replica.snapshot = write.snapshot->snapshot;
    replica.snapshot_state = write.snapshot->state;
    replica.log.Release(write.snapshot->upto);
    replica.records.Cover(write.snapshot->snapshot.index);
    return;
  }
  const raft::NeedWrite& step = *write.step;
  replica.state = step.state;
  if (parts_max < 2) return;
  if (step.install) {
    replica.snapshot = *step.install;
    replica.snapshot_state = write.installed;
    replica.log = Log(step.install->index);
    replica.records.Install(step.accepted_in, step.install->index);
  }
  for (std::size_t i = 0; i < step.entries.size() && i + 2 < parts_max; ++i) {
    const raft::Index index(step.first.value() + i);
    const Record record{step.entries[i], write.payloads[i]};
    replica.log.Put(index, record);
    replica.records.Write(step.accepted_in, index, record);
  }
}

}  // namespace sim
