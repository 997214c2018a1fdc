// ArcResult: what became of the chain of handlers that a mail carries (RFC 8617 §5.2).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace filter::sender {

// One handler, by what it added to the mail.
struct ArcSet {
  std::string domain;   // d= of its seal.
  std::string results;  // What it found: the body of ARC-Authentication-Results behind "i=N;", on one line.
};

struct ArcResult {
  enum class State : std::uint8_t {
    kNone,  // No handler has added anything.
    kPass,
    kFail,       // Counts as kNone (RFC 8617 §5.2), but for whoever seals the mail again.
    kTempError,  // A key could not be fetched now. For good it is kFail (RFC 8617 §5.2.1): nobody checks again.
  };
  State state = State::kNone;
  std::vector<ArcSet> sets;  // With kPass alone; the first handler first. A verdict needs trust in each of them.
  std::string detail;        // For people: why. May hold a stranger's bytes.
};

}  // namespace filter::sender
