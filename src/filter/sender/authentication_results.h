// The header field Authentication-Results (RFC 8601): what a server found out about a mail's sender, told to the mail
// programs and servers behind it. Pure functions.
//
// For a mail that comes in: remove the fields that FindForgedResults() gives, then put ours first:
//
//   AuthenticationResults results{.server = our_name};
//   Add(spf, sender, &results);
//   Add(signatures, &results);
//   Add(dmarc, &results);
//   header = WriteResults(results) + header;
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "filter/sender/arc/arc_result.h"
#include "filter/sender/dkim/dkim_result.h"
#include "filter/sender/dmarc/dmarc_result.h"
#include "filter/sender/spf/spf_result.h"
#include "mail/header/header.h"

namespace filter::sender {

struct AuthenticationResults {
  // "smtp.mailfrom=ann@example.org" is {"smtp", "mailfrom", "ann@example.org"}.
  struct Property {
    std::string type{};
    std::string name{};
    std::string value{};
    friend bool operator==(const Property&, const Property&) = default;
  };
  struct Entry {
    std::string method{};  // "spf", "dkim", "dmarc", "arc", "iprev", "auth" ...; in lower case.
    std::string result{};  // "pass"; in lower case.
    std::string reason{};  // For people.
    std::vector<Property> properties{};
    friend bool operator==(const Entry&, const Entry&) = default;
  };
  std::string server{};  // Its name: RFC 8601's authserv-id.
  std::vector<Entry> entries{};
  friend bool operator==(const AuthenticationResults&, const AuthenticationResults&) = default;
};

// What our own checks found. `sender` is the address of MAIL FROM; empty: <>. No signatures are the entry "dkim=none".
void Add(const Spf& spf, std::string_view sender, AuthenticationResults* results);
void Add(std::span<const DkimResult> signatures, AuthenticationResults* results);
void Add(const Dmarc& dmarc, AuthenticationResults* results);
// Says nothing of a mail without handlers, and of one whose keys could not be fetched (RFC 8617 §10.1 has no word for
// it).
inline constexpr std::string_view kArcMethod = "arc";
void Add(const ArcResult& chain, AuthenticationResults* results);

// The whole field with its name, folded, with CRLF at its end. Bytes of strangers are quoted, and control characters
// become spaces, so that no value can end the field or stand for another.
std::string WriteResults(const AuthenticationResults& results);

// Reads a field's body, folded as it is. For fields of a server that we trust. Errors: kInvalid.
base::Result<AuthenticationResults> ParseResults(std::string_view body);

// The Authentication-Results fields of a header that claim to be `server`'s, in any way in which a reader may take them
// for such (RFC 8601 §5). In mail from a stranger they are forged. Views into `header`.
std::vector<mail::HeaderField> FindForgedResults(std::string_view header, std::string_view server);

}  // namespace filter::sender
