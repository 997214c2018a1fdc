// The limits of Sieve scripts and of one run. docs/reference/sieve.md, "Limits"
#pragma once

#include <cstddef>
#include <cstdint>

namespace sieve {

// Of one script.
inline constexpr std::size_t kScriptBytesMax = 128'000;  // A script is one account value.
inline constexpr std::size_t kNestingMax = 32;           // Of blocks and tests together.
inline constexpr std::size_t kPatternsMax = 250;         // Regular expressions.

// Of one script with those that it includes, for one message. A site's script can afford a regular expression on a
// large attachment.
inline constexpr std::uint64_t kStepsMax = 4'000'000;
inline constexpr std::uint64_t kSiteStepsMax = 16 * kStepsMax;

// Of all scripts that run for one recipient of one message.
inline constexpr std::size_t kIncludeDepthMax = 10;
inline constexpr std::size_t kIncludesMax = 255;
inline constexpr std::size_t kVariablesMax = 255;  // Of one scope.
inline constexpr std::size_t kVariableBytesMax = 16u << 10;
inline constexpr std::size_t kActionsMax = 32;
inline constexpr std::size_t kFlagsMax = 32;
inline constexpr std::size_t kRedirectsMax = 4;
inline constexpr std::size_t kNotificationsMax = 2;
inline constexpr std::size_t kNotifiedAddressesMax = 4;    // Of one notification.
inline constexpr std::size_t kTrackedIdsMax = 8;           // Distinct `duplicate` tests.
inline constexpr std::size_t kMessageBytesMax = 4u << 20;  // Tests do not see what follows.

// The steps that a run may still take. A command or a test is one step; work on long texts counts by their length.
class Budget {
 public:
  explicit Budget(std::uint64_t steps) : steps_left_(steps) {}

  // False: the budget is used up, now or before.
  bool Spend(std::uint64_t steps) {
    is_exhausted_ = is_exhausted_ || steps > steps_left_;
    if (!is_exhausted_) steps_left_ -= steps;
    return !is_exhausted_;
  }
  bool is_exhausted() const { return is_exhausted_; }

 private:
  std::uint64_t steps_left_;
  bool is_exhausted_ = false;
};

}  // namespace sieve
