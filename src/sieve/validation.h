// What must hold for the arguments of a command or test beyond its signature. Strings with variables are checked when
// the script runs.
#pragma once

#include <cstddef>
#include <string_view>

#include "base/result.h"
#include "sieve/script.h"

namespace sieve {

// Also sets the call's comparison and compiles its regular expressions, which it adds to `pattern_count`.
// Errors: kInvalid, without the line.
base::Result<> Validate(const Extensions& extensions, std::size_t* pattern_count, Call* call);

base::Error MissingRequire(std::string_view what, Extension extension);

}  // namespace sieve
