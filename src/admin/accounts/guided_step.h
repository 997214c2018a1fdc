// GuidedStep: runs a series of operations on one account, or previews it, and builds the report.
// docs/design/access.md, "Guided steps"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "admin/accounts/parts.h"
#include "admin/operations/guided_steps.h"

namespace admin {

// Each operation runs in the name of the step's caller, so it has its own checks, events and audit entry. Their roles
// are not checked again: the step's route decides who may run it.
//
// Thread: the node's shard. Borrows the site and the table.
class GuidedStep {
 public:
  struct Call {
    const char* operation;
    boost::json::object arguments;
    bool is_quiet = false;  // Its warnings are about what the step takes care of.
  };
  // One line of the report, as op::kStepAction.
  struct Action {
    const char* name;
    std::vector<std::string> items{};
    std::optional<std::uint64_t> count{};
  };

  // Errors: kInvalid (it is a team, or the caller's own account), kNotFound.
  static async::Task<base::Result<GuidedStep>> Begin(const AccountParts* parts, const CommandTable* table,
                                                     op::GuidedStepRequest request);

  const store::Account& account() const { return account_; }
  const Caller& caller() const { return caller_; }
  bool is_dry_run() const { return is_dry_run_; }
  bool has_failed() const { return has_failed_; }

  // A call whose "address" is the account's.
  Call CallOf(const char* operation, boost::json::object arguments = {}) const;
  // Runs an operation, also in a preview.
  Answer Ask(Call call) const;
  Answer ReadOverview() const { return Ask(CallOf("user.overview")); }
  // After changes. A preview has made none.
  Answer ReadOverviewAgain(const boost::json::object* before) const;

  // Runs the call unless this is a preview, and reports the action with the call's warnings or its error.
  async::Task<void> Do(Action action, Call call);
  // The same for calls that each take something away, which may be gone already. Without items it does nothing.
  async::Task<void> TakeAway(Action action, std::vector<Call> calls);
  // For what the step has done by other means.
  void Report(const Action& action, const base::Result<>& outcome = {});
  void Warn(std::string_view sentence);

  // Reports the sessions, revokes the app passwords and the tokens, removes the recovery address, and ends the
  // invitations and recovery addresses that the account has set for others. `before` is the overview from before the
  // account was locked or got a new password, which has ended some of these. `now` is that from after it.
  async::Task<void> EndAccess(const boost::json::object* before, const boost::json::object* now);

  // As op::kStepReport.
  boost::json::object Finish();

 private:
  GuidedStep(const accounts::Site* site, const CommandTable* table, store::Account account,
             const op::GuidedStepRequest& request)
      : site_(site),
        table_(table),
        account_(std::move(account)),
        caller_(request.caller()),
        is_dry_run_(request.dry_run) {}

  void AddWarningsOf(const boost::json::object& result);
  async::Task<void> RemoveRecoveryAddress();
  async::Task<void> EndGrants(bool has_role);

  const accounts::Site* site_;
  const CommandTable* table_;
  store::Account account_;
  Caller caller_;
  bool is_dry_run_;
  bool has_failed_ = false;
  boost::json::array actions_;
  boost::json::array warnings_;
};

// The texts of a list in a result, or one member of each of its rows. Each text is returned once.
std::vector<std::string> NamesIn(const boost::json::object& result, std::string_view list,
                                 std::string_view member = {});

// Each adds the handler of the file of that name.
void AddOffboardCommand(const AccountParts* parts, CommandTable* table);
void AddSecureCommand(const AccountParts* parts, CommandTable* table);

}  // namespace admin
