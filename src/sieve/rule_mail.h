// What the envelope of a mail says of the scripts that have sent it. docs/format/envelope.md, "Mail of rules"
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "mail/envelope/envelope.h"
#include "sieve/reply_rules.h"

namespace sieve {

// In the place of the protocol, for a vacation reply or a notification. Its first alias is then the script's account.
inline constexpr std::string_view kScriptProtocol = "sieve";

// The accounts that have redirected the mail, the earliest first.
inline std::vector<std::string> RedirectorsOf(const mail::Envelope& envelope) {
  std::vector<std::string> accounts;
  const std::string_view fields = envelope.fields;
  for (std::size_t at = fields.find(kRedirectedField); at != std::string_view::npos;
       at = fields.find(kRedirectedField, at + 1)) {
    const std::string_view rest = fields.substr(at + kRedirectedField.size());
    if ((at == 0 || fields[at - 1] == '\n') && rest.starts_with(": "))
      accounts.emplace_back(rest.substr(2, rest.find('\r') - 2));
  }
  return accounts;
}

// The account whose script has chosen the recipients of the mail. Empty: none has.
inline std::string RuleOwnerOf(const mail::Envelope& envelope) {
  if (const std::vector<std::string> accounts = RedirectorsOf(envelope); !accounts.empty()) return accounts.back();
  return envelope.protocol == kScriptProtocol && !envelope.aliases.empty() ? envelope.aliases.front() : std::string();
}

}  // namespace sieve
