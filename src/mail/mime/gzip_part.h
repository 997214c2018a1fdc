// Files that are sent compressed (RFC 1952). Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/result.h"

namespace mail {

// kFast is for a response that somebody waits for.
enum class GzipLevel { kDefault, kFast };

std::string Gzip(std::string_view content, GzipLevel level = GzipLevel::kDefault);

// By its first bytes.
bool IsGzip(std::string_view bytes);
// Of hostile bytes. Errors: kInvalid (damaged, or more than `bytes_max`, a whole number of MiB).
base::Result<std::string> Gunzip(std::string_view packed, std::size_t bytes_max);

}  // namespace mail
