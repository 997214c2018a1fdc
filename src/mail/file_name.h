// The name under which a part is saved. A pure function.
#pragma once

#include <string>

#include "mail/mime.h"

namespace mail {

// In UTF-8, with its encoded words decoded. Empty: it has none.
std::string DecodeFileName(const MimePart& part);

}  // namespace mail
