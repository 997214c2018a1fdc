// For tests: long explorations run a fixed sample in `make test`, and whole in `make test-long`.
// See docs/testing.md, "Long tests". The same variable is read by test/e2e/fixtures/run_tests.py.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string_view>

namespace base {

// The reason that a test gives to GTEST_SKIP if it cannot be sampled.
inline constexpr std::string_view kOnlyInLongRun = "runs in `make test-long`, or with POSTHORN_LONG_TESTS=1";

inline bool IsLongRun() {
  const char* const value = std::getenv("POSTHORN_LONG_TESTS");
  return value != nullptr && std::string_view(value) == "1";
}

// Chooses a number of rounds, or a bound that depends on that number.
template <typename T>
T SampleOrWhole(T sample, T whole) {
  return IsLongRun() ? whole : sample;
}

// Chooses the cases of an enumeration: all in a long run, otherwise the first and then one in every `stride`.
// The sample never changes by itself, so a test that passes today passes tomorrow.
class Sampler {
 public:
  explicit Sampler(std::uint64_t stride) : stride_(SampleOrWhole<std::uint64_t>(stride, 1)) {}

  bool SkipsNext() { return seen_++ % stride_ != 0; }

 private:
  std::uint64_t stride_;
  std::uint64_t seen_ = 0;
};

}  // namespace base
