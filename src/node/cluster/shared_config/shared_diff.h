// Compares two versions of an item of the shared configuration, and shows one, as an operator reads them: by the
// elements of a list and the lines of a file. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "node/cluster/shared_config/shared_keys.h"

namespace node {

// Whether `edited` has all the changes to the item that lead from `base` to `shared`: it lacks nothing that they added,
// and has nothing that they removed.
bool KeepsChanges(const SharedKeys& base, const SharedKeys& shared, const SharedKeys& edited, const std::string& item);

// One short line without secrets or control characters: `mail.domains would lose "a.test" and gain "b.test"`.
std::string DescribeChange(const SharedKeys& from, const SharedKeys& to, const std::string& item);

struct ShownItem {
  std::string text;                // TOML, with "<file 1>" and on for its files, and "<secret>" for secrets.
  std::vector<std::string> files;  // Their contents.
};
ShownItem ShowItem(const SharedKeys& keys, const std::string& item);

}  // namespace node
