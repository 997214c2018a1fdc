// SeenIds: what an account's scripts remember for a while: whom vacation has answered, which ids `duplicate` has seen,
// and whether the owner was told of a failure. docs/format/account-values.md
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/fields.h"
#include "base/result.h"
#include "gateway/client.h"
#include "mail/envelope/delivery_id.h"
#include "sieve/plan.h"

namespace sieve {

struct SeenId {
  std::array<std::uint8_t, 16> digest{};
  std::array<std::uint8_t, 16> delivery{};  // The bytes of the delivery id that saw it first.
  base::WallTime until{};
  friend auto Fields(base::Of<SeenId> auto& v) { return std::tie(v.digest, v.delivery, v.until); }
};

struct SeenBucket {
  static constexpr std::string_view kName = "sieve-seen/";
  static constexpr std::uint8_t kRecordVersion = 1;
  std::vector<SeenId> ids;
  friend auto Fields(base::Of<SeenBucket> auto& v) { return std::tie(v.ids); }
};

// The view of one delivery. What that delivery has stored itself does not count as seen, so its retry after a crash
// decides as the first attempt did. A full bucket forgets the id that would expire first.
//
// Thread: any. Borrows the client. Errors: those of the client.
class SeenIds {
 public:
  // Each has buckets of its own, so that a flood of messages cannot push out the senders who have had a reply.
  enum class Kind : char { kDuplicates = 'd', kReplies = 'r' };
  static constexpr std::size_t kBuckets = 64;
  static constexpr std::size_t kIdsPerBucketMax = 128;

  SeenIds(gateway::Client* client, store::AccountId account, const mail::DeliveryId& delivery, base::WallTime now)
      : client_(client), account_(account), delivery_(delivery), now_(now) {}

  async::Task<base::Result<bool>> Contains(Kind kind, std::string id) const;
  // Atomic and durable. False: another delivery has seen the id within its period, or the account
  // has no room for further values.
  async::Task<base::Result<bool>> Insert(Kind kind, TrackedId tracked) const;

 private:
  bool IsOfOther(const SeenId& seen) const { return seen.until > now_ && seen.delivery != delivery_.bytes; }
  bool InsertInto(std::vector<SeenId>* ids, const SeenId& mine, bool renews) const;

  gateway::Client* client_;
  store::AccountId account_;
  mail::DeliveryId delivery_;
  base::WallTime now_;
};

}  // namespace sieve
