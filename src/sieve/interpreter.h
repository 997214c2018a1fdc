// Runs Sieve scripts on a message. Pure: it changes nothing, so the caller may run it as often as it likes.
#pragma once

#include <span>
#include <string>
#include <variant>

#include "sieve/inputs.h"
#include "sieve/plan.h"
#include "sieve/script_set.h"

namespace sieve {

// A script of the sequence that runs for a message.
struct Stage {
  const ScriptSet* scripts = nullptr;  // Borrowed. It also has the personal scripts that can be included.
  std::string name;
  bool is_site = false;
  // Unless it stops, the next script runs as its continuation: also if this one has cancelled the implicit keep.
  bool is_continued = false;
};

// Each script runs only if those before it have kept the message, and none runs after one that has failed.
std::variant<Plan, Need> Run(std::span<const Stage> stages, const Inputs& inputs);

}  // namespace sieve
