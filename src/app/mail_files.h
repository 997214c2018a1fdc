// Files of mail that a command is given: one mail, or an mbox.
#pragma once

#include <functional>
#include <istream>
#include <string>
#include <string_view>

#include "base/result.h"

namespace app {

// All of the file, 1 GiB at most. The path "-" means `input`. Errors: kNotFound, kInvalid, kIo.
base::Result<std::string> ReadMailFile(const std::string& path, std::istream* input);

// Hands `visit` each mail of an mbox, or any other file whole. Errors: the same; an empty file is one.
base::Result<> ForEachMailIn(const std::string& path, std::istream* input,
                             const std::function<void(std::string_view mail)>& visit);

}  // namespace app
