// Removes an account so that it can be undeleted, undeletes it, and purges it. docs/design/accounts.md, "Removing"
//
// The caller of each function holds Site::changes, and has run AccountEvents::Check() if the event may be refused.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include "accounts/account_events.h"
#include "accounts/role.h"
#include "accounts/site.h"
#include "base/fields.h"

namespace accounts {

// A row of the site table, by KeyOf() the account. docs/format/accounts.md
struct Removal {
  static constexpr std::string_view kName = "removed/";
  static constexpr std::uint8_t kRecordVersion = 1;

  // On disk: never renumber.
  enum class Step : std::uint8_t { kRemoving = 0, kRemoved = 1, kUndeleting = 2 };
  friend constexpr Step LastOf(Step /*any*/) { return Step::kUndeleting; }

  std::string address{};    // The one that it had.
  std::string domain_id{};  // DomainIdOf() that address's domain.
  base::WallTime removed_at{};
  bool is_replaced = false;  // Its address has passed to another person. Nobody has asked to delete it, so it stays.
  Step step = Step::kRemoving;
  std::string new_address{};  // Of kUndeleting. Before that, a rename of its domain puts the new name here.
  Role role{};                // Only a role that covers this one may undelete or purge it.
  bool was_locked = false;
  std::optional<std::uint64_t> quota_bytes{};  // Its store::OwnQuota.
  std::optional<std::uint64_t> quota_mails{};

  friend bool operator==(const Removal&, const Removal&) = default;
  friend auto Fields(base::Of<Removal> auto& v) {
    return std::tie(v.address, v.domain_id, v.removed_at, v.is_replaced, v.step, v.new_address, v.role, v.was_locked,
                    v.quota_bytes, v.quota_mails);
  }
};

// Changes only the mark in its credentials, and runs no event.
async::Task<base::Result<>> SetLockOf(const Site* site, std::string address, bool is_locked);

// The address that the account has while it is removed. It gets no mail, and no listing shows it.
std::string RemovedAddressOf(store::AccountId account);
// The account's own address: for a removed account, the one that it had. Thread: any.
std::string OwnAddressOf(const store::SiteTable& table, const store::Account& account);
// The address that it had, in its domain as that is called now. Thread: any.
std::string AddressToReturnTo(const store::SiteTable& table, const Removal& row);

// Whether the site has the domain, and it is still the one that had this name when the account was removed.
bool IsDomainAsAtRemoval(const Site* site, const AccountChange& change, std::string_view domain);

// Locks `change->account`, detaches what the table says, and frees its address. It keeps its id, mail and values.
// With `change->is_replaced` it never expires.
async::Task<base::Result<>> SetAccountAside(const Site* site, AccountChange* change);
// Removes and purges `change->account` in one step, which needs no room in the volume.
async::Task<base::Result<>> DeleteAccount(const Site* site, AccountChange* change);

// Gives a removed account the address `to`, which no account has. Sets `change->account`. Errors: kNotFound, kExists.
async::Task<base::Result<>> UndeleteAccount(const Site* site, store::AccountId id, std::string to,
                                            AccountChange* change);
// Deletes a removed account for good, unless a row of the table refuses. Sets `change->account`. Errors: kNotFound.
async::Task<base::Result<>> PurgeAccount(const Site* site, store::AccountId id, AccountChange* change);

// Completes a removal or an undelete that a crash or a failure has interrupted.
async::Task<base::Result<>> ResumeRemoval(const Site* site, store::AccountId id);

}  // namespace accounts
