// Seeds: which runs to try. POSTHORN_SEED=N is one; POSTHORN_RANDOM_SECONDS=3600 are those that nobody tried before,
// for so long.
#pragma once

#include <chrono>
#include <cstdint>
#include <cstdlib>

#include "base/random.h"

namespace sim {

class Seeds {
 public:
  explicit Seeds(std::uint64_t count_max) : count_max_(count_max) {}
  // False: enough.
  bool Next(std::uint64_t& seed) {
    ++count_;
    if (only_ > 0) {
      seed = only_;
      return count_ == 1;
    }
    if (seconds_ == 0) {
      seed = count_;
      return count_ <= count_max_;
    }
    seed = random_.Next() >> 16;
    return std::chrono::steady_clock::now() - start_ < std::chrono::seconds(seconds_);
  }

 private:
  static std::uint64_t Number(const char* name) {
    const char* const text = std::getenv(name);
    return text == nullptr ? 0 : std::strtoull(text, nullptr, 10);
  }

  const std::uint64_t count_max_;
  const std::uint64_t only_ = Number("POSTHORN_SEED");
  const std::uint64_t seconds_ = Number("POSTHORN_RANDOM_SECONDS");
  const std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  base::Random random_{base::SecureRandom64()};
  std::uint64_t count_ = 0;
};

}  // namespace sim
