// AccessList: who may do what with the mailboxes of one account. docs/format/account-values.md, "Records"
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "base/result.h"
#include "store/account_value.h"
#include "store/sharing/rights.h"

namespace store {

// A mailbox is named by its UIDVALIDITY, which a rename and a restore from a backup keep. This one stands for all.
inline constexpr std::uint32_t kAllMailboxes = 0;
// This one stands for the deleted mailboxes on which a user had fewer rights than on all, and for the former names of
// mailboxes that were hidden from the user. A mailbox that an undelete or a restore brings back gets no more rights,
// and one that a rule creates is hidden from those who may not read this one.
inline constexpr std::uint32_t kDeletedMailboxes = UINT32_MAX;

// In the place of a user: every account in the domain that the owner has at the moment (RFC 4314 §2).
inline constexpr std::string_view kAnyone = "anyone";

struct Grant {
  std::string user;  // A canonical address, "@domain" or kAnyone.
  std::uint32_t uid_validity = kAllMailboxes;
  Rights rights = 0;

  bool IsOnCollection() const { return (rights & right::kOnCollection) != 0; }

  friend bool operator==(const Grant&, const Grant&) = default;
  friend auto Fields(base::Of<Grant> auto& v) { return std::tie(v.user, v.uid_validity, v.rights); }
};

// An account record. A user's grant for one mailbox takes the place of that user's grant for all mailboxes. The owner
// has all rights, and needs no grant.
//
// Log entries are applied with Inherit(), HideLike(), KeepExclusions(), ApplyKeptExclusions() and Renumber(), so a
// change of what those do needs a new entry version.
struct AccessList {
  static constexpr std::string_view kName = kAccessListName;
  static constexpr std::uint8_t kRecordVersion = 1;
  static constexpr std::size_t kGrantsMax = 2500;

  bool is_team = false;  // The account belongs to no single person, and its mailboxes are in the shared namespace.
  std::vector<Grant> grants{};

  // Without those of kAnyone, which make nobody a member of a team.
  Rights RightsOf(std::string_view user, std::uint32_t uid_validity) const;
  // For a user in the owner's domain. Those of kAnyone are added, unless the user's grant for the mailbox is empty.
  Rights RightsOfColleague(std::string_view user, std::uint32_t uid_validity) const;
  bool HasGrantToAnyone() const;
  bool HasOwnGrants(std::uint32_t uid_validity) const;
  // Whether it keeps a user out of a mailbox that is open to kAnyone.
  bool IsExceptionToAnyone(const Grant& grant) const;
  // Everybody who has a right on the mailbox, by address.
  std::vector<Grant> GrantsOn(std::uint32_t uid_validity) const;
  // Whether everybody who reads the mailbox could also read a new one that a rule creates below `parent`.
  bool MayStandInBelow(std::uint32_t parent, std::uint32_t uid_validity) const;
  // Returns the grants that HideLike() adds.
  std::vector<Grant> FindGrantsToHide(std::uint32_t parent, std::uint32_t child) const;

  // Removes the user's grants, but not the exceptions to kAnyone: the user would gain rights.
  void Revoke(std::string_view user);
  // Errors of the following calls: kLimit.
  // A grant without rights is kept only if it overrides another one.
  base::Result<> Set(const Grant& grant);
  // Also keeps a grant without rights, because the grant that it overrides may follow later, also from a group.
  base::Result<> Put(const Grant& grant);
  // A new mailbox gets the grants that its parent has of its own (RFC 4314 §4).
  base::Result<> Inherit(std::uint32_t parent, std::uint32_t child);
  // Hides `child` from those whom a grant on `parent` keeps from reading that, unless `child` has a grant of its own
  // for them. Nobody gains a right.
  base::Result<> HideLike(std::uint32_t parent, std::uint32_t child);
  // Before the mailbox leaves its name: notes on kDeletedMailboxes from whom it is hidden, among the readers of
  // `parent` and of all mailboxes.
  base::Result<> KeepExclusions(std::uint32_t parent, std::uint32_t uid_validity);
  // Hides the mailbox from the users whom KeepExclusions() has noted.
  base::Result<> ApplyKeptExclusions(std::uint32_t uid_validity);
  // Before the mailbox is deleted: does what KeepExclusions() does, and also notes who lacks other rights.
  base::Result<> KeepRestrictions(std::uint32_t parent, std::uint32_t uid_validity);
  // Leaves nobody more rights on the mailbox than on kDeletedMailboxes.
  base::Result<> ApplyKeptRestrictions(std::uint32_t uid_validity);
  // Leaves nobody more rights on the mailbox than on all mailboxes.
  base::Result<> DropAddedRights(std::uint32_t uid_validity);
  // The grants follow a mailbox that gets another UIDVALIDITY.
  void Renumber(std::uint32_t from, std::uint32_t to);

  friend bool operator==(const AccessList&, const AccessList&) = default;
  friend auto Fields(base::Of<AccessList> auto& v) { return std::tie(v.is_team, v.grants); }
};

}  // namespace store
