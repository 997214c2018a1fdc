#include "sim/recorded_log.h"

#include <algorithm>
#include <string>

#include "base/check.h"
#include "replog/found_records.h"

namespace sim {
namespace {

// What tells two entries apart.
std::string HeadOf(const Record& record) {
  return std::to_string(record.entry.term.value()) + ' ' + std::to_string(record.payload);
}

}  // namespace

void RecordedLog::Write(raft::Term epoch, raft::Index index, const Record& record) {
  records_.push_back({epoch, index, record});
}

void RecordedLog::Cover(raft::Index index) {
  for (const Written& written : records_) {
    if (written.index == index) covered_epoch_ = std::max(covered_epoch_, written.epoch);
  }
  covered_ = index;
  std::erase_if(records_, [&](const Written& written) { return written.index <= index; });
}

void RecordedLog::Install(raft::Term epoch, raft::Index index) {
  covered_ = index;
  covered_epoch_ = epoch;
  std::erase_if(records_, [&](const Written& written) { return written.index <= index; });
}

base::Result<std::vector<Record>> RecordedLog::Recover() const {
  replog::FoundEntries found;
  found.snapshot_reached = replog::Index(covered_.value());
  found.snapshot_epoch = replog::Epoch(covered_epoch_.value());
  replog::HeadStore heads;
  for (std::size_t i = 0; i < records_.size(); ++i) {
    const Written& written = records_[i];
    found.entries.push_back({.epoch = replog::Epoch(written.epoch.value()),
                             .index = replog::Index(written.index.value()),
                             .place = {.segment = static_cast<std::uint32_t>(i), .generation = 1},
                             .lsn = mffs::Lsn(i + 1),
                             .head = {},
                             .head_bytes = heads.Keep(HeadOf(written.record))});
  }
  ASSIGN_OR_RETURN(
      const replog::ChosenEntries chosen,
      replog::ChooseEntries(replog::PartitionId(0), std::move(found), replog::Index(0), replog::MovedPlaces(), false));
  std::vector<Record> log;
  for (const replog::FoundEntry& entry : chosen.entries) log.push_back(records_[entry.place.segment].record);
  return log;
}

}  // namespace sim
