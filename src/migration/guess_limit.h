// GuessLimit: keeps password guessing away from the old server, which would lock its users out, or ban this server.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "base/bounded_table.h"
#include "base/clock.h"
#include "base/pace.h"

namespace migration {

// A password that the old server has refused is not sent again, and an account has 5 wrong ones in 15 minutes. All
// accounts together have 60 at once, and then one a second.
//
// Thread: one. Pure.
class GuessLimit {
 public:
  static constexpr std::size_t kWrongPerAccountMax = 5;
  static constexpr std::chrono::minutes kRememberedFor{15};

  enum class Verdict : std::uint8_t { kMayTry, kIsWrong, kTryLater };

  // `digest` stands for the password.
  Verdict Judge(std::string_view account, const std::string& digest, base::SteadyTime now);
  void NoteWrong(std::string_view account, std::string digest, base::SteadyTime now);

 private:
  base::BoundedTable<std::map<std::string, base::SteadyTime>> wrong_{100'000};
  base::Pace all_{std::chrono::seconds(1), 60};
};

}  // namespace migration
