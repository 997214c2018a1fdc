// PatchObject, RFC 8620 §5.3.
#pragma once

#include <string>
#include <vector>

#include "jmap/proto/failure.h"

namespace jmap {

struct Patch {
  std::vector<std::string> path;  // Not empty, and without escapes: {"keywords", "$seen"}.
  const json::value* value;       // Borrowed from the PatchObject. JSON's null removes, or restores the default.
};

// In the order of their paths. Errors: invalidPatch (a bad escape, or one path is a prefix of another).
Outcome<std::vector<Patch>> ParsePatches(const json::object& patch_object);

// The record after the patches. A member that is set to null is removed, so that reading the result like a new record
// gives it its default. Errors: invalidPatch (as above, or a path leads into an array or through a missing member).
Outcome<json::object> ApplyPatches(json::object record, const json::object& patch_object);

}  // namespace jmap
