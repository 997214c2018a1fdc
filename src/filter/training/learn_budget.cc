#include "filter/training/learn_budget.h"

#include <cstdint>

namespace filter {
namespace {

// A day times ln 2: a counter that stays at N then loses N a day.
constexpr known::Minute kHalfLife = 998;

}  // namespace

bool LearningBudget::Take(std::string_view account, known::Minute now) {
  const float by_site = site_.Worth(now);
  if (by_site + 1 > limits_.site) return false;
  const std::uint64_t name = known::HashName(key_, account);
  const Used* const used = accounts_.Find(name);
  const float by_account = used == nullptr ? 0 : used->Worth(now);
  if (by_account >= limits_.account * (1 - by_site / limits_.site)) return false;
  site_ = {.mails = by_site + 1, .at = now};
  accounts_.Touch(name, now) = {.mails = by_account + 1, .at = now};
  return true;
}

float LearningBudget::Used::Worth(known::Minute now) const {
  return known::Faded(mails, at, now, kHalfLife);
}

}  // namespace filter
