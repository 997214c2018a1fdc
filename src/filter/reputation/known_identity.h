// Who a mail says that it is from, and whether that is proven. Pure.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "filter/reputation/sender_facts.h"
#include "filter/sender/authentication_results.h"
#include "filter/sender/sender_checks.h"
#include "filter/step.h"
#include "mail/address/address_domain.h"

namespace filter {

// The address in the From field, as in Identity.
std::string AuthorIn(std::string_view header);

// Of a mail of which the steps of Phase::kSender have found out what they can.
Identity AuthorOf(const Mail& mail);          // The address in its From field, which people see.
Identity EnvelopeSenderOf(const Mail& mail);  // That of MAIL FROM, which stays the same in mail of a list.

// Whether the domain is not proven, and a DNS answer is missing that could have proven it. Subdomains do not count,
// because a forger could pick one whose name servers are broken.
bool IsUnchecked(std::string_view domain, const Findings& known);

inline Identities SendersOf(const Mail& mail) {
  return {AuthorOf(mail), EnvelopeSenderOf(mail)};
}

// Returns the same for a mail that was checked earlier. An envelope sender that is not proven is left empty.
Identities SendersBy(const sender::SenderChecks& checks, std::string_view header);
// The same of a stored mail, by the Authentication-Results that we put before it when it arrived.
Identities SendersOfKept(std::string_view message);
// The author's domain if that was proven, else the envelope sender's. Empty: none was.
std::string ProvenDomainOfKept(std::string_view message);

// The domains in one property of the results by which a method has passed.
std::vector<std::string> PassedDomains(const sender::AuthenticationResults& results, std::string_view method,
                                       std::string_view name);

// Returns the author and the envelope sender, canonical or empty, whether or not they are proven.
std::array<std::string, 2> SenderAddressesOf(std::string_view header, std::string_view sender);

// An address in the form that is remembered.
std::string CanonicalAddress(std::string_view address);

}  // namespace filter
