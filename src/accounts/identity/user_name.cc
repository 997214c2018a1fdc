#include "accounts/identity/user_name.h"

#include <chrono>
#include <cstddef>
#include <optional>
#include <utility>

#include "accounts/identity/decisions.h"
#include "accounts/login/api_tokens.h"
#include "accounts/profile.h"
#include "base/hex.h"
#include "mail/address/removed_address.h"
#include "mail/ascii.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;

std::string UserNamePrefixOf(std::string_view name) {
  constexpr std::size_t kDigestBytes = 16;
  return base::ToHex(base::AsBytes(DigestOfSecret(mail::LowerAscii(name)).substr(0, kDigestBytes))) + "/";
}

Task<Result<>> ChangeUserNameIndex(const Site* site, std::string name, store::AccountId account, bool is_wanted) {
  if (name.empty()) co_return Result<>();
  const std::string key = UserNamePrefixOf(name) + KeyOf(account);
  co_return co_await Commit(site, {is_wanted ? PutRow(key, UserNameIndex()) : RemoveRow<UserNameIndex>(key)});
}

Task<Result<std::string>> ReadUserName(gateway::Client* mail, store::AccountId account) {
  const Result<std::optional<Profile>> profile = co_await gateway::ReadRecord<Profile>(mail, account);
  if (IsNotFound(profile)) co_return std::string();
  CO_RETURN_IF_ERROR(profile);
  co_return profile->value_or(Profile()).user_name;
}

Task<Result<bool>> IsPresentWithUserName(gateway::Client* mail, Result<store::Account> account, std::string name) {
  if (IsNotFound(account)) co_return false;
  CO_RETURN_IF_ERROR(account);
  if (mail::IsRemovedAddress(account->address)) co_return false;
  ASSIGN_OR_CO_RETURN(const Profile profile, co_await ReadProfile(mail, *account));
  if (!mail::EqualsIgnoreCase(profile.user_name, name)) co_return false;
  if (!profile.is_deprovisioned) co_return true;
  ASSIGN_OR_CO_RETURN(const bool is_deleted, co_await IsDeletedByScim(mail, *account));
  co_return !is_deleted;
}

}  // namespace

Task<Result<std::vector<store::Account>>> FindByUserName(gateway::Client* mail, std::string name, std::string address) {
  constexpr std::uint32_t kCandidatesMax = 10'000;
  const std::uint32_t limit = mail->site_table().MayHave(UserNameIndex::kName) ? kCandidatesMax : 0;
  const std::string prefix = UserNamePrefixOf(name);
  ASSIGN_OR_CO_RETURN(const auto rows, co_await ListRows<UserNameIndex>(mail, {.prefix = prefix, .limit = limit}));
  std::vector<store::Account> found;
  for (const auto& [key, row] : rows) {
    const Result<store::Account> account = co_await mail->FindAccount(AccountOfKey(key.substr(prefix.size())));
    ASSIGN_OR_CO_RETURN(const bool has_name, co_await IsPresentWithUserName(mail, account, name));
    if (has_name) found.push_back(*account);
  }
  if (address.empty()) co_return found;
  const Result<store::Account> holder = co_await mail->FindAccount(address);
  ASSIGN_OR_CO_RETURN(bool has_no_other_name, co_await IsPresentWithUserName(mail, holder, ""));
  // SCIM stores a userName also if it is the address, and a token may have that without the domain.
  if (!has_no_other_name && !mail::EqualsIgnoreCase(name, address)) {
    ASSIGN_OR_CO_RETURN(has_no_other_name, co_await IsPresentWithUserName(mail, holder, address));
  }
  if (has_no_other_name) found.push_back(*holder);
  co_return found;
}

Task<Result<>> SetUserName(const Site* site, store::Account account, std::string name) {
  const async::TaskLock::Held held = co_await site->changes->Take();
  ASSIGN_OR_CO_RETURN(const std::string old, co_await ReadUserName(site->mail, account.id));
  const bool is_new = !mail::EqualsIgnoreCase(old, name);
  const base::WallTime now = std::chrono::floor<std::chrono::seconds>(site->clock->WallNow());
  CO_RETURN_IF_ERROR(co_await ChangeUserNameIndex(site, name, account.id, true));
  CO_RETURN_IF_ERROR(co_await EditProfile(site->mail, account.id, [&](Profile* profile) {
    profile->user_name = name;
    // While a name is the account's address, the tenure of that address tells since when.
    if (is_new)
      profile->user_name_since = name.empty() || mail::EqualsIgnoreCase(name, account.address) ? base::WallTime() : now;
  }));
  if (!is_new) co_return Result<>();
  co_return co_await ChangeUserNameIndex(site, old, account.id, false);
}

Task<Result<>> IndexUserName(const Site* site, store::AccountId account) {
  ASSIGN_OR_CO_RETURN(std::string name, co_await ReadUserName(site->mail, account));
  co_return co_await ChangeUserNameIndex(site, std::move(name), account, true);
}

Task<Result<>> UnindexUserName(const Site* site, store::AccountId account) {
  if (!site->mail->site_table().MayHave(UserNameIndex::kName)) co_return Result<>();
  ASSIGN_OR_CO_RETURN(std::string name, co_await ReadUserName(site->mail, account));
  co_return co_await ChangeUserNameIndex(site, std::move(name), account, false);
}

}  // namespace accounts
