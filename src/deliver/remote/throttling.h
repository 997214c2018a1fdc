// Which replies of a next hop mean "too many connections" or "too fast". Pure.
#pragma once

#include <string_view>

#include "mail/envelope/class.h"
#include "smtp/client/outgoing_mail.h"

namespace deliver {

// Exchange Online and Outlook.com throttle a sender with 4.7.500 to 4.7.699, and an IP address with 4.7.850 to 4.7.899.
inline bool IsMicrosoftsRateLimit(std::string_view status) {
  const auto is_in = [status](std::string_view first, std::string_view last) {
    return status.size() == first.size() && first <= status && status <= last;
  };
  return is_in("4.7.500", "4.7.699") || is_in("4.7.850", "4.7.899");
}

// Whether the reply to a mail of this class is about the load that we cause, and not about the mail or its recipient.
inline bool IsThrottling(const smtp::RecipientFate& fate, mail::Class cls) {
  constexpr int kClosing = 421;
  constexpr int kTooManyAtExchange = 432;
  constexpr std::string_view kCongestion = "4.4.5";  // RFC 3463 §3.5.
  constexpr std::string_view kRateAtGmail = "4.7.28";
  if (fate.fate != smtp::Fate::kTryAgain || fate.code == 0) return false;
  // An overloaded Posthorn defers only bulk and suspect mail with 451 4.3.2, and good mail must not slow down for that.
  if (fate.status == "4.3.2" && (fate.code == kTooManyAtExchange || !mail::IsParked(cls))) return true;
  return fate.code == kClosing || fate.status == kCongestion || fate.status == kRateAtGmail ||
         IsMicrosoftsRateLimit(fate.status);
}

}  // namespace deliver
