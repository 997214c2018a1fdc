#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "accounts/login/app_passwords.h"
#include "accounts/policy.h"
#include "base/log.h"
#include "record_migrations/steps.h"

namespace record_migrations {
namespace {

using accounts::PolicyChain;
using accounts::Setting;
using async::Task;
using base::Result;

// Returns whether the account has a second factor, and only the built-in policy would keep its password out of mail
// clients.
Task<Result<bool>> LosesPasswordLogin(const accounts::Site* site, const PolicyChain* chain, store::Account account) {
  if (!chain->IsDefault(Setting::kSecondFactor) || account.values_revision == store::kNoRevision ||
      site->mail->site_table().Find(accounts::AppPasswordsOnly::kName, chain->account_key))
    co_return false;
  const Result<bool> has_factor = co_await site->has_second_factor(account.id);
  if (accounts::IsNotFound(has_factor)) co_return false;
  co_return has_factor;
}

// Returns whether the built-in policy would overrule a row that allows any From. Only such a row can exist and not
// decide the setting.
bool LosesFreeFrom(const PolicyChain& chain) {
  return chain.IsDefault(Setting::kFromCheck) &&
         (chain.domain.Find(Setting::kFromCheck) != nullptr || chain.account.Find(Setting::kFromCheck) != nullptr);
}

Task<Result<std::set<Setting>>> FindSettingsThatLockOut(const accounts::Site* site) {
  constexpr std::uint32_t kAccountsPerRead = 1000;
  std::set<Setting> settings;
  for (std::string after;;) {
    ASSIGN_OR_CO_RETURN(const auto page, co_await site->mail->ListAccounts(after, kAccountsPerRead));
    if (page.empty()) co_return settings;
    for (const store::Account& account : page) {
      const auto chain = PolicyChain::Of(site->mail->site_table(), accounts::DomainOf(account.address), account.id);
      ASSIGN_OR_CO_RETURN(const bool loses_login, co_await LosesPasswordLogin(site, &chain, account));
      if (loses_login) settings.insert(Setting::kSecondFactor);
      if (LosesFreeFrom(chain)) settings.insert(Setting::kFromCheck);
    }
    after = page.back().address;
  }
}

}  // namespace

// The exemption is the site's, because an account's row would also overrule what its domain requires later.
Task<Result<>> PreventPolicyLockouts(const accounts::Site* site) {
  CO_RETURN_IF_ERROR(co_await site->mail->AwaitSiteRevision());
  ASSIGN_OR_CO_RETURN(std::set<Setting> settings, co_await FindSettingsThatLockOut(site));
  if (settings.empty()) co_return Result<>();
  const async::TaskLock::Held held = co_await site->changes->Take();
  const std::string key(accounts::PolicyRow::kSiteKey);
  ASSIGN_OR_CO_RETURN(const auto stored, co_await accounts::ReadRow<accounts::PolicyRow>(site->mail, key));
  accounts::PolicyRow row = stored.value_or(accounts::PolicyRow());
  for (const Setting setting : settings) {
    if (row.Find(setting) == nullptr) row.entries.push_back({.setting = std::to_underlying(setting)});
  }
  std::ranges::sort(row.entries, {}, &accounts::PolicyEntry::setting);
  CO_RETURN_IF_ERROR(co_await accounts::Commit(site, {accounts::PutRow(key, row)}));
  for (const Setting setting : settings) {
    base::LogWarning("policy_kept_loose",
                     {{"setting", setting == Setting::kSecondFactor ? "second-factor" : "from-check"},
                      {"do", "prepare its users, then set it to inherit with `posthorn policy set`"}});
  }
  co_return Result<>();
}

}  // namespace record_migrations
