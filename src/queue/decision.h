// What outcomes make of recipients. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/random.h"
#include "queue/mail_queue.h"

namespace queue {

inline constexpr std::string_view kDeliveryTimeExpired = "4.4.7";  // RFC 3463 §3.5.
inline constexpr std::string_view kMailSystemFull = "4.3.1";       // RFC 3463 §3.4.

// When a recipient was tried, and how often it may be.
struct Trial {
  const RetrySchedule& schedule;
  std::uint32_t attempts = 0;  // With this one.
  base::WallTime queued_at;
  base::WallTime now;
};

// Whether our own storage had no space for the recipient's copy.
bool LacksSpace(const RecipientOutcome& outcome);
bool LacksSpace(const Attempt& attempt);

// Delivered, tried again later, or held with the reason. A recipient that LacksSpace() is never given up.
Decision Decide(const RecipientOutcome& outcome, const Trial& trial, base::Random* random);

// The decision in place of one whose notice could not be written: what failed is tried again.
Decision WithoutNotice(Decision decision, base::WallTime again);

// Returns the name of a relay or the reason for a pause as one line of at most 1,024 printable bytes.
std::string Tidy(std::string text);

}  // namespace queue
