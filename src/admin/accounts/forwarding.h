// Forwarding: lists and stops all forwarding of an account, and applies the forwarding policy to its changes and to
// its deliveries. docs/design/sieve.md, "Forwarding"
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "accounts/site.h"
#include "accounts/stored_identity.h"
#include "admin/control/arguments.h"
#include "sieve/account/account_scripts.h"

namespace accounts {
class AuditLog;
}  // namespace accounts
namespace sieve {
class Runner;
struct Job;
}  // namespace sieve

namespace admin {

// One address to which mail of an account goes, or may go.
struct Forward {
  enum class Source : std::uint8_t { kConsole, kScript, kAlias, kFile, kDirectory, kBcc, kReplyTo };
  // Unless it is active, the mail is kept instead.
  enum class State : std::uint8_t {
    kActive,
    kLocked,
    kForbidden,
    kReassigned,  // The target has gone or become somebody else's since the scripts first named it.
  };

  std::string to;
  Source source = Source::kConsole;
  std::string name{};  // Of the console's rule, or of the script.
  bool is_outside = false;
  bool is_computed = false;  // A script puts it together from variables. It counts as outside.
  bool is_by_administrator = false;
  State state = State::kActive;
};

// As op::kForwardTarget.
boost::json::array ToJson(const std::vector<Forward>& forwards);

// Thread: the engine's, except for ScriptsOf() and GuardOf(). Borrows the parts of its World.
// Errors: temporary ones of the store and of directories.
class Forwarding {
 public:
  struct World {
    const accounts::Site* site = nullptr;
    sieve::Runner* runner = nullptr;
    accounts::AuditLog* audit = nullptr;
  };
  explicit Forwarding(const World& world) : world_(world) {}

  // From the console's rules, the active script and what it includes, the identities, and an alias of the account's own
  // address.
  async::Task<base::Result<std::vector<Forward>>> List(store::Account account) const;
  // The same, if the stored password hash is at hand.
  async::Task<base::Result<std::vector<Forward>>> List(store::ListedAccount listed) const;
  // The addresses in the names of the shared folders into which the same rules and scripts file mail.
  async::Task<base::Result<std::set<std::string>>> ListFolderOwners(store::Account account) const;
  // Adds the member "forwarding" to the result of a command about the account, and with `warns` a warning about what
  // goes on. That command must not fail for it, so an error only leaves the member out.
  async::Task<void> Mention(store::Account account, bool warns, boost::json::object* result) const;

  enum class Reach : std::uint8_t { kRulesAndScript, kAliasToo };
  struct Stopped {
    std::vector<Forward> stopped;
    std::vector<Forward> remaining;  // No command changes alias files and directories.
  };
  // Removes the forwarding from the console's rules and the identities, and deactivates a script that forwards.
  // That script stays stored. It can be repeated. With kAliasToo it takes the lock Site::changes.
  async::Task<base::Result<Stopped>> Stop(store::Account account, Reach reach, Caller caller);

  // For every change of scripts or rules. New forwarding that the policy forbids, or that a rule of the console sends
  // to an unknown address here, is refused with kInvalid. The user is told of each change, and under the policy
  // "reported" so are the administrators.
  sieve::ScriptGuard GuardOf(store::Account account, Caller caller);
  sieve::AccountScripts ScriptsOf(const store::Account& account, Caller caller);
  // The same guard for a change of an identity.
  async::Task<base::Result<>> GuardIdentity(store::Account account, Caller caller, accounts::IdentityChange change);
  // After a command has changed the alias of an address. If that is an account's, its user is told.
  async::Task<void> ReportAlias(std::string address, Caller caller) const;
  // After the owner of a list has added members at other sites, under the policy "reported".
  async::Task<void> ReportListMembers(store::Account owner, std::string list, std::vector<std::string> members);

  // For a delivery: see deliver::ScriptDelivery::World. `job` outlives the task.
  async::Task<base::Result<std::string>> WhyNotForwarded(const sieve::Job* job, std::string target, bool leads_outside);

 private:
  // A user who keeps changing the forwarding must not flood the administrators. The audit log has every change.
  static constexpr std::uint32_t kReportsPerWindow = 5;
  static constexpr std::chrono::hours kReportWindow{1};
  struct Reports {
    base::SteadyTime since;
    std::uint32_t count = 0;
  };

  async::Task<base::Result<>> Guard(store::Account account, Caller caller, sieve::ScriptChange change);
  async::Task<base::Result<>> CheckNew(const store::Account* account, const Forward* forward) const;
  async::Task<void> ReportChange(store::Account account, Caller caller, std::vector<Forward> added,
                                 std::vector<Forward> removed);
  async::Task<void> ReportToAdministrators(store::Account account, Caller caller, std::string targets);
  async::Task<void> SendReport(store::Account account, std::string text);
  async::Task<base::Result<>> NotifyAdministrators(store::Account account, std::string text) const;

  const World world_;
  std::map<store::AccountId, Reports> reports_;
};

}  // namespace admin
