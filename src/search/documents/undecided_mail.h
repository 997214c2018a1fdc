// UndecidedMail: finds the messages that a search must read itself, because the document index cannot rule them out.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "store/text_index.h"

namespace search {

// Finds the messages that the index has not scanned, and those with a document that matches, still waits for its text
// or has only part of it. The index only counts such documents, so the search halves each range that has some.
//
// The caller asks the index about next_range() and passes the answer to Add(), until is_done(). Borrows the UIDs. Pure.
class UndecidedMail {
 public:
  // `uids` ascend. The search ends early once it has found `count_max` of them.
  UndecidedMail(std::span<const std::uint32_t> uids, std::size_t count_max);

  bool is_done() const { return ranges_.empty() || found_.size() >= count_max_; }
  std::span<const std::uint32_t> next_range() const { return ranges_.back(); }
  void Add(const store::DocumentMatches& answer);

  // Ascending. After an early end, there may be more behind the last one.
  const std::vector<std::uint32_t>& found() const { return found_; }
  bool has_ended_early() const { return !ranges_.empty(); }

 private:
  const std::size_t count_max_;
  std::vector<std::span<const std::uint32_t>> ranges_;  // The lowest UIDs come last.
  std::vector<std::uint32_t> found_;
};

}  // namespace search
