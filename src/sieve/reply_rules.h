// Which messages get an automatic reply, a notification or a redirect, and how likely a message is spam.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "mail/address/address.h"
#include "mail/envelope/class.h"
#include "sieve/message.h"
#include "sieve/plan.h"

namespace sieve {

// Each redirect puts this field before the message, with the account as its value.
inline constexpr std::string_view kRedirectedField = "X-Sieve-Redirected-From";

// Each of these three gives the reason why the action is left out, or an empty text.

// RFC 3834 §2, RFC 5230 §4.5 and §4.6. `is_own` tells whether mail to an address is meant for the script's owner.
std::string_view WhyNoVacation(Message* message, std::string_view sender, const Vacation& vacation,
                               const std::function<bool(const mail::Address&)>& is_own);
// RFC 5436 §2.7.
std::string_view WhyNoNotification(Message* message);
// RFC 5228 §4.2. Both addresses are canonical.
std::string_view WhyNoRedirect(Message* message, std::string_view account, std::string_view to);

// For spamtest: 0 to 100, and 50 or more exactly if the class is that of spam. `fields` are those of our filter, and
// `suspect_at` is the score from which on it takes mail for spam. Nothing: the message was not filtered.
std::optional<std::uint32_t> SpamPercent(std::string_view fields, mail::Class cls, double suspect_at);

}  // namespace sieve
