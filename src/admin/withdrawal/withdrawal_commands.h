// WithdrawalCommands: withdraw.*. docs/reference/filter.md
#pragma once

#include <string>
#include <vector>

#include "admin/operations/withdrawal.h"
#include "admin/withdrawal/traced_messages.h"
#include "admin/withdrawal/withdrawal_worker.h"
#include "campaign/withdrawal.h"

namespace admin {

// A domain's administrator sees only the withdrawals that were limited to some of the same domains.
//
// Thread: the node's shard. Borrows both.
class WithdrawalCommands {
 public:
  WithdrawalCommands(const WithdrawalParts* parts, WithdrawalWorker* worker) : parts_(parts), worker_(worker) {}

  void AddTo(CommandTable* table) const;

 private:
  Answer Begin(op::WithdrawMessage request) const;
  Answer List(op::WithdrawList request) const;
  Answer Show(op::WithdrawShow request) const;
  Answer ListCopies(op::WithdrawCopies request) const;
  Answer ListMailIds(op::WithdrawMailIds request) const;
  Answer Undo(op::WithdrawUndo request) const;
  Answer Delete(op::WithdrawDelete request) const;

  // The id of a withdrawal in force that this one only repeats, whose messages `row` then gets too; else a new id.
  async::Task<base::Result<std::string>> MergeWithEarlier(campaign::Withdrawal* row) const;
  // Errors: kNotFound, also for one that the caller may not see.
  async::Task<base::Result<campaign::Withdrawal>> Find(const op::OfWithdrawal* request) const;
  // Errors: kInvalid (it cannot get there from its state).
  Answer ChangeState(const op::OfWithdrawal* request, campaign::Withdrawal::State state, bool trains_filter) const;
  std::vector<std::string> DomainIdsOf(const accounts::Role& role) const;
  bool MaySee(const accounts::Role& viewer, const campaign::Withdrawal& row) const;
  boost::json::object ToJson(const std::string& id, const campaign::Withdrawal& row,
                             const accounts::Role& viewer) const;

  const WithdrawalParts* parts_;
  WithdrawalWorker* worker_;
};

}  // namespace admin
