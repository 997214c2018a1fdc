// LeftReplicas: which replicas on a cluster node's volume have left their Raft groups. Their logs stay there for a
// while, complete but out of date. docs/format/replica.md, "Notes".
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "mffs/check/segment_survey.h"
#include "replog/types.h"

namespace salvage {

// Needs no order of the records, and no snapshot: a member that has left never comes back, and Note::past grows from
// one replica of a partition to the next. Thread: one.
class LeftReplicas {
 public:
  // Any record of the volume, also a released one. What is no readable note is skipped.
  void Add(const mffs::SurveyedRecord& record);

  bool HasLeft(replog::PartitionId partition) const;

 private:
  // Of the notes with the greatest Note::past.
  struct Newest {
    std::uint64_t past = 0;
    std::map<std::uint64_t, bool> has_left;  // By member.
  };
  void AddNotes(std::string_view notes);

  std::map<replog::PartitionId, Newest> partitions_;
};

}  // namespace salvage
