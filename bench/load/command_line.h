// CLI11, not optimised: that would be most of the compiler's time for these programs.
#pragma once

#pragma clang optimize off
#include <CLI/CLI.hpp>
#pragma clang optimize on
