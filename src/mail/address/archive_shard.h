// The reserved addresses of an archive's shards. docs/design/accounts.md, "Spread archives"
#pragma once

#include <string_view>

#include "mail/address/address_domain.h"

namespace mail {

// RFC 2606 reserves ".invalid", so no site gets mail for it.
inline constexpr std::string_view kShardDomain = "archive.posthorn.invalid";

inline bool IsShardAddress(std::string_view address) {
  return DomainOf(address) == kShardDomain;
}

}  // namespace mail
