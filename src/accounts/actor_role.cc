#include "accounts/actor_role.h"

#include <cstddef>
#include <utility>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/login/created_tokens.h"

namespace accounts {

async::Task<base::Result<ActorRole>> FindActorRole(gateway::Client* mail, std::string actor) {
  if (actor.starts_with(kTokenActorPrefix)) {
    ASSIGN_OR_CO_RETURN(const auto token, co_await FindSiteToken(mail, actor.substr(kTokenActorPrefix.size())));
    if (!token) co_return base::Error(base::Errc::kDenied, "the caller's own access has ended meanwhile");
    co_return ActorRole{token->token.creator, token->token.role};
  }
  if (actor.empty()) co_return ActorRole{.role = {.level = Level::kAdministrator}};
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await mail->FindAccount(std::move(actor)));
  ASSIGN_OR_CO_RETURN(Role role, co_await ReadRole(mail, account.id));
  co_return ActorRole{account.id, std::move(role)};
}

async::Task<Role> FindViewerOfWarnings(gateway::Client* mail, std::string actor) {
  const base::Result<ActorRole> found = co_await FindActorRole(mail, std::move(actor));
  co_return found ? found->role : Role();
}

std::string NameSomeTo(const Role& viewer, std::vector<std::string> addresses) {
  const std::size_t hidden =
      std::erase_if(addresses, [&viewer](const std::string& one) { return !viewer.HasDomain(DomainOf(one)); });
  if (hidden == 0) return NameSome(addresses);
  return fmt::format("{}{}addresses that your role may not see", NameSome(addresses),
                     addresses.empty() ? "" : ", and ");
}

}  // namespace accounts
