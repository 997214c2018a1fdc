// Listings: the hits of one mail in the DNS lists of one step.
#pragma once

#include <cmath>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "filter/dnsbl/list_entry.h"
#include "filter/step.h"

namespace filter {

// Each entry counts once, and of the entries with one cause only the one with the most points. A hit goes into the
// findings at once, so that it counts even if other lookups time out. Borrows the findings.
class Listings {
 public:
  Listings(std::string_view reason, Findings* findings) : reason_(reason), findings_(findings) {}

  void Add(const dnsbl::ListEntry* entry, std::string detail) {
    if (!counted_.insert(entry).second) return;
    const std::size_t next = findings_->reasons.size();
    const std::size_t index = entry->cause ? index_of_cause_.emplace(*entry->cause, next).first->second : next;
    if (index == next) findings_->Add(reason_, 0);
    mail::Reason& reason = findings_->reasons[index];
    if (std::abs(entry->points) <= std::abs(reason.weight)) return;
    reason.weight = entry->points;
    reason.detail = std::move(detail);
  }

 private:
  std::string_view reason_;
  Findings* findings_;
  std::set<const dnsbl::ListEntry*> counted_;
  std::map<dnsbl::Cause, std::size_t> index_of_cause_;  // In Findings::reasons.
};

}  // namespace filter
