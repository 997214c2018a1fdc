// The push subscriptions of one user (RFC 8620 §7.2), as they are stored. docs/format/account-values.md
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/fields.h"
#include "base/result.h"
#include "gateway/client.h"
#include "jmap/push/state_change.h"
#include "jmap/push/web_push_crypto.h"

namespace jmap {

struct PushSubscription {
  std::string id{};
  std::string credentials{};  // Login::credentials of its creator.
  std::uint64_t era = 0;      // Of the account's change log. A restore may have revived the credentials, so it ends it.
  std::string device_client_id{};
  std::string url{};
  std::optional<PushKeys> keys{};
  std::string verification_code{};
  bool is_code_sent = false;
  bool is_verified = false;
  base::WallTime expires{};
  TypeFilter types{};
  std::string push_state{};  // KnownStates::push_state() of the client. It is saved late.

  friend auto Fields(base::Of<PushSubscription> auto& v) {
    return std::tie(v.id, v.credentials, v.era, v.device_client_id, v.url, v.keys, v.verification_code, v.is_code_sent,
                    v.is_verified, v.expires, v.types, v.push_state);
  }
};

// One record has them all, so that the limits hold across nodes.
struct PushSubscriptions {
  static constexpr std::string_view kName = "secret/push-subscriptions";
  static constexpr std::uint8_t kRecordVersion = 1;

  static constexpr std::size_t kCountMax = 20;
  static constexpr std::size_t kCreationsMax = 30;
  static constexpr std::chrono::hours kCreationsCountFor{1};

  std::vector<PushSubscription> list{};
  std::vector<base::WallTime> creations{};  // The recent ones, including those whose URL was refused.

  // Null: there is none.
  PushSubscription* Find(std::string_view id);
  void Remove(std::string_view id);

  friend auto Fields(base::Of<PushSubscriptions> auto& v) { return std::tie(v.list, v.creations); }
};

// The kind of gateway::DueWork. An account has an item of it for as long as it has that record.
inline constexpr std::string_view kPushWork = "push";

// Neither call shows what has expired. A value. Thread: any. Borrows the client and the clock, and must outlive its
// calls. Errors: those of gateway/account_records.h.
class SubscriptionStore {
 public:
  // As store::RecordEdit.
  using Edit = std::function<base::Result<>(PushSubscriptions& subscriptions)>;

  SubscriptionStore(gateway::Client* client, const base::Clock* clock, store::AccountId account)
      : client_(client), clock_(clock), account_(account) {}

  async::Task<base::Result<PushSubscriptions>> Read() const;
  async::Task<base::Result<>> Update(Edit edit) const;

 private:
  gateway::Client* client_;
  const base::Clock* clock_;
  store::AccountId account_;
};

}  // namespace jmap
