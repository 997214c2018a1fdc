#include "scheduling/room_domains.h"

#include <algorithm>
#include <utility>

#include "accounts/domain/domain_identity.h"
#include "accounts/profile.h"
#include "mail/address/address_domain.h"

namespace scheduling {

async::Task<base::Result<bool>> ServesDomain(gateway::Client* mail, store::Account account, std::string domain) {
  if (domain == mail::DomainOf(account.address)) co_return true;
  ASSIGN_OR_CO_RETURN(const accounts::Profile profile, co_await accounts::ReadProfile(mail, std::move(account)));
  co_return profile.is_room&& std::ranges::count(profile.room_domains,
                                                 accounts::IdentityOfDomain(mail->site_table(), domain).id) > 0;
}

}  // namespace scheduling
