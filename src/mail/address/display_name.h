// Display names that have a comma and no quotes, as scripts write them: `Shop, Inc. <a@b.test>`. By RFC 5322 §3.4 that
// is a list of two, and the first has no domain.
//
// Pure functions of hostile bytes, linear. A field that has no such name is not changed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "mail/address/address_list.h"

namespace mail {

enum class AddressRole : std::uint8_t {
  kAuthor,     // From and Sender, which name one person.
  kRecipient,  // A list. `root, Ann <a@b.test>` may well mean two, so a word that looks like a login stays as it is.
};

// The body of an address field in which each such name is one display name.
std::string QuoteDisplayNames(std::string_view body, AddressRole role);

// A name without a domain, and the place of its comma in the body if a display name with an address follows there,
// directly or after more such names. Then it may be the first part of that display name.
struct NameBeforeComma {
  BareName name;
  std::optional<std::size_t> comma;
};
std::vector<NameBeforeComma> FindNamesBeforeCommas(std::string_view body);

}  // namespace mail
