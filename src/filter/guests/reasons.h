// The names under which a verdict has what other filters said.
#pragma once

#include <algorithm>
#include <string_view>

#include "mail/verdict.h"

namespace filter::guests {

inline constexpr std::string_view kRspamdReason = "rspamd";
inline constexpr std::string_view kVirusReason = "virus_found";
inline constexpr std::string_view kMilterReason = "milter";

inline bool IsOfGuests(const mail::Reason& reason) {
  return reason.name == kRspamdReason || reason.name == kVirusReason || reason.name == kMilterReason;
}

// One of them did not let the mail pass, whatever its score. Who judges it again without them must leave it as it is.
inline bool IsHeldByGuests(const mail::Verdict& verdict) {
  return std::ranges::any_of(verdict.reasons, [](const mail::Reason& reason) {
    if (reason.name != kRspamdReason) return IsOfGuests(reason);
    const std::string_view action = std::string_view(reason.detail).substr(0, reason.detail.find(','));
    return action == "reject" || action == "discard" || action == "quarantine";
  });
}

}  // namespace filter::guests
