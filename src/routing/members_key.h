// The key under which LiveEntries::AskDirectory() gives the accounts that "@domain" stands for as a member of a list.
#pragma once

#include <string>
#include <string_view>

namespace routing {

// Every other key has an at sign, and these have none.
inline constexpr std::string_view kMembersKeyPrefix = "members of ";

inline std::string MembersKey(std::string_view domain) {
  return std::string(kMembersKeyPrefix) + std::string(domain);
}

inline bool IsMembersKey(std::string_view key) {
  return key.starts_with(kMembersKeyPrefix) && !key.contains('@');
}

}  // namespace routing
