#include "admin/findings/finding_list.h"

#include <algorithm>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace admin {

FindingList::FindingList(service::Findings findings) {
  const auto rank = [](const service::Finding& one) {
    return std::tie(service::KindOf(one.code).severity, one.code, one.subject, one.node, one.detail);
  };
  std::ranges::sort(findings, {}, rank);
  for (service::Finding& finding : findings) {
    if (entries_.empty() || entries_.back().code != finding.code || entries_.back().subject != finding.subject)
      entries_.push_back({.code = finding.code, .subject = finding.subject, .since = finding.since});
    Entry& entry = entries_.back();
    entry.since = std::min(entry.since, finding.since);
    auto detail = std::ranges::find(entry.details, finding.detail, &Detail::text);
    if (detail == entry.details.end()) detail = entry.details.insert(detail, Detail{.text = std::move(finding.detail)});
    if (finding.node != 0 && service::KindOf(finding.code).scope == service::FindingScope::kNode)
      detail->nodes.insert(finding.node);
  }
}

std::size_t FindingList::Count(service::FindingCode code) const {
  return static_cast<std::size_t>(std::ranges::count(entries_, code, &Entry::code));
}

std::string TextWithNodes(const FindingList::Detail& detail) {
  if (detail.nodes.empty()) return detail.text;
  return fmt::format("on {} {}, {}", detail.nodes.size() == 1 ? "node" : "nodes", fmt::join(detail.nodes, ", "),
                     detail.text);
}

void FindingDates::Stamp(service::Findings* findings, base::WallTime now) {
  std::map<FindingId, base::WallTime> lasting;
  for (service::Finding& finding : *findings) {
    if (finding.since != base::WallTime()) continue;
    FindingId id(finding.code, finding.subject);
    const auto known = since_.find(id);
    // The clock may have been set back.
    finding.since = known == since_.end() ? now : std::min(known->second, now);
    lasting.emplace(std::move(id), finding.since);
  }
  since_ = std::move(lasting);
}

}  // namespace admin
