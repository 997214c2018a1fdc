// GuidedStep: runs a series of operations on one account, or previews it, and builds the report.
// docs/design/access.md, "Guided steps"
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "accounts/account_events.h"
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

  // Those of securing.
  struct Choices {
    std::chrono::days suspect_days{};
    bool keeps_sharing = false;
  };

  GuidedStep(const accounts::Site* site, const CommandTable* table, store::Account account, Caller caller,
             bool is_dry_run)
      : site_(site), table_(table), account_(std::move(account)), caller_(std::move(caller)), is_dry_run_(is_dry_run) {}
  // Errors: kInvalid (it is a team, or the caller's own account), kNotFound.
  static async::Task<base::Result<GuidedStep>> Begin(const AccountParts* parts, const CommandTable* table,
                                                     op::GuidedStepRequest request);

  const accounts::Site* site() const { return site_; }
  const store::Account& account() const { return account_; }
  const Caller& caller() const { return caller_; }
  bool is_dry_run() const { return is_dry_run_; }
  bool has_failed() const { return has_failed_; }

  // After ReadBefore(): whether the report may name the list, alias or other mailbox that has this address. The step
  // also ends the account's memberships and rights in other domains, as its removal would, but does not name them.
  bool MayName(std::string_view address) const;
  // Returns those of the addresses that the report may name.
  std::vector<std::string> Nameable(std::vector<std::string> addresses) const;
  // As MayName(), for what somebody has to check. If the address is hidden, the report warns that something is missing.
  bool MayWarnOf(std::string_view address);

  // A call whose "address" is the account's.
  Call CallOf(const char* operation, boost::json::object arguments = {}) const;
  bool HasOperation(std::string_view name) const { return table_->Find(name) != nullptr; }
  // Runs an operation, also in a preview.
  Answer Ask(Call call) const;
  Answer ReadOverview() const { return Ask(CallOf("user.overview")); }
  // After changes. A preview has made none.
  Answer ReadOverviewAgain() const;

  // Runs the call unless this is a preview, and reports the action with the call's warnings or its error.
  async::Task<void> Do(Action action, Call call);
  // The same for calls that each take something away, which may be gone already. A call whose "address" is hidden
  // shows in the report only if it fails.
  async::Task<void> TakeAway(Action action, std::vector<Call> calls);
  // For what the step has done by other means.
  void Report(const Action& action, const base::Result<>& outcome = {});
  void Warn(std::string_view sentence);

  // Before the step ends the account's logins, which takes away some of what the report names.
  async::Task<base::Result<>> ReadBefore();
  // After that: runs the event's column of the table of account state. The failure of a handler is in the report.
  async::Task<base::Result<>> RunHandlers(accounts::Event event, Choices choices);

  // ---- For the handlers ----
  const boost::json::object& before() const { return before_; }
  // The overview from after the logins have ended.
  const boost::json::object& now() const { return now_; }
  const Choices& choices() const { return choices_; }
  accounts::Event event() const { return event_; }
  // Then all that runs in the account was set by an administrator.
  bool was_offboarded() const { return was_offboarded_; }

  // As op::kStepReport.
  boost::json::object Finish();

 private:
  void AddWarningsOf(const boost::json::object& result);

  const accounts::Site* site_;
  const CommandTable* table_;
  store::Account account_;
  Caller caller_;
  accounts::Role viewer_;
  bool is_dry_run_;
  bool has_failed_ = false;
  bool was_offboarded_ = false;
  accounts::Event event_{};
  Choices choices_;
  boost::json::object before_;
  boost::json::object now_;
  boost::json::array actions_;
  boost::json::array warnings_;
};

// Registers the handler for the cells of a row of the table of account state. Its error is reported as that of
// `action`.
using StepHandler = std::function<async::Task<base::Result<>>(GuidedStep*)>;
void OnStep(const accounts::Site* site, std::string_view row, std::initializer_list<accounts::Event> events,
            const char* action, const StepHandler& handler);

// The texts of a list in a result, or one member of each of its rows. Each text is returned once.
std::vector<std::string> NamesIn(const boost::json::object& result, std::string_view list,
                                 std::string_view member = {});

// The rights that others have in person on the account's folders, by its overview: "USER (FOLDER: lrs)".
std::vector<std::string> DescribeRightsGiven(const boost::json::object& overview);
// A handler for a step that leaves them in force.
async::Task<base::Result<>> NameRightsGiven(GuidedStep* step);

// Each adds the handlers of the file of that name.
void AddAccessStepHandlers(const accounts::Site* site);
void AddSettingStepHandlers(const AccountParts* parts);
void AddOffboardCommand(const AccountParts* parts, CommandTable* table);
void AddSharedChangeHandler(const AccountParts* parts);
void AddSecureCommand(const AccountParts* parts, CommandTable* table);

}  // namespace admin
