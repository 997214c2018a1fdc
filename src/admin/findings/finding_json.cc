#include "admin/findings/finding_json.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/control/json_values.h"

namespace admin {

namespace json = boost::json;

namespace {

// The year 3058. A later time from a peer could overflow base::WallTime.
constexpr std::uint64_t kFindingSinceSecondsMax = 1ull << 35;

json::array FindingListJson(const FindingList& list) {
  json::array rows;
  for (const FindingList::Entry& entry : list.entries()) {
    json::array details;
    for (const FindingList::Detail& detail : entry.details) {
      details.push_back(json::object{{"text", JsonText(detail.text)},
                                     {"nodes", json::array(detail.nodes.begin(), detail.nodes.end())}});
    }
    const service::FindingKind& kind = service::KindOf(entry.code);
    rows.push_back(json::object{{"code", kind.name},
                                {"severity", ToString(kind.severity)},
                                {"subject", JsonText(entry.subject)},
                                {"since", JsonTime(entry.since)},
                                {"meaning", kind.meaning},
                                {"remedy", kind.remedy},
                                {"details", std::move(details)}});
  }
  return rows;
}

// The summary has sentences of its own for the states of the cluster, and quotes the other critical findings.
bool IsQuotedBySummary(const service::FindingKind& kind) {
  return kind.severity == service::FindingSeverity::kCritical && kind.scope != service::FindingScope::kCluster;
}

// Scripts take a row with a key such as "volume.size" to be about the node that they have asked.
json::object StatusRowOfFinding(const FindingList::Entry& entry, const FindingList::Detail& detail,
                                std::uint32_t self) {
  const service::FindingKind& kind = service::KindOf(entry.code);
  std::set<std::uint32_t> others = detail.nodes;
  const bool is_elsewhere = !others.empty() && others.erase(self) == 0;
  std::string text = is_elsewhere ? TextWithNodes(detail) : detail.text;
  if (!is_elsewhere && !others.empty())
    text += fmt::format(" (also on {} {})", others.size() == 1 ? "node" : "nodes", fmt::join(others, ", "));
  const std::string_view own_key = kind.key.empty() ? std::string_view(entry.subject) : kind.key;
  json::object row;
  row["key"] = JsonText(is_elsewhere ? "cluster" : own_key);
  row[kind.severity == service::FindingSeverity::kNote ? "note" : "warning"] = JsonText(text);
  if (IsQuotedBySummary(kind)) row["critical"] = true;
  if (is_elsewhere) row["elsewhere"] = true;
  return row;
}

service::Finding FindingOfRow(const json::object& row, service::FindingCode code, std::string_view text_name,
                              std::uint32_t node) {
  const auto seconds = static_cast<std::int64_t>(std::min(CountIn(row, "since"), kFindingSinceSecondsMax));
  return {.code = code,
          .subject = StringIn(row, "subject"),
          .detail = StringIn(row, text_name),
          .since = base::WallTime(std::chrono::seconds(seconds)),
          .node = node};
}

}  // namespace

void AddFindingsToStatus(const FindingList& list, std::uint32_t self, json::object* status) {
  json::array warnings;
  json::array notes;
  for (const FindingList::Entry& entry : list.entries()) {
    json::array& rows = service::KindOf(entry.code).severity == service::FindingSeverity::kNote ? notes : warnings;
    for (const FindingList::Detail& detail : entry.details) rows.push_back(StatusRowOfFinding(entry, detail, self));
  }
  (*status)["findings"] = FindingListJson(list);
  (*status)["warnings"] = std::move(warnings);
  (*status)["notes"] = std::move(notes);
}

void AddFindingsToClusterStatus(const FindingList& list, json::object* status) {
  json::array warnings;
  json::array critical;
  json::array blocked;
  json::array notes;
  for (const FindingList::Entry& entry : list.entries()) {
    const service::FindingKind& kind = service::KindOf(entry.code);
    for (const FindingList::Detail& detail : entry.details) {
      const json::string text = JsonText(TextWithNodes(detail));
      (kind.severity == service::FindingSeverity::kNote ? notes : warnings).push_back(text);
      if (IsQuotedBySummary(kind)) critical.push_back(text);
      if (entry.code == service::FindingCode::kMovesBlocked) blocked.push_back(text);
    }
  }
  (*status)["findings"] = FindingListJson(list);
  (*status)["warnings"] = std::move(warnings);
  (*status)["critical"] = std::move(critical);
  (*status)["blocked"] = std::move(blocked);
  (*status)["notes"] = std::move(notes);
}

json::object NodeFindingsJson(const service::Findings& findings) {
  json::array warnings;
  json::array notes;
  for (const service::Finding& finding : findings) {
    const service::FindingKind& kind = service::KindOf(finding.code);
    if (kind.scope != service::FindingScope::kNode) continue;
    const bool is_note = kind.severity == service::FindingSeverity::kNote;
    json::object row{{"code", kind.name},
                     {"subject", JsonText(finding.subject)},
                     {"since", base::SecondsOf(finding.since)},
                     {"critical", kind.severity == service::FindingSeverity::kCritical}};
    row[is_note ? "note" : "warning"] = JsonText(finding.detail);
    (is_note ? notes : warnings).push_back(std::move(row));
  }
  return {{"warnings", std::move(warnings)}, {"notes", std::move(notes)}};
}

service::Findings ReadNodeFindings(const json::object& answer, std::uint32_t node) {
  service::Findings findings;
  for (const json::value& value : ListIn(answer, "warnings")) {
    const json::object& row = value.as_object();
    const service::FindingCode other =
        row.at("critical").as_bool() ? service::FindingCode::kOtherCritical : service::FindingCode::kOtherWarning;
    findings.push_back(
        FindingOfRow(row, service::FindingCodeNamed(StringIn(row, "code")).value_or(other), "warning", node));
  }
  for (const json::value& value : ListIn(answer, "notes")) {
    const json::object& row = value.as_object();
    if (const std::optional<service::FindingCode> code = service::FindingCodeNamed(StringIn(row, "code")))
      findings.push_back(FindingOfRow(row, *code, "note", node));
  }
  return findings;
}

}  // namespace admin
