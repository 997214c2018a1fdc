// Finds the forwarding of an account in each of the places where it can be. Thread: the engine's.
// Errors: temporary ones of the store and of directories. All pointers outlive the task.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "admin/accounts/forwarding.h"
#include "sieve/account/runner.h"

namespace admin {

// In the console's rules and the active script. The state of each is kActive.
async::Task<base::Result<std::vector<Forward>>> FindScriptForwards(const accounts::Site* site, sieve::Runner* runner,
                                                                   const sieve::CompiledScripts* scripts);
// In an alias of the account's own address, which a command, a file or a directory has made.
async::Task<base::Result<std::vector<Forward>>> FindAliasForwards(const accounts::Site* site, std::string account);
// The final recipients, as a delivery would find them.
async::Task<base::Result<routing::Expansion>> ExpandTarget(const accounts::Site* site, std::string target);
// Whether mail to the target leaves the site, also through an alias or a list.
async::Task<base::Result<bool>> LeadsOutside(const accounts::Site* site, std::string target);
// Whether mail to the address reaches anybody. It is taken to do so if the address is elsewhere.
async::Task<base::Result<bool>> IsDeliverable(const accounts::Site* site, std::string address);

// For an account that is locked or removed: warnings that name the accounts whose rules or scripts forward to it alone
// or file into its folders, or one that says that the search has failed. They name only accounts of the caller's
// domains. With a successor, who gets the mail for the address, forwarding needs no warning.
async::Task<std::vector<std::string>> WarnOfRulesFor(const accounts::Site* site, const Forwarding* forwarding,
                                                     store::Account account, Caller caller, bool has_successor);

// Finds the locked accounts whose mail an administrator has forwarded, but which nobody reads any more. Each update
// looks at a few more pages of accounts, so that `status` stays fast on a large site.
//
// Thread: the engine's. Borrows the site. An account that cannot be read keeps its last state.
class StrandedMail {
 public:
  explicit StrandedMail(const accounts::Site* site) : site_(site) {}

  // May be cancelled.
  async::Task<void> Update(const Forwarding* forwarding);
  std::optional<std::string> Warning() const;

 private:
  // Returns whether more accounts follow.
  async::Task<bool> CheckNextPage(const Forwarding* forwarding);
  async::Task<void> Check(const Forwarding* forwarding, std::string address);

  const accounts::Site* site_;
  std::set<std::string> addresses_;
  std::string after_;  // The last account that was looked at.
  base::SteadyTime next_search_at_{};
};

}  // namespace admin
