// FindingList: the findings of all nodes, merged by code and subject. FindingDates: since when each has lasted. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "service/finding.h"

namespace admin {

// Tells one finding from another, on any node and at any time.
using FindingId = std::pair<service::FindingCode, std::string>;

// The list does not depend on the order in which the nodes have answered.
class FindingList {
 public:
  // Nodes may word the same finding differently, for example with their own figures, and no wording is dropped.
  struct Detail {
    std::string text;
    std::set<std::uint32_t> nodes;  // It is empty without a cluster, and unless the scope is kNode.
  };
  struct Entry {
    service::FindingCode code;
    std::string subject;
    base::WallTime since;  // The earliest of all nodes.
    std::vector<Detail> details;
  };

  FindingList() = default;
  explicit FindingList(service::Findings findings);

  // Returns the most severe first.
  const std::vector<Entry>& entries() const { return entries_; }
  // Returns how many subjects have a finding with this code.
  std::size_t Count(service::FindingCode code) const;

 private:
  std::vector<Entry> entries_;
};

// Returns the text, after "on nodes 1, 2, " if it has nodes.
std::string TextWithNodes(const FindingList::Detail& detail);

class FindingDates {
 public:
  // Gives each finding that has no `since` the time of the first call that had it, and forgets those that have ended.
  void Stamp(service::Findings* findings, base::WallTime now);

 private:
  std::map<FindingId, base::WallTime> since_;
};

}  // namespace admin
