// What our own checks have shown of the sender and the author of a mail. Pure.
#pragma once

#include <cstdint>
#include <string_view>

namespace filter::sender {

// `fields` are the header fields that our filter put before the mail. The sender is forged if no valid DKIM signature
// of its domain vouches for the mail, and either
// - SPF fails for it, or
// - SPF does not pass, and its domain is that of the From field, fails DMARC and asks for quarantine or rejection.
// A DMARC failure alone is not enough: mailing lists fail it with an envelope sender that is their own. A bounce to
// a forged sender would be backscatter (RFC 5321 §6.2, RFC 7208 §2.5).
bool IsSenderForged(std::string_view fields, std::string_view sender);

enum class AuthorProof : std::uint8_t {
  kNotChecked,  // SPF was not asked, as for a client in a private network.
  kVerified,
  kUnverified,
  kUnknownForNow,  // A DNS answer is missing.
};

// An author is verified if SPF or DKIM passes for a domain of the same owner as `domain`, which is that of the From
// field, and DMARC does not fail. The domain needs no DMARC record.
AuthorProof ProveAuthor(std::string_view fields, std::string_view domain);

// Whether the author's domain asks receivers to quarantine or reject this mail once it is forwarded, because only SPF
// has made it pass DMARC.
bool FailsDmarcIfForwarded(std::string_view fields);

}  // namespace filter::sender
