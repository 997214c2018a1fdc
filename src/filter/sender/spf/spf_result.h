// Spf: what a domain says about the client that sends mail in its name (RFC 7208).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace filter::sender {

struct Spf {
  // RFC 7208 §2.6.
  enum class State : std::uint8_t {
    kNone,       // The domain says nothing, or there is none.
    kNeutral,    // It says that it does not say.
    kPass,       // It lets the client send.
    kFail,       // It does not.
    kSoftFail,   // It probably does not.
    kTempError,  // The DNS did not answer; later it may.
    kPermError,  // What the domain says is wrong.
  };
  State state = State::kNone;
  std::string domain;       // That was asked about, in lower case.
  bool is_of_helo = false;  // It is the HELO name's, since the sender is empty.
  std::string explanation;  // For the sender, from the domain itself, when it fails: printable ASCII, or empty.
  std::string detail;       // For people: why. May hold a stranger's bytes.
};

// The word of RFC 8601 §2.7.2: "softfail".
std::string_view ToString(Spf::State state);

}  // namespace filter::sender
