// For tests: the seed of one that is random.
#pragma once

#include <cstdint>
#include <cstdlib>

#include "base/random.h"

namespace base {

// Another one each time, unless POSTHORN_SEED names one.
inline std::uint64_t SeedOfTest() {
  const char* const given = std::getenv("POSTHORN_SEED");
  return given != nullptr ? std::strtoull(given, nullptr, 10) : SecureRandom64();
}

}  // namespace base
