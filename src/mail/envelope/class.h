// Class: how soon a mail goes. The filter's verdict decides it; it never decides whether the mail lives.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace mail {

// On disk as one byte (docs/format/replog.md): never renumber. A new one needs its row in kClassRules too, and nothing
// else.
enum class Class : std::uint8_t {
  kNormal = 0,    // Nothing known against it, nothing for it.
  kKnown = 1,     // A correspondent known to be good: goes first.
  kBulk = 2,      // Newsletters and the like.
  kSuspect = 3,   // Probably spam: waits.
  kHeld = 4,      // Waits until somebody releases it.
  kUnjudged = 5,  // Accepted before its expensive filter steps ran.
};

struct ClassRule {
  Class cls = Class::kNormal;
  std::string_view name;
  std::uint8_t rank = 0;   // Of the mail that is due, the queue takes what has the lowest first.
  bool is_parked = false;  // It may wait, and lies apart from mail that goes soon (docs/format/mffs.md, "Segment").
};

// In the order in which mail goes, which is also that of lists for people.
inline constexpr std::array kClassRules{
    ClassRule{.cls = Class::kKnown, .name = "known", .rank = 0},
    ClassRule{.cls = Class::kNormal, .name = "normal", .rank = 1},
    ClassRule{.cls = Class::kUnjudged, .name = "unjudged", .rank = 1},
    ClassRule{.cls = Class::kBulk, .name = "bulk", .rank = 2, .is_parked = true},
    ClassRule{.cls = Class::kSuspect, .name = "suspect", .rank = 3, .is_parked = true},
    ClassRule{.cls = Class::kHeld, .name = "held", .rank = 3, .is_parked = true},
};
inline constexpr std::size_t kClassCount = kClassRules.size();
inline constexpr std::size_t kClassRanks = 1 + std::ranges::max(kClassRules, {}, &ClassRule::rank).rank;

// Whether a stored byte is a class.
constexpr bool IsClass(std::uint8_t number) {
  return number < kClassCount;
}

// Of a class that a newer program has stored: as of mail that may go last.
inline constexpr ClassRule kUnknownClassRule{.name = "unknown", .rank = kClassRanks - 1};

constexpr const ClassRule& RuleOf(Class cls) {
  const auto rule = std::ranges::find(kClassRules, cls, &ClassRule::cls);
  return rule == kClassRules.end() ? kUnknownClassRule : *rule;
}

constexpr std::string_view ToString(Class cls) {
  return RuleOf(cls).name;
}

constexpr std::optional<Class> ParseClass(std::string_view name) {
  const auto rule = std::ranges::find(kClassRules, name, &ClassRule::name);
  return rule == kClassRules.end() ? std::nullopt : std::optional(rule->cls);
}

constexpr bool IsParked(Class cls) {
  return RuleOf(cls).is_parked;
}

constexpr bool IsSpamClass(Class cls) {
  return cls == Class::kSuspect || cls == Class::kHeld;
}

// Returns the class that comes first in kClassRules.
constexpr Class BetterClassOf(Class a, Class b) {
  const auto place = [](Class cls) { return std::ranges::find(kClassRules, cls, &ClassRule::cls); };
  return place(a) <= place(b) ? a : b;
}

// Each number from 0 on has a row: so IsClass() and RuleOf() go together.
static_assert([] {
  for (std::size_t number = 0; number < kClassCount; ++number) {
    const auto has_number = [number](const ClassRule& rule) { return static_cast<std::size_t>(rule.cls) == number; };
    if (std::ranges::count_if(kClassRules, has_number) != 1) return false;
  }
  return true;
}());

}  // namespace mail
