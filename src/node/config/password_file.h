// Passwords as files and pipes bring them.
#pragma once

#include <cstddef>
#include <istream>
#include <string>

#include "base/result.h"

namespace node {

inline constexpr std::size_t kPasswordBytesMax = 511;  // libcrypt's limit.

// Errors: kInvalid (empty, or longer than any password may be, or with a NUL).
base::Result<std::string> CheckPassword(std::string password);
// The same for a password that is set here, and must be what mail programs send: UTF-8, and no hash. That of another
// server may be anything.
base::Result<std::string> CheckNewPassword(std::string password);

// The first line of `in`, without its end and without a byte order mark; in UTF-8, if its mark says that it is UTF-16.
// Errors: kInvalid (empty, or longer than any password may be).
base::Result<std::string> ReadPasswordLine(std::istream* in);

// That of a file. Errors: the same, and those of a file that cannot be read.
base::Result<std::string> ReadPasswordFile(const std::string& path);

}  // namespace node
