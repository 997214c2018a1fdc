// The name under which a part is saved. Pure functions.
#pragma once

#include <string>
#include <string_view>

#include "mail/mime/mime.h"

namespace mail {

// As it is written, which may be in encoded words. Empty: it has none.
std::string_view EncodedFileName(const MimePart& part);
// In UTF-8, with its encoded words decoded. Empty: it has none.
std::string DecodeFileName(const MimePart& part);

// In lower case and as Windows reads it: "scr" of "photo.jpg.SCR . ". Empty: it has none.
std::string FileNameEnding(std::string_view name);

}  // namespace mail
