// What somebody meant who typed a command that there is not: `posthorn adduser`, `posthorn user rename`.
#pragma once

#include <string>

#include <CLI/App.hpp>

namespace app {

// A sentence; empty: no word stands where a command or subcommand belongs without being one.
std::string HintAtCommand(const CLI::App& root, int argc, const char* const* argv);

// Whether `word` is an option of the command, or of one above it, that is followed by a value.
bool TakesValue(const CLI::App* app, const std::string& word);

// "posthorn user add"
std::string PathOf(const CLI::App& app);

}  // namespace app
