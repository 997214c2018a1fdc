// ScriptSet: compiled scripts that can include each other by name. It never changes, so any thread may use it.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "sieve/script.h"

namespace sieve {

using ScriptTexts = std::map<std::string, std::string, std::less<>>;  // By name.

class ScriptSet {
 public:
  static constexpr std::size_t kMemoryBytesMax = 64u << 20;

  ScriptSet() = default;
  // Compiles the scripts `names`, and those that they include.
  ScriptSet(const ScriptTexts& texts, std::vector<std::string> names);

  // The script, or why it does not compile. Null: there is none of this name.
  const base::Result<Script>* Find(std::string_view name) const;
  std::size_t memory_bytes() const { return memory_bytes_; }

 private:
  std::map<std::string, base::Result<Script>, std::less<>> scripts_;
  std::size_t memory_bytes_ = 0;
};

}  // namespace sieve
