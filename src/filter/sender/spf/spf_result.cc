#include "filter/sender/spf/spf_result.h"

namespace filter::sender {

std::string_view ToString(Spf::State state) {
  switch (state) {
    case Spf::State::kNone:
      return "none";
    case Spf::State::kNeutral:
      return "neutral";
    case Spf::State::kPass:
      return "pass";
    case Spf::State::kFail:
      return "fail";
    case Spf::State::kSoftFail:
      return "softfail";
    case Spf::State::kTempError:
      return "temperror";
    case Spf::State::kPermError:
      return "permerror";
  }
  return "unknown";
}

}  // namespace filter::sender
