// Hold: why the queue holds a recipient.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "mail/envelope/class.h"
#include "mail/envelope/envelope.h"

namespace queue {

// Stored as numbers: never renumber.
enum class Hold : std::uint8_t {
  kFilter = 0,         // The quarantine of incoming mail.
  kOutgoing = 1,       // The filter has stopped mail that one of our accounts has sent.
  kSiteScript = 2,     // A site script has discarded the mail.
  kAdministrator = 3,  // By `posthorn queue hold`.
  kModerator = 4,      // A post waits at its list.
  kWithdrawn = 5,
  kLostTicket = 6,  // The mail may have been sent already (ticket.h).
  kFailedArchiveCopy = 7,
  kFailedCopy = 8,    // A copy of sent mail.
  kUnbounceable = 9,  // The delivery has failed for good, and nobody can be told.
};

constexpr Hold LastOf(Hold /*any*/) {
  return Hold::kUnbounceable;
}

// As commands and the API name them, in the order of Hold.
inline constexpr auto kHoldNames =
    std::to_array<std::string_view>({"quarantine", "outgoing", "site_script", "administrator", "moderator", "withdrawn",
                                     "lost_ticket", "failed_archive_copy", "failed_copy", "unbounceable"});
static_assert(kHoldNames.size() == static_cast<std::size_t>(LastOf(Hold())) + 1);

constexpr std::string_view ToString(Hold hold) {
  return kHoldNames.at(static_cast<std::size_t>(hold));
}

constexpr std::optional<Hold> ParseHold(std::string_view name) {
  const auto* const found = std::ranges::find(kHoldNames, name);
  return found == kHoldNames.end() ? std::nullopt : std::optional(static_cast<Hold>(found - kHoldNames.begin()));
}

constexpr bool IsOfFilter(Hold hold) {
  return hold == Hold::kFilter || hold == Hold::kOutgoing;
}

// Whether somebody must look at this very mail before it goes. A failure or an administrator's hold says nothing about
// the mail itself.
constexpr bool AwaitsReview(Hold hold) {
  return IsOfFilter(hold) || hold == Hold::kSiteScript || hold == Hold::kWithdrawn || hold == Hold::kLostTicket;
}

// Returns the hold that a mail's class gives its recipients.
inline std::optional<Hold> HoldOfClass(mail::Class cls, const mail::Envelope& envelope) {
  if (cls != mail::Class::kHeld) return std::nullopt;
  return envelope.auth_account.empty() ? Hold::kFilter : Hold::kOutgoing;
}

}  // namespace queue
