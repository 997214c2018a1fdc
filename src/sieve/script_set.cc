#include "sieve/script_set.h"

#include <utility>

namespace sieve {

ScriptSet::ScriptSet(const ScriptTexts& texts, std::vector<std::string> names) {
  while (!names.empty()) {
    const auto text = texts.find(names.back());
    names.pop_back();
    if (text == texts.end() || scripts_.contains(text->first)) continue;
    base::Result<Script> script = base::Error(base::Errc::kLimit, "the included scripts are too large together");
    if (memory_bytes_ < kMemoryBytesMax) script = Compile(text->first, text->second);
    if (script) {
      memory_bytes_ += script->memory_bytes;
      names.insert(names.end(), script->included.begin(), script->included.end());
    }
    scripts_.emplace(text->first, std::move(script));
  }
}

const base::Result<Script>* ScriptSet::Find(std::string_view name) const {
  const auto found = scripts_.find(name);
  return found == scripts_.end() ? nullptr : &found->second;
}

}  // namespace sieve
