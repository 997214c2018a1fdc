// LogLimit: how many lines of the log clients may cause by what they are refused, so that a flood fills no disk.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include "base/clock.h"
#include "base/guarded.h"

namespace smtp {

// Counts by the minute. A client's share is small, so that one that guesses addresses hides no other's refusal.
//
// Thread: any. Memory: an entry for each client that had a line this minute.
class LogLimit {
 public:
  static constexpr std::uint32_t kLinesMax = 1000;  // At 300 bytes a line some 400 MB a day.
  static constexpr std::uint32_t kLinesOfClientMax = 30;
  static constexpr std::chrono::minutes kPeriod{1};

  // Whether one more line may be written. The first one after a minute with too many says how many were left out.
  bool Take(std::string_view client_ip, base::SteadyTime now);

 private:
  struct Period {
    base::SteadyTime began{};
    std::uint32_t lines = 0;
    std::unordered_map<std::string, std::uint32_t> lines_of;  // By the client's network.
    std::uint64_t left_out = 0;

    bool Take(std::string client);
  };
  base::Guarded<Period> period_;
};

}  // namespace smtp
