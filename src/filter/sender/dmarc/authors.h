// The domains that a mail claims to come from: those of its From fields, for DMARC (RFC 9989 §5.3.1).
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace filter::sender {

inline constexpr std::size_t kAuthorDomainsMax = 4;

struct Authors {
  std::vector<std::string> domains{};  // Each once, in order, in lower-case A-labels.
  bool is_cut = false;                 // There are more than kAuthorDomainsMax.
  std::size_t fields = 0;              // How many From fields there are; RFC 5322 §3.6 wants one.
};

// Of a header or a whole mail. A pure function of hostile bytes. All From fields count, since mail programs don't agree
// which one they show.
Authors FindAuthors(std::string_view header);

}  // namespace filter::sender
