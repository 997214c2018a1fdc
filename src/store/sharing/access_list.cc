#include "store/sharing/access_list.h"

#include <algorithm>
#include <map>
#include <optional>

#include "mail/address/removed_address.h"
#include "store/sharing/revocation.h"

namespace store {
namespace {

// The grants of kAnyone come first, because Set() keeps an exception only after the grant that it overrides.
std::vector<Grant> OwnGrantsOf(const AccessList& list, std::uint32_t uid_validity) {
  std::vector<Grant> own;
  for (const Grant& grant : list.grants) {
    if (grant.uid_validity == uid_validity) own.insert(grant.user == kAnyone ? own.begin() : own.end(), grant);
  }
  return own;
}

// The list does not know the owner's domain, so every user counts as one whom kAnyone covers.
bool Reads(const AccessList& list, std::string_view user, std::uint32_t uid_validity) {
  return HasAll(list.RightsOfColleague(user, uid_validity), right::kRead);
}

bool IsKeptExclusion(const Grant& grant) {
  return grant.uid_validity == kDeletedMailboxes && !HasAll(grant.rights, right::kRead);
}

// Returns the grant that leaves the user of `limit` no other rights on the mailbox than those of `limit`.
Grant LimitedBy(const AccessList& list, const Grant& limit, std::uint32_t uid_validity) {
  return {limit.user, uid_validity, list.RightsOf(limit.user, uid_validity) & limit.rights};
}

void EraseSame(const Grant& grant, std::vector<Grant>* grants) {
  std::erase_if(*grants,
                [&](const Grant& old) { return old.uid_validity == grant.uid_validity && old.user == grant.user; });
}

}  // namespace

// A grant to "@domain" on all mailboxes stands for that of each user there who has none.
Rights AccessList::RightsOf(std::string_view user, std::uint32_t uid_validity) const {
  std::optional<Rights> on_all;
  Rights of_domain = 0;
  for (const Grant& grant : grants) {
    if (grant.uid_validity == uid_validity && grant.user == user) return grant.rights;
    if (grant.uid_validity != kAllMailboxes) continue;
    if (grant.user == user) on_all = grant.rights;
    if (grant.user.starts_with('@') && user.ends_with(grant.user)) of_domain = grant.rights;
  }
  return on_all.value_or(of_domain);
}

Rights AccessList::RightsOfColleague(std::string_view user, std::uint32_t uid_validity) const {
  const auto hides = [&](const Grant& grant) {
    return grant.rights == 0 && grant.uid_validity == uid_validity && grant.user == user;
  };
  return std::ranges::any_of(grants, hides) ? 0 : RightsOf(user, uid_validity) | RightsOf(kAnyone, uid_validity);
}

bool AccessList::HasGrantToAnyone() const {
  return std::ranges::any_of(grants, [](const Grant& grant) { return grant.user == kAnyone && grant.rights != 0; });
}

bool AccessList::HasOwnGrants(std::uint32_t uid_validity) const {
  return std::ranges::find(grants, uid_validity, &Grant::uid_validity) != grants.end();
}

bool AccessList::IsExceptionToAnyone(const Grant& grant) const {
  return grant.rights == 0 && grant.uid_validity != kAllMailboxes && grant.user != kAnyone &&
         RightsOf(kAnyone, grant.uid_validity) != 0;
}

std::vector<Grant> AccessList::GrantsOn(std::uint32_t uid_validity) const {
  std::map<std::string_view, Rights> rights;
  for (const Grant& grant : grants) {
    if (grant.uid_validity == uid_validity) rights[grant.user] = grant.rights;
    if (grant.uid_validity == kAllMailboxes) rights.try_emplace(grant.user, grant.rights);
  }
  std::vector<Grant> effective;
  for (const auto& [user, granted] : rights) {
    // A removed address is the placeholder of a user who may be undeleted.
    if (granted != 0 && !mail::IsRemovedAddress(user)) effective.push_back({std::string(user), uid_validity, granted});
  }
  return effective;
}

bool AccessList::MayStandInBelow(std::uint32_t parent, std::uint32_t uid_validity) const {
  return std::ranges::none_of(grants, [&](const Grant& grant) {
    if (IsKeptExclusion(grant)) return Reads(*this, grant.user, uid_validity);
    const bool may_differ =
        grant.uid_validity != kAllMailboxes && (grant.uid_validity == parent || grant.uid_validity == uid_validity);
    return may_differ && Reads(*this, grant.user, uid_validity) && !Reads(*this, grant.user, parent);
  });
}

std::vector<Grant> AccessList::FindGrantsToHide(std::uint32_t parent, std::uint32_t child) const {
  const std::vector<Grant> decided = OwnGrantsOf(*this, child);
  std::vector<Grant> hiding;
  for (const Grant& grant : OwnGrantsOf(*this, parent)) {
    const auto covers_user = [&grant](const Grant& own) {
      return own.user == grant.user || (own.user == kAnyone && own.rights != 0);
    };
    if (HasAll(grant.rights, right::kRead) || std::ranges::any_of(decided, covers_user)) continue;
    if (grant.rights == 0 || !HasAll(grant.rights, RightsOf(grant.user, child)))
      hiding.push_back(LimitedBy(*this, grant, child));
  }
  return hiding;
}

void AccessList::Revoke(std::string_view user) {
  const AccessList before = *this;
  std::erase_if(grants, [&](const Grant& grant) { return grant.user == user && !OutlivesRevocation(before, grant); });
}

base::Result<> AccessList::Set(const Grant& grant) {
  EraseSame(grant, &grants);
  if (grant.rights == 0 && RightsOf(grant.user, kAllMailboxes) == 0 && !IsExceptionToAnyone(grant)) return {};
  return Put(grant);
}

base::Result<> AccessList::Put(const Grant& grant) {
  if (std::ranges::find(grants, grant) != grants.end()) return {};
  EraseSame(grant, &grants);
  if (grants.size() >= kGrantsMax) {
    return base::Error(base::Errc::kLimit, "the mailboxes of an account may have at most " +
                                               std::to_string(kGrantsMax) + " ACL entries in all; remove some first");
  }
  grants.push_back(grant);
  return {};
}

base::Result<> AccessList::Inherit(std::uint32_t parent, std::uint32_t child) {
  for (const Grant& grant : OwnGrantsOf(*this, parent)) RETURN_IF_ERROR(Set({grant.user, child, grant.rights}));
  return {};
}

base::Result<> AccessList::HideLike(std::uint32_t parent, std::uint32_t child) {
  for (const Grant& grant : FindGrantsToHide(parent, child)) RETURN_IF_ERROR(Put(grant));
  return {};
}

base::Result<> AccessList::KeepExclusions(std::uint32_t parent, std::uint32_t uid_validity) {
  std::vector<Grant> exclusions;
  for (const Grant& grant : grants) {
    const bool may_differ =
        grant.uid_validity != kAllMailboxes && (grant.uid_validity == parent || grant.uid_validity == uid_validity);
    if (!may_differ || Reads(*this, grant.user, uid_validity)) continue;
    if (grant.rights == 0 || Reads(*this, grant.user, parent) || Reads(*this, grant.user, kAllMailboxes))
      exclusions.push_back({grant.user, uid_validity, RightsOf(grant.user, uid_validity)});
  }
  for (const Grant& exclusion : exclusions) RETURN_IF_ERROR(Put(LimitedBy(*this, exclusion, kDeletedMailboxes)));
  return {};
}

base::Result<> AccessList::ApplyKeptExclusions(std::uint32_t uid_validity) {
  for (const Grant& kept : OwnGrantsOf(*this, kDeletedMailboxes)) {
    if (IsKeptExclusion(kept)) RETURN_IF_ERROR(Set(LimitedBy(*this, kept, uid_validity)));
  }
  return {};
}

base::Result<> AccessList::KeepRestrictions(std::uint32_t parent, std::uint32_t uid_validity) {
  for (const Grant& grant : OwnGrantsOf(*this, uid_validity)) {
    if (!HasAll(grant.rights, RightsOf(grant.user, kDeletedMailboxes)))
      RETURN_IF_ERROR(Put(LimitedBy(*this, grant, kDeletedMailboxes)));
  }
  return KeepExclusions(parent, uid_validity);
}

base::Result<> AccessList::ApplyKeptRestrictions(std::uint32_t uid_validity) {
  for (const Grant& kept : OwnGrantsOf(*this, kDeletedMailboxes))
    RETURN_IF_ERROR(Set(LimitedBy(*this, kept, uid_validity)));
  return {};
}

base::Result<> AccessList::DropAddedRights(std::uint32_t uid_validity) {
  for (const Grant& grant : OwnGrantsOf(*this, uid_validity)) {
    const Rights on_all = RightsOf(grant.user, kAllMailboxes);
    if (grant.rights != 0 && HasAll(grant.rights, on_all)) {
      std::erase(grants, grant);
    } else {
      RETURN_IF_ERROR(Set({grant.user, uid_validity, grant.rights & on_all}));
    }
  }
  return {};
}

void AccessList::Renumber(std::uint32_t from, std::uint32_t to) {
  const std::vector<Grant> moved = OwnGrantsOf(*this, from);
  std::erase_if(grants, [&](const Grant& grant) {
    return grant.uid_validity == to && std::ranges::count(moved, grant.user, &Grant::user) > 0;
  });
  for (Grant& grant : grants) {
    if (grant.uid_validity == from) grant.uid_validity = to;
  }
}

}  // namespace store
