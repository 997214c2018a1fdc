// The error of a request for which there is no memory. RequestBudget logs it, at most once a minute.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace budget {

inline constexpr std::string_view kRefusalText = "the memory for requests is in use; try again later";

inline base::Error Refusal() {
  return {base::Errc::kBusy, std::string(kRefusalText)};
}

inline bool IsRefusal(const base::Error& error) {
  return error.code() == base::Errc::kBusy && error.message() == kRefusalText;
}

}  // namespace budget
