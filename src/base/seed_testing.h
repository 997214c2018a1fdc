// For tests: the seeds of those that are random. POSTHORN_SEED=N replays one.
#pragma once

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <iostream>
#include <optional>
#include <string>

#include "base/random.h"

namespace base {

// Throws if the variable is set to something that is not a number.
inline std::optional<std::uint64_t> NumberFromEnvironment(const char* name) {
  const char* const text = std::getenv(name);
  if (text == nullptr || *text == '\0') return std::nullopt;
  return std::stoull(text);
}

inline std::optional<std::uint64_t> GivenSeed() {
  return NumberFromEnvironment("POSTHORN_SEED");
}

// For a test with one run: a new seed each time, unless one is given. It is printed at once, because a failed CHECK
// ends the process before GoogleTest can report it.
inline std::uint64_t SeedOfTest() {
  const std::uint64_t seed = GivenSeed().value_or(SecureRandom64());
  std::cout << "POSTHORN_SEED=" << seed << '\n' << std::flush;
  return seed;
}

// For a test with many runs: the seeds from 1 to `count_max`, unless one is given. With POSTHORN_RANDOM_SECONDS=3600 it
// yields new random seeds for that long.
class Seeds {
 public:
  explicit Seeds(std::uint64_t count_max) : count_max_(count_max) {}
  // False: there are no more.
  bool Next(std::uint64_t& seed) {
    ++count_;
    if (given_.has_value()) {
      seed = *given_;
      return count_ == 1;
    }
    if (seconds_ == 0) {
      seed = count_;
      return count_ <= count_max_;
    }
    seed = SecureRandom64() >> 16;
    return std::chrono::steady_clock::now() - start_ < std::chrono::seconds(seconds_);
  }

 private:
  const std::uint64_t count_max_;
  const std::optional<std::uint64_t> given_ = GivenSeed();
  const std::uint64_t seconds_ = NumberFromEnvironment("POSTHORN_RANDOM_SECONDS").value_or(0);
  const std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::uint64_t count_ = 0;
};

}  // namespace base
