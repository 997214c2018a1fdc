// The reserved addresses of an archive's shards, and how an envelope names one. docs/design/accounts.md, "Spread
// archives"
#pragma once

#include <string>
#include <string_view>

#include "mail/address/address_domain.h"

namespace mail {

// RFC 2606 reserves ".invalid", so no site gets mail for it.
inline constexpr std::string_view kShardDomain = "archive.posthorn.invalid";

inline bool IsShardAddress(std::string_view address) {
  return DomainOf(address) == kShardDomain;
}

// The copy for a spread archive keeps the archive's address. In the place of its ORCPT it has this text and the address
// of its shard. No client can give that value, because it has a space.
inline constexpr std::string_view kShardMark = "Archive shard ";

inline std::string MarkOfShard(std::string_view shard) {
  return std::string(kShardMark).append(shard);
}

// Takes a Recipient::original. Empty: the copy is for no shard.
inline std::string_view ShardInMark(std::string_view original) {
  return original.starts_with(kShardMark) ? original.substr(kShardMark.size()) : std::string_view();
}

}  // namespace mail
