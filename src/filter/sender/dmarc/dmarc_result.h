// Dmarc: whether somebody vouches for the domain that a mail shows as its author's (RFC 9989).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace filter::sender {

struct Dmarc {
  enum class State : std::uint8_t {
    kNone,       // The domain takes no part, or the mail shows no domain.
    kPass,       // SPF or DKIM vouches for it.
    kFail,       // Neither does.
    kTempError,  // The DNS did not answer; later it may.
    kPermError,  // It cannot be told: the mail shows too many domains.
  };
  // What the domain asks for when its mail fails. Each is stricter than the one before.
  enum class Policy : std::uint8_t { kNone, kQuarantine, kReject };

  State state = State::kNone;
  Policy policy = Policy::kNone;
  std::string domain;            // The author's. Of several, the one that decided.
  std::string policy_domain;     // Where its policy was found: the domain itself or one above it.
  bool is_spf_aligned = false;   // SPF passes for a domain of the same organisation.
  bool is_dkim_aligned = false;  // A signature does.
  bool wants_reports = false;    // The policy's domain asks for aggregate reports (dmarc_tally.h).
  std::string detail;            // For people: why. May hold a stranger's bytes.
};

// The words of RFC 8601 §2.7 and RFC 9989 §4.7: "temperror", "quarantine".
std::string_view ToString(Dmarc::State state);
std::string_view ToString(Dmarc::Policy policy);

}  // namespace filter::sender
