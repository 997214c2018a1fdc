// LeadReports: what the nodes have told of the partitions that they lead.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "cluster/map/planner.h"
#include "cluster/member/words.h"

namespace cluster::member {

// Of two nodes that both tell of a partition the one with the later term leads it. Once a term was heard of, nobody
// with an earlier one counts again: he could show what was so before a change that has been answered.
//
// A value: no I/O, no clock.
class LeadReports {
 public:
  struct Found {
    raft::NodeId node;  // Zero: nobody.
    const Led* led = nullptr;
  };

  // In the place of what that node told before.
  void Take(raft::NodeId node, Leads leads);
  void Forget(raft::NodeId node);
  // Groups may begin anew, with lower terms.
  void ForgetTerms();

  // Valid until the next change.
  Found Of(replog::PartitionId partition) const;
  // Null: it has told nothing.
  const Leads* Of(raft::NodeId node) const;
  // Of a node other than `self` that leads something.
  bool AnotherLacksScramKeys(raft::NodeId self) const;
  bool AnotherLacksSecond(raft::NodeId self) const;

  // Without `here`, `map_applied` and `lacks_second`.
  CopyCounts Count(const std::vector<replog::PartitionId>& partitions) const;
  // For the planner. Nothing: nobody leads it.
  std::optional<map::PartitionReport> ReportOf(replog::PartitionId partition) const;

 private:
  void Index();

  std::map<raft::NodeId, Leads> told_;
  std::map<replog::PartitionId, raft::Term> newest_;
  std::map<replog::PartitionId, Found> leaders_;  // Into `told_`.
};

}  // namespace cluster::member
