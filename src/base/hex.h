// Hexadecimal text, to and from bytes.
#pragma once

#include <string>
#include <string_view>

#include "base/bytes.h"

namespace base {

// Two digits a byte, in lower case.
std::string ToHex(ByteSpan bytes);
// Fills `out`; digits of either case. False: `text` is not two digits for each byte of it.
bool FromHex(std::string_view text, MutableByteSpan out);

// The text with each "%41" made the byte that it stands for, where `mark` is the '%'. A mark without two digits behind
// it stands for itself.
std::string UnescapeHex(std::string_view text, char mark);

// Encodes all but letters, digits and "-._~" (RFC 3986 §2.3), for a path segment or a query parameter.
std::string PercentEncode(std::string_view text);

}  // namespace base
