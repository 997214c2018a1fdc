#include "store/sharing/user_access.h"

#include <utility>

#include "mail/address/address_domain.h"
#include "store/account_record.h"
#include "store/index/account_values.h"
#include "store/index/queries.h"

namespace store {
namespace {

bool AreColleagues(std::string_view owner, std::string_view user) {
  return mail::DomainOf(owner) == mail::DomainOf(user);
}

}  // namespace

Rights UserAccess::On(std::uint32_t uid_validity) const {
  if (user.empty()) return right::kAll;
  return is_colleague ? list.RightsOfColleague(user, uid_validity) : list.RightsOf(user, uid_validity);
}

UserAccess AccessOfUser(const AccessList& list, std::string_view owner, std::string user) {
  UserAccess access{.list = {.is_team = list.is_team}, .user = std::move(user)};
  access.is_colleague = list.HasGrantToAnyone() && AreColleagues(owner, access.user);
  for (const Grant& grant : list.grants) {
    if (grant.user == access.user || grant.user == kAnyone || grant.user.starts_with('@'))
      access.list.grants.push_back(grant);
  }
  return access;
}

base::Result<UserAccess> QueryAccess(const ReadView& view, AccountId account, std::string user) {
  UserAccess access{.user = std::move(user)};
  ASSIGN_OR_RETURN(const auto value, QueryValue(view, account, AccessList::kName));
  if (!value.has_value()) return access;
  ASSIGN_OR_RETURN(auto decoded, DecodeValue<AccessList>(*value));
  access.list = std::move(decoded.record);
  if (access.user.empty() || !access.list.HasGrantToAnyone()) return access;
  ASSIGN_OR_RETURN(const Account owner, QueryAccountById(view, account));
  access.is_colleague = AreColleagues(owner.address, access.user);
  return access;
}

}  // namespace store
