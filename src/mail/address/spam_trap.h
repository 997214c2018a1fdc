// The account that keeps the mail of all spam traps. docs/design/filter.md, "Spam traps and campaigns"
#pragma once

#include <string_view>

namespace mail {

// RFC 2606 §2: nobody can own this domain, so the account never collides with a user's.
inline constexpr std::string_view kSpamTrapDomain = "posthorn.invalid";
inline constexpr std::string_view kSpamTrapAccount = "spam-traps@posthorn.invalid";

}  // namespace mail
