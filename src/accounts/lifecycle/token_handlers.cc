// What the events do to an account's logins to the console, its push subscriptions, and the tokens it has created.
#include <functional>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/lifecycle/handlers.h"
#include "accounts/login/api_tokens.h"
#include "accounts/login/created_tokens.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;

Task<Result<>> EndConsoleLogins(const Site* site, const AccountChange* change) {
  return RemoveLoginTokens(site->mail, change->account.id);
}

// They would be in force again as soon as the password is.
Task<Result<>> EndPushSubscriptions(const Site* site, const AccountChange* change) {
  std::vector<store::ValueChange> removal = {{.name = "secret/push-subscriptions"}};
  ASSIGN_OR_CO_RETURN(const auto stored, co_await site->mail->GetValue(change->account.id, removal.front().name));
  if (stored) CO_RETURN_IF_ERROR(co_await site->mail->ChangeValues(change->account.id, std::move(removal)));
  co_return Result<>();
}

Task<Result<>> EndCreatedTokens(const Site* site, AccountChange* change) {
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> names,
                      co_await RevokeCreatedTokens(site->mail, change->account.id));
  if (!names.empty())
    change->Warn(
        fmt::format("the tokens that {} has created are revoked: {}", change->account.address, NameSome(names)));
  co_return Result<>();
}

}  // namespace

void AddTokenHandlers(const Site* site) {
  for (const Event event : {Event::kLock, Event::kRemoval, Event::kUndelete})
    site->events->On("console logins", event, std::bind_front(EndConsoleLogins, site));
  for (const Event event : {Event::kLock, Event::kRemoval})
    site->events->On("push subscriptions", event, std::bind_front(EndPushSubscriptions, site));
  for (const Event event : {Event::kLock, Event::kDemotion, Event::kRemoval})
    site->events->On("tokens created", event, std::bind_front(EndCreatedTokens, site));
}

}  // namespace accounts
