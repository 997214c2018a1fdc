#include "accounts/login_state.h"

#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace accounts {
namespace {

constexpr std::string_view kLockedPrefix = "!locked:";
constexpr int kLoginEditsMax = 8;

}  // namespace

LoginState LoginState::Of(std::string_view stored_hash) {
  const bool is_locked = stored_hash.starts_with(kLockedPrefix);
  return {.hash = std::string(stored_hash.substr(is_locked ? kLockedPrefix.size() : 0)), .is_locked = is_locked};
}

std::string LoginState::ToStored() const {
  return is_locked ? std::string(kLockedPrefix) + hash : hash;
}

async::Task<base::Result<std::string>> EditLogin(gateway::Client* mail, std::string address,
                                                 std::function<base::Result<>(LoginState*, std::string*)> edit) {
  for (int attempt = 1;; ++attempt) {
    ASSIGN_OR_CO_RETURN(store::Credentials old, co_await mail->FindCredentials(address));
    LoginState state = LoginState::Of(old.password_hash);
    store::Credentials next = old;
    CO_RETURN_IF_ERROR(edit(&state, &next.scram_keys));
    next.password_hash = state.ToStored();
    if (next.password_hash == old.password_hash) co_return std::move(old.password_hash);
    base::Result<> swapped = co_await mail->SwapCredentials(address, old.password_hash, std::move(next));
    if (swapped) co_return std::move(old.password_hash);
    if (swapped.error().code() != base::Errc::kExists || attempt == kLoginEditsMax)
      co_return std::move(swapped).error();
  }
}

}  // namespace accounts
