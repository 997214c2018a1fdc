// The URL of a server: "scheme://host:port/path".
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"

namespace net {

struct Url {
  std::string scheme;      // In lower case.
  std::string host;        // A name or an address, without brackets. May be empty.
  std::uint16_t port = 0;  // 0: none is given.
  std::string path;        // With its first '/' and its query. May be empty.

  bool IsLoopback() const { return host == "localhost" || host == "::1" || host == "127.0.0.1"; }
  // "host:port", as a Host field has it.
  std::string Authority() const;
};

// Errors: kInvalid, also for a user or a password in it. The sentence does not repeat the text.
base::Result<Url> ParseUrl(std::string_view text);

}  // namespace net
