// SubmissionLimit: how many mails an account may send in a time, so that a stolen password does not fill the world.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>

#include "base/bounded_table.h"
#include "base/clock.h"
#include "base/guarded.h"

namespace smtp {

// Token buckets in memory: an account that has been quiet may send an hour's worth at once, and then as much as comes
// back with time. A restart fills them.
//
// Thread: any. Memory: about 150 bytes an account, of the accounts that sent last.
class SubmissionLimit {
 public:
  static constexpr std::size_t kAccountsMax = 2'000'000;

  // 0: no limit.
  struct Rates {
    std::uint64_t mails_per_hour = 0;
    std::uint64_t recipients_per_hour = 0;
    friend bool operator==(const Rates&, const Rates&) = default;
  };
  // kNever: one mail to more recipients than an hour allows, which no wait makes fewer.
  enum class Verdict : std::uint8_t { kMaySend, kTooManyMails, kTooManyRecipients, kNever };

  // Takes one mail to so many recipients out of the account's buckets, or nothing when one of them holds too little.
  Verdict Take(std::string_view account, std::uint64_t recipients, const Rates& rates, base::SteadyTime now);

  // ---- In a cluster, whose nodes count as one ----
  // Before the first mail: who hears of each that was taken, on its thread.
  using Echo = std::function<void(std::string_view account, std::uint64_t recipients, const Rates& rates)>;
  void SetEcho(Echo echo) { echo_ = std::move(echo); }
  // Another node has taken it. What two nodes have given at the same moment the account owes.
  void Repeat(std::string_view account, std::uint64_t recipients, const Rates& rates, base::SteadyTime now);

 private:
  struct Buckets {
    bool is_new = true;
    double mails = 0;
    double recipients = 0;
    base::SteadyTime filled{};
  };
  static void Fill(Buckets* buckets, const Rates& rates, base::SteadyTime now);
  static Verdict Judge(const Buckets& buckets, std::uint64_t recipients, const Rates& rates);
  static void TakeFrom(Buckets* buckets, std::uint64_t recipients, const Rates& rates);

  base::Guarded<base::BoundedTable<Buckets>> buckets_{kAccountsMax};
  Echo echo_;
};

}  // namespace smtp
