// Macros of SPF (RFC 7208 §7): texts of a domain in which parts stand for the client and the sender:
// "%{ir}.example.org".
//
// Pure functions of hostile bytes, linear in the text.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/result.h"
#include "net/ip_text.h"

namespace filter::sender {

// A text that was parsed. Its parts in order.
struct SpfMacro {
  struct Part {
    std::string literal{};         // When `letter` is '\0'.
    char letter = '\0';            // What to put here, in lower case: RFC 7208 §7.2.
    std::size_t kept = 0;          // How many of its pieces from the right; 0: all.
    bool is_reversed = false;      // The pieces in reverse order.
    bool is_escaped = false;       // As in a URL.
    std::string delimiters = ".";  // What parts the pieces.
    friend bool operator==(const Part&, const Part&) = default;
  };
  std::vector<Part> parts{};

  // Whether a part asks for the client's validated name, "%{p}".
  bool NeedsClientName() const;
  friend bool operator==(const SpfMacro&, const SpfMacro&) = default;
};

// A "domain-spec": where a term looks. Errors: kInvalid.
base::Result<SpfMacro> ParseDomainSpec(std::string_view text);
// A "macro-string": the value of a modifier that means nothing to us. Errors: kInvalid.
base::Result<SpfMacro> ParseMacroString(std::string_view text);
// An "explain-string": the text for the sender, which has spaces and more macros. Errors: kInvalid.
base::Result<SpfMacro> ParseExplainString(std::string_view text);

// What macros stand for.
struct SpfFacts {
  std::string local{};   // Of the sender.
  std::string domain{};  // Of the sender.
  net::IpAddress client{};
  std::string helo{};
  std::string receiver{};
  base::WallTime now{};
  std::string client_name = "unknown";  // "%{p}"
};

// `current` is the domain whose record is evaluated: "%{d}".
std::string Expand(const SpfMacro& macro, const SpfFacts& facts, std::string_view current);
// Expand() for a name: without the last dot, cut from the left to a name's length (RFC 7208 §7.3).
std::string ExpandName(const SpfMacro& macro, const SpfFacts& facts, std::string_view current);

}  // namespace filter::sender
