// The header fields of a download, whose name and type the client chooses (RFC 8620 §6.2). Pure functions.
#pragma once

#include <string>
#include <string_view>

namespace jmap {

// "type/subtype" (RFC 6838 §4.2), perhaps with parameters in printable ASCII.
bool IsMediaType(std::string_view text);

// The value of Content-Disposition (RFC 6266). It is printable ASCII whatever the name is.
std::string AttachmentNamed(std::string_view name);

}  // namespace jmap
