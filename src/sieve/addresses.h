// Addresses as scripts write them: for redirect, for :from, and in the mailto URI of a notification.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "mail/address/address.h"
#include "mail/address/address_list.h"

namespace sieve {

struct Mailbox {
  std::string name;  // The display name; may be empty.
  mail::Address address;
};

// "ann@example.org" or "Ann <ann@example.org>" (RFC 5228 §2.4.2.3). Errors: kInvalid.
base::Result<Mailbox> ParseMailbox(std::string_view text);

// Whether an element of an address field is an address with both its parts.
bool IsComplete(const mail::ListedAddress& listed);
// Nothing: SMTP could not carry it.
std::optional<mail::Address> AddressOf(const mail::ListedAddress& listed);

struct Mailto {
  std::vector<mail::Address> to{};
  std::vector<mail::Address> cc{};
  std::string subject{};
  std::string body{};
};

// RFC 6068. Header fields other than to, cc, subject and body are ignored (RFC 5436 §2.1). Errors: kInvalid.
base::Result<Mailto> ParseMailto(std::string_view uri);
// ParseMailto() takes what is not encoded as it stands. Errors: kInvalid.
base::Result<> CheckUriEncoding(std::string_view uri);

}  // namespace sieve
