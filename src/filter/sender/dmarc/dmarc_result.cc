#include "filter/sender/dmarc/dmarc_result.h"

namespace filter::sender {

std::string_view ToString(Dmarc::State state) {
  switch (state) {
    case Dmarc::State::kNone:
      return "none";
    case Dmarc::State::kPass:
      return "pass";
    case Dmarc::State::kFail:
      return "fail";
    case Dmarc::State::kTempError:
      return "temperror";
    case Dmarc::State::kPermError:
      return "permerror";
  }
  return "unknown";
}

std::string_view ToString(Dmarc::Policy policy) {
  switch (policy) {
    case Dmarc::Policy::kNone:
      return "none";
    case Dmarc::Policy::kQuarantine:
      return "quarantine";
    case Dmarc::Policy::kReject:
      return "reject";
  }
  return "unknown";
}

}  // namespace filter::sender
