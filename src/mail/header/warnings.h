// Warnings: reasons of a verdict that the recipient is told about, in a header field of their own, and that decide how
// the message is filed. Pure. docs/reference/filter.md
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace mail {

// "name_of_colleague; the name of a colleague at the outside address boss@example.net"
inline constexpr std::string_view kWarningField = "X-Posthorn-Warning";

inline constexpr std::string_view kImpersonationReason = "impersonation";
inline constexpr std::string_view kReplyToLookalikeReason = "reply_to_lookalike";
inline constexpr std::string_view kReplyToChangedReason = "reply_to_changed";
inline constexpr std::string_view kLookalikeDomainReason = "lookalike_domain";
inline constexpr std::string_view kNameOfColleagueReason = "name_of_colleague";
inline constexpr std::string_view kNameOfCorrespondentReason = "name_of_correspondent";
inline constexpr std::string_view kUnverifiedOwnDomainReason = "own_domain_unverified";
inline constexpr std::string_view kUncheckedSenderReason = "sender_unchecked";
inline constexpr std::string_view kFloodReason = "subscription_flood";

// The IMAP keyword of all but the last, and the folder of that one.
inline constexpr std::string_view kImpersonationKeyword = "$Impersonation";
inline constexpr std::string_view kFloodFolder = "Mail flood";

inline bool IsWarningReason(std::string_view name) {
  constexpr std::array kWarningReasons{kImpersonationReason,   kReplyToLookalikeReason,    kReplyToChangedReason,
                                       kFloodReason,           kNameOfColleagueReason,     kNameOfCorrespondentReason,
                                       kLookalikeDomainReason, kUnverifiedOwnDomainReason, kUncheckedSenderReason};
  return std::ranges::find(kWarningReasons, name) != kWarningReasons.end();
}

struct Warning {
  std::string reason;
  std::string detail;
};

// Of fields that we have written.
std::vector<Warning> FindWarnings(std::string_view fields);

}  // namespace mail
