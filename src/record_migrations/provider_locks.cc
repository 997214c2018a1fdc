#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "accounts/login/login_state.h"
#include "accounts/profile.h"
#include "base/text.h"
#include "mail/ascii.h"
#include "record_migrations/audit_pages.h"
#include "record_migrations/steps.h"

namespace record_migrations {
namespace {

using async::Task;
using base::Result;

// Finds the locks that nobody but their author has touched since, in an audit log that is read from the newest entry
// on.
class LockHistory {
 public:
  void Read(const accounts::AuditEntry& entry);
  // Returns the present addresses of the accounts whose last lock is an identity provider's, and is not noted as such.
  std::vector<std::string> UnnotedProviderLocks() const;

 private:
  struct Account {
    std::string present_address;
    std::string renamed_by{};
    std::string locked_by{};
    bool is_decided = false;
  };

  std::map<std::string, Account> accounts_;  // By the address that each had at the time of the last entry read.
  // Who has named a local part in a later entry. An administrator can type an address in several ways.
  std::map<std::string, std::set<std::string>> later_actors_;
  std::set<std::string> providers_;
};

std::string LocalPartOfTarget(std::string_view word) {
  return mail::LowerAscii(word.substr(0, word.find('@')));
}

void LockHistory::Read(const accounts::AuditEntry& entry) {
  for (std::string_view rest = entry.target; !rest.empty();)
    later_actors_[LocalPartOfTarget(base::TakeUntil(&rest, ' '))].insert(entry.actor);
  if (!entry.error.empty()) return;
  // The log does not tell SCIM from the rest of the HTTP API, but these arguments are SCIM's.
  const bool is_noted = entry.details.contains("by_provider");
  const bool is_scim =
      is_noted || entry.details.contains("\"external_id\"") || entry.details.contains("\"deprovisioned\"");
  if (is_scim && entry.actor.starts_with("token ")) providers_.insert(entry.actor);

  const bool is_rename = entry.action == "user.rename";
  const bool changes_lock = entry.action == "user.lock" || (entry.action == "user.unlock" && !is_noted);
  if (!is_rename && !changes_lock) return;
  const std::string address = entry.target.substr(entry.target.rfind(' ') + 1);
  Account& account = accounts_.try_emplace(address, Account{address}).first->second;
  if (account.is_decided) return;
  const bool is_only_actor = later_actors_[LocalPartOfTarget(address)].size() == 1 &&
                             (account.renamed_by.empty() || account.renamed_by == entry.actor);
  if (is_rename && is_only_actor) {
    const std::string before = entry.target.substr(0, entry.target.find(' '));
    accounts_.try_emplace(before, Account{account.present_address, entry.actor});
  } else if (entry.action == "user.lock" && is_only_actor && !is_noted) {
    account.locked_by = entry.actor;
  }
  account.is_decided = true;
}

std::vector<std::string> LockHistory::UnnotedProviderLocks() const {
  std::vector<std::string> addresses;
  for (const auto& [address, account] : accounts_) {
    if (providers_.contains(account.locked_by)) addresses.push_back(account.present_address);
  }
  return addresses;
}

Task<Result<>> NoteProviderLock(const accounts::Site* site, std::string address) {
  const Result<store::Account> account = co_await site->mail->FindAccount(address);
  if (accounts::IsNotFound(account)) co_return Result<>();
  CO_RETURN_IF_ERROR(account);
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await site->mail->FindCredentials(address));
  if (!accounts::LoginState::Of(credentials.password_hash).is_locked) co_return Result<>();
  co_return co_await accounts::EditProfile(site->mail, account->id, [](accounts::Profile* profile) {
    // SCIM's DELETE and an offboarding lock the account too, and `active` must not undo them.
    if (!profile->is_deprovisioned && !profile->is_offboarded) profile->is_locked_by_provider = true;
  });
}

Task<Result<>> ReadLockHistory(const accounts::Site* site, LockHistory* history) {
  for (std::string after;;) {
    ASSIGN_OR_CO_RETURN(const AuditPage page, co_await ReadAuditPage(site, after));
    if (page.empty()) co_return Result<>();
    for (const auto& [key, entry] : page) history->Read(entry);
    after = page.back().first;
  }
}

}  // namespace

Task<Result<>> NoteProviderLocks(const accounts::Site* site) {
  // An administrator who locks an account meanwhile must keep that lock.
  const async::TaskLock::Held held = co_await site->changes->Take();
  LockHistory history;
  CO_RETURN_IF_ERROR(co_await ReadLockHistory(site, &history));
  for (const std::string& address : history.UnnotedProviderLocks())
    CO_RETURN_IF_ERROR(co_await NoteProviderLock(site, address));
  co_return Result<>();
}

}  // namespace record_migrations
