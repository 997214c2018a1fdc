// Files of mail that a command is given: one mail, or an mbox.
#pragma once

#include <functional>
#include <istream>
#include <string>
#include <string_view>

#include "base/result.h"

namespace app {

// Hands `visit` each mail of an mbox, or any other file whole. The path "-" means `input`. The file is held in memory,
// 1 GiB at most. Errors: kNotFound, kInvalid, kIo.
base::Result<> ForEachMailIn(const std::string& path, std::istream* input,
                             const std::function<void(std::string_view mail)>& visit);

}  // namespace app
