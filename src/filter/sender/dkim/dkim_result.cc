#include "filter/sender/dkim/dkim_result.h"

namespace filter::sender {

std::string_view ToString(DkimResult::State state) {
  switch (state) {
    case DkimResult::State::kPass:
      return "pass";
    case DkimResult::State::kFail:
      return "fail";
    case DkimResult::State::kPolicy:
      return "policy";
    case DkimResult::State::kNeutral:
      return "neutral";
    case DkimResult::State::kTempError:
      return "temperror";
    case DkimResult::State::kPermError:
      return "permerror";
  }
  return "unknown";
}

}  // namespace filter::sender
