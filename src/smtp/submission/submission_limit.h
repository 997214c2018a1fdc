// SubmissionLimit: how many mails an account may send in a time, so that a stolen password does not fill the world.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "async/asio.h"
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
  // Gives what Take() says at the node that keeps the account's buckets. Nothing: that is this node, or it is unknown.
  // Called on any thread.
  using AskLeader =
      std::function<async::Task<std::optional<Verdict>>(std::string account, std::uint64_t recipients, Rates rates)>;
  // Before the first mail.
  void SetAskLeader(AskLeader ask) { ask_leader_ = std::move(ask); }
  // As Take(), at whichever node. The mail is counted here too, in case this node becomes the leader.
  async::Task<Verdict> TakeAnywhere(std::string account, std::uint64_t recipients, Rates rates, base::SteadyTime now);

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
  AskLeader ask_leader_;
};

}  // namespace smtp
