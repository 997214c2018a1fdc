// Base64 for URLs (RFC 4648 §5), as ACME, OAuth and WebAuthn use it.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace base {

// Without padding.
std::string EncodeBase64Url(std::string_view bytes);
// Padding is allowed. Errors: kInvalid.
Result<std::string> DecodeBase64Url(std::string_view text);

}  // namespace base
