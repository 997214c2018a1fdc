// DkimResult: what became of one DKIM signature of a mail (RFC 6376 §3.9, in the words of RFC 8601 §2.7.1).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace filter::sender {

struct DkimResult {
  enum class State : std::uint8_t {
    kPass,
    kFail,
    kPolicy,     // The signature is right, and we don't take it: a key too short, for instance.
    kNeutral,    // It could not be read or processed.
    kTempError,  // The key could not be fetched now.
    kPermError,  // It will never be verified: no key, for instance.
  };
  State state = State::kNeutral;
  std::string domain;    // d=, the domain that answers for the mail.
  std::string selector;  // s=
  std::string identity;  // i=, or "@" and the domain.
  std::string detail;    // For people: why. May hold a stranger's bytes.
};

// The word of RFC 8601 §2.7.1: "temperror".
std::string_view ToString(DkimResult::State state);

}  // namespace filter::sender
