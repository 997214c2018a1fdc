#include "sieve/testing.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sieve/variables.h"

namespace sieve {

std::string RequireAll() {
  const std::string names = ExtensionNames();
  return fmt::format("require [\"{}\"]; ", fmt::join(SplitFlags(names), "\", \""));
}

Trial::Trial(std::string_view text)
    : message(std::string(text), text.size(), true),
      inputs{.message = &message,
             .sender = "bounce@example.org",
             .recipient = "alice+lists@example.test",
             .now = base::WallTime(std::chrono::seconds(1'700'000'000)),
             .local_zone = std::chrono::hours(2),
             .spam_percent = 64,
             .folders = &folders,
             .global_scripts = &global_scripts} {}

std::variant<Plan, Need> Trial::Run(const ScriptTexts& texts) const {
  ScriptTexts complete;
  for (const auto& [name, text] : texts) complete[name] = RequireAll() + text;
  const ScriptSet scripts(complete, {"before", "main", "after"});
  std::vector<Stage> stages;
  for (const std::string name : {"before", "main", "after"}) {
    if (texts.contains(name)) stages.push_back({&scripts, name, name != "main"});
  }
  return sieve::Run(stages, inputs);
}

std::string Trial::Effects(const ScriptTexts& texts) const {
  const Plan plan = std::get<Plan>(Run(texts));
  std::vector<std::string> effects;
  for (const Action& action : plan.actions) effects.push_back(DescribeEffect(action));
  for (const Failure& failure : plan.failures) effects.push_back("failed: " + failure.message);
  return fmt::format("{}", fmt::join(effects, "; "));
}

}  // namespace sieve
