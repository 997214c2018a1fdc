// /etc/mailname: the domain that programs of a Debian machine complete addresses with (Debian policy §11.6).
#pragma once

#include <string>

namespace node {

inline constexpr const char* kMailnameFile = "/etc/mailname";

// The domain in the first line; empty: there is no such file, or no domain in it.
std::string ReadMailname(const std::string& path = kMailnameFile);

}  // namespace node
