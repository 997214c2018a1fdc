// Whether our own checks showed that the envelope sender of a mail did not send it. A bounce to such an address would
// be backscatter (RFC 5321 §6.2, RFC 7208 §2.5). Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "filter/sender/sender_checks.h"

namespace filter::sender {

// `fields` are the header fields that our filter put before the mail. The sender is forged if no valid DKIM signature
// of its domain vouches for the mail, and either
// - SPF fails for it, or
// - SPF does not pass, and its domain is that of the From field, fails DMARC and asks for quarantine or rejection.
// A DMARC failure alone is not enough: mailing lists fail it with an envelope sender that is their own.
bool IsSenderForged(std::string_view fields, std::string_view sender);

// Whether SPF or DKIM passes for a domain of the same owner, as DMARC would ask if this one had a record.
bool IsDomainVerified(std::string_view fields, std::string_view domain);

enum class PosterProof : std::uint8_t {
  kNotChecked,  // SPF was not asked, as for a client in a private network.
  kVerified,
  kUnverified,
  kUnknownForNow,  // A DNS answer is missing.
};

// Whether a mail comes from the envelope sender by which a members-only list has admitted it, and from the author that
// the members will see. `author` is empty unless From has exactly one address. Both addresses are canonical.
PosterProof ProvePoster(const SenderChecks& checks, std::string_view sender, std::string_view author);

}  // namespace filter::sender
