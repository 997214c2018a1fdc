#include "store/sharing/access_list.h"

#include <algorithm>
#include <map>
#include <optional>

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
    if (granted != 0) effective.push_back({std::string(user), uid_validity, granted});
  }
  return effective;
}

void AccessList::Revoke(std::string_view user) {
  const AccessList before = *this;
  std::erase_if(grants, [&](const Grant& grant) { return grant.user == user && !OutlivesRevocation(before, grant); });
}

base::Result<> AccessList::Set(const Grant& grant) {
  std::erase_if(grants,
                [&](const Grant& old) { return old.uid_validity == grant.uid_validity && old.user == grant.user; });
  // A grant without rights is needed only to override another one.
  if (grant.rights == 0 && RightsOf(grant.user, kAllMailboxes) == 0 && !IsExceptionToAnyone(grant)) return {};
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
  const std::vector<Grant> decided = OwnGrantsOf(*this, child);
  for (const Grant& grant : OwnGrantsOf(*this, parent)) {
    const auto covers_user = [&grant](const Grant& own) {
      return own.user == grant.user || (own.user == kAnyone && own.rights != 0);
    };
    if (HasAll(grant.rights, right::kRead) || std::ranges::any_of(decided, covers_user)) continue;
    const Rights so_far = RightsOf(grant.user, child);
    if (grant.rights == 0 || !HasAll(grant.rights, so_far))
      RETURN_IF_ERROR(Set({grant.user, child, so_far & grant.rights}));
  }
  return {};
}

base::Result<> AccessList::KeepRestrictions(std::uint32_t uid_validity) {
  const std::vector<Grant> before = grants;
  for (const Grant& grant : before) {
    const Rights so_far = RightsOf(grant.user, kDeletedMailboxes);
    if (grant.uid_validity == uid_validity && (grant.rights == 0 || !HasAll(grant.rights, so_far))) {
      RETURN_IF_ERROR(Set({grant.user, kDeletedMailboxes, so_far & grant.rights}));
    }
  }
  return {};
}

base::Result<> AccessList::ApplyKeptRestrictions(std::uint32_t uid_validity) {
  for (const Grant& kept : OwnGrantsOf(*this, kDeletedMailboxes))
    RETURN_IF_ERROR(Set({kept.user, uid_validity, RightsOf(kept.user, uid_validity) & kept.rights}));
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
