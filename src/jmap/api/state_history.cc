#include "jmap/api/state_history.h"

#include <fmt/format.h>

#include "mail/digest.h"

namespace jmap {
namespace {

// The entries that turn `from` into `to`.
StateHistory::Entries DifferenceOf(const RecordDigests& from, const RecordDigests& to) {
  StateHistory::Entries entries;
  for (const auto& [id, digest] : from) {
    if (!to.contains(id)) entries.emplace_back(id, 0);
  }
  for (const auto& [id, digest] : to) {
    const auto old = from.find(id);
    if (old == from.end() || old->second != digest) entries.emplace_back(id, digest);
  }
  return entries;
}

void ApplyEntries(const StateHistory::Entries& entries, RecordDigests* records) {
  for (const auto& [id, digest] : entries) {
    if (digest == 0) {
      records->erase(id);
    } else {
      (*records)[id] = digest;
    }
  }
}

}  // namespace

RecordDigests DigestRecords(const std::vector<json::object>& records) {
  RecordDigests digests;
  for (const json::object& record : records) {
    const auto bytes = mail::DigestOf(Serialize(record));
    std::uint64_t digest = 0;
    for (std::size_t i = 0; i < sizeof(digest); ++i) digest = digest << 8 | bytes.at(i);
    digests.emplace(record.at("id").as_string(), digest | 1);
  }
  return digests;
}

// Each digest covers its record's id, so their sum stands for the set.
std::string StateOf(const RecordDigests& records) {
  std::uint64_t sum = 0;
  for (const auto& [id, digest] : records) sum += digest;
  return fmt::format("S{:x}", sum);
}

Changes AdvanceTowards(RecordDigests* from, const RecordDigests& to, std::uint64_t changes_max) {
  StateHistory::Entries entries = DifferenceOf(*from, to);
  Changes changes{.new_state = {}, .has_more = entries.size() > changes_max};
  if (changes.has_more) entries.resize(changes_max);
  for (const auto& [id, digest] : entries) {
    std::vector<std::string>& kept = from->contains(id) ? changes.updated : changes.created;
    (digest == 0 ? changes.destroyed : kept).push_back(id);
  }
  ApplyEntries(entries, from);
  changes.new_state = StateOf(*from);
  return changes;
}

void StateHistory::Add(const RecordDigests& records) {
  Entries back = DifferenceOf(records, RecordDigests(latest.begin(), latest.end()));
  if (back.empty()) return;
  latest.assign(records.begin(), records.end());
  std::size_t entries = back.size();
  std::size_t kept = 0;
  while (kept < undo.size() && (entries += undo[kept].size()) <= kUndoEntriesMax) kept += 1;
  undo.resize(kept);
  undo.insert(undo.begin(), std::move(back));
}

std::optional<RecordDigests> StateHistory::Find(std::string_view state) const {
  RecordDigests records(latest.begin(), latest.end());
  for (const Entries& step : undo) {
    if (StateOf(records) == state) return records;
    ApplyEntries(step, &records);
  }
  return StateOf(records) == state ? std::optional(std::move(records)) : std::nullopt;
}

}  // namespace jmap
