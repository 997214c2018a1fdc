#include "accounts/lifecycle/offboarding.h"

#include <utility>

#include "accounts/login/login_state.h"
#include "accounts/profile.h"

namespace accounts {

using async::Task;
using base::Result;

Task<Result<bool>> IsOffboarded(gateway::Client* mail, store::ListedAccount listed) {
  if (!LoginState::Of(listed.password_hash).is_locked) co_return false;
  ASSIGN_OR_CO_RETURN(const auto profile, co_await gateway::ReadRecord<Profile>(mail, listed.account.id));
  co_return profile.value_or(Profile()).is_offboarded;
}

Task<Result<bool>> IsOffboarded(gateway::Client* mail, store::Account account) {
  ASSIGN_OR_CO_RETURN(store::Credentials credentials, co_await mail->FindCredentials(account.address));
  co_return co_await IsOffboarded(mail, store::ListedAccount{std::move(account), std::move(credentials.password_hash)});
}

Task<Result<>> MarkAsOffboarded(gateway::Client* mail, store::AccountId account) {
  return EditProfile(mail, account, [](Profile* profile) {
    if (!std::exchange(profile->is_offboarded, true)) profile->is_offboarding_unfinished = true;
    profile->is_locked_by_provider = false;
  });
}

}  // namespace accounts
