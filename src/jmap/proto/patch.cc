#include "jmap/proto/patch.h"

#include <algorithm>
#include <span>
#include <utility>

#include "jmap/proto/pointer.h"

namespace jmap {

Outcome<std::vector<Patch>> ParsePatches(const json::object& patch_object) {
  std::vector<Patch> patches;
  patches.reserve(patch_object.size());
  for (const json::key_value_pair& member : patch_object) {
    std::optional<std::vector<std::string>> path = SplitPointer(member.key());
    if (!path) return Failure("invalidPatch", "a path is no JSON Pointer");
    patches.push_back({*std::move(path), &member.value()});
  }
  // In this order a path is followed at once by one of those that it is a prefix of.
  std::ranges::sort(patches, {}, &Patch::path);
  const auto is_prefix = [](const Patch& first, const Patch& second) {
    return std::ranges::mismatch(first.path, second.path).in1 == first.path.end();
  };
  if (std::ranges::adjacent_find(patches, is_prefix) != patches.end())
    return Failure("invalidPatch", "one path is a prefix of another");
  return patches;
}

Outcome<json::object> ApplyPatches(json::object record, const json::object& patch_object) {
  ASSIGN_OR_RETURN(const std::vector<Patch> patches, ParsePatches(patch_object));
  for (const Patch& patch : patches) {
    json::object* parent = &record;
    for (const std::string& name : std::span(patch.path).first(patch.path.size() - 1)) {
      json::value* const child = parent->if_contains(name);
      parent = child == nullptr ? nullptr : child->if_object();
      if (parent == nullptr) return Failure("invalidPatch", "a path leads through something that is no object");
    }
    if (patch.value->is_null()) {
      parent->erase(patch.path.back());
    } else {
      (*parent)[patch.path.back()] = *patch.value;
    }
  }
  return record;
}

}  // namespace jmap
