#include <set>
#include <string>
#include <utility>
#include <vector>

#include "accounts/lifecycle/offboarding.h"
#include "accounts/login/login_state.h"
#include "accounts/tenure.h"
#include "record_migrations/audit_pages.h"
#include "record_migrations/steps.h"

namespace record_migrations {
namespace {

using async::Task;
using base::Result;

// Finds the accounts that were offboarded and not opened since, in an audit log that is read from the newest entry on.
class LeaverHistory {
 public:
  explicit LeaverHistory(const accounts::Site* site) : site_(site) {}

  Task<Result<>> Read(accounts::AuditEntry entry);
  const std::vector<store::Account>& leavers() const { return leavers_; }

 private:
  const accounts::Site* site_;
  // The actor and the address of each offboarding whose lock has not been read yet.
  std::set<std::pair<std::string, std::string>> steps_;
  std::set<store::AccountId> decided_;
  std::vector<store::Account> leavers_;
};

// A step is audited at its end, when it may have removed the account. So the entry of its lock says who had the
// address.
Task<Result<>> LeaverHistory::Read(accounts::AuditEntry entry) {
  if (!entry.error.empty() || entry.details.contains(R"("dry_run":true)")) co_return Result<>();
  const std::string address = CanonicalTarget(entry.target);
  if (entry.action == "user.offboard") steps_.emplace(entry.actor, address);
  const bool leaves = entry.action == "user.lock" && steps_.erase({entry.actor, address}) > 0;
  // An identity provider cannot lift an administrator's lock, whereas a conversion to a team ends it.
  const bool opens =
      (entry.action == "user.unlock" && !entry.details.contains(R"("by_provider":true)")) || entry.action == "team.add";
  if (!leaves && !opens) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const std::vector<store::Account> owners,
                      co_await accounts::ListPossibleOwners(site_->mail, site_->clock, address, entry.time));
  for (const store::Account& owner : owners) {
    if (decided_.insert(owner.id).second && leaves) leavers_.push_back(owner);
  }
  co_return Result<>();
}

Task<Result<>> NoteLeaver(gateway::Client* mail, store::Account account) {
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await mail->FindCredentials(account.address));
  if (!accounts::LoginState::Of(credentials.password_hash).is_locked) co_return Result<>();
  co_return co_await accounts::MarkAsOffboarded(mail, account.id);
}

}  // namespace

Task<Result<>> NoteLeavers(const accounts::Site* site) {
  // An account that an administrator unlocks meanwhile must not get the mark.
  const async::TaskLock::Held held = co_await site->changes->Take();
  LeaverHistory history(site);
  for (std::string after;;) {
    ASSIGN_OR_CO_RETURN(const AuditPage page, co_await ReadAuditPage(site, after));
    if (page.empty()) break;
    for (const auto& [key, entry] : page) CO_RETURN_IF_ERROR(co_await history.Read(entry));
    after = page.back().first;
  }
  for (const store::Account& leaver : history.leavers()) CO_RETURN_IF_ERROR(co_await NoteLeaver(site->mail, leaver));
  co_return Result<>();
}

}  // namespace record_migrations
