#include "front/parts.h"

#include <variant>

#include "gateway/router.h"

namespace front {

bool TakeNews(const Parts& parts, const Word& word) {
  if (const auto* const changed = std::get_if<word::Changed>(&word)) {
    parts.router->ForgetAccounts(changed->partition);
  } else if (const auto* const login = std::get_if<word::Login>(&word)) {
    if (login->told_node != parts.self()) parts.authenticator->Repeat(login->attempt, login->is_right);
  } else if (const auto* const credentials = std::get_if<word::NewCredentials>(&word)) {
    parts.authenticator->ForgetHere(credentials->account);
    parts.router->DropAccount(credentials->account);
  } else {
    return false;
  }
  return true;
}

}  // namespace front
