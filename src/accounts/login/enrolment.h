// Who must have a second factor, and the period for adding it. docs/design/policies.md, "The period for enrolling"
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>

#include "accounts/policy.h"
#include "accounts/site.h"
#include "base/clock.h"
#include "base/fields.h"
#include "service/service.h"

namespace accounts {

// A row of the site table, by KeyOf() the account. It is written once, and stays until the account is purged.
struct EnrolmentStart {
  static constexpr std::string_view kName = "enrolment/";
  static constexpr std::uint8_t kRecordVersion = 1;

  base::WallTime time{};

  friend bool operator==(const EnrolmentStart&, const EnrolmentStart&) = default;
  friend auto Fields(base::Of<EnrolmentStart> auto& v) { return std::tie(v.time); }
};

// What a policy asks of one account at one moment. A value.
struct FactorDuty {
  SecondFactorRule rule = SecondFactorRule::kNobody;
  bool is_required = false;
  // It is required, and the policy has a period for adding it, which ends or has ended then.
  std::optional<base::WallTime> deadline{};
  // It is required, and there is no period or no more of it.
  bool is_enforced = false;

  // By this node's replica, from any thread. Every role above `user` counts as an administrator.
  static FactorDuty Of(const store::SiteTable& table, const Policy& policy, store::AccountId id, base::WallTime now);
  // The same by the policy in force.
  static FactorDuty Of(const Site& site, const store::Account& account);

  // Whether the account's own password is kept out of mail clients.
  bool RequiresAppPasswords(bool has_factor) const {
    return has_factor ? rule >= SecondFactorRule::kEnrolled : is_enforced;
  }
  // The deadline, while the user still has time and reason to meet it.
  std::optional<base::WallTime> EnrolBy(bool has_factor) const {
    return has_factor || is_enforced ? std::nullopt : deadline;
  }
};

// By the policy in force, or by the user's own choice.
bool NeedsAppPasswords(const Site& site, const store::Account& account, bool has_factor);

// Starts the period of each account to which the requirement has come to apply, in whatever way, and tells its user.
// It also ends the sessions of those whose period is over.
//
// Thread: the engine's. Borrows the site.
class EnrolmentWatch {
 public:
  struct World {
    const Site* site = nullptr;
    std::function<async::Task<void>()> recheck_sessions;  // On all nodes.
  };

  explicit EnrolmentWatch(World world) : world_(std::move(world)) {}

  // Sweeps at the coordinator after each change of the site table, and else each minute.
  service::Job SweepJob();
  // Returns how many accounts it has looked at. It can be repeated after an error.
  async::Task<base::Result<std::size_t>> Sweep();

 private:
  async::Task<base::Result<service::NextRun>> SweepAndPause();
  async::Task<base::Result<>> TellUser(store::Account account, base::WallTime deadline) const;

  const World world_;
  base::WallTime swept_at_{};  // The sessions were checked for all deadlines until then.
};

}  // namespace accounts
