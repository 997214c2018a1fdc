// StateHistory: the states of a small collection that clients were given. docs/format/account-values.md
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/fields.h"
#include "jmap/api/standard_methods.h"

namespace jmap {

// The digest of each record, by its id. No digest is 0.
using RecordDigests = std::map<std::string, std::uint64_t>;

RecordDigests DigestRecords(const std::vector<json::object>& records);
std::string StateOf(const RecordDigests& records);
// Takes `*from` towards `to` by at most `changes_max` records, and says how.
Changes AdvanceTowards(RecordDigests* from, const RecordDigests& to, std::uint64_t changes_max);

// An account record, whose key is the type and the JMAP account. The order of its states means nothing, so nodes may
// add theirs in any order, and a restore cannot make it wrong.
struct StateHistory {
  static constexpr std::string_view kName = "jmap/states/";
  static constexpr std::uint8_t kRecordVersion = 1;
  static constexpr std::size_t kUndoEntriesMax = 500;
  using Entries = std::vector<std::pair<std::string, std::uint64_t>>;

  Entries latest{};
  // What leads from each state to the one before it, the newest first. A digest of 0 removes the record.
  std::vector<Entries> undo{};

  void Add(const RecordDigests& records);
  std::optional<RecordDigests> Find(std::string_view state) const;

  friend bool operator==(const StateHistory&, const StateHistory&) = default;
  friend auto Fields(base::Of<StateHistory> auto& v) { return std::tie(v.latest, v.undo); }
};

}  // namespace jmap
