// How an envelope marks the copy that a policy makes of an account's sent mail. docs/design/policies.md, "Rules for
// mail"
#pragma once

#include <string_view>

#include "mail/envelope/envelope.h"

namespace mail {

// It stands in the place of the copy's ORCPT. No client can give this value, because it has spaces.
inline constexpr std::string_view kSentCopyMark = "Copy of sent mail";

inline bool IsCopyByPolicy(const Recipient& recipient) {
  return recipient.original == kSentCopyMark;
}

}  // namespace mail
