// WithdrawalWorker: carries out withdrawals, their undoing and their expiry in the background.
// docs/design/withdrawal.md
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "admin/withdrawal/traced_messages.h"
#include "admin/withdrawal/withdrawn_in_queue.h"
#include "campaign/withdrawal.h"
#include "campaign/withdrawn_copies.h"
#include "service/service.h"

namespace scheduling {
struct World;
}

namespace admin {

// A command only stores the state that is wanted. The coordinator works until that is reached, and after a crash or a
// failover begins again, which every step allows.
//
// Thread: the node's shard.
class WithdrawalWorker final : public service::Service {
 public:
  struct World {
    const WithdrawalParts* parts = nullptr;
    const scheduling::World* scheduling = nullptr;
    std::function<bool()> is_coordinator;
    // As an administrator's label. Durable when it returns.
    std::function<async::Task<base::Result<>>(std::string stored, bool is_spam)> train;
    std::function<std::chrono::days()> keep_copies;  // 0: for ever.
    // How long a withdrawal that has ended is needed by traces and by undelete.
    std::function<std::chrono::days()> keep_ended;
  };
  struct Progress {
    std::size_t accounts_done = 0;
    std::string trouble{};
  };

  explicit WithdrawalWorker(World world) : world_(std::move(world)) {}

  std::vector<service::Job> Jobs() override;

  // A row has changed.
  void Wake() { changed_.Wake(); }
  Progress ProgressOf(const std::string& id) const;
  // Nothing: never.
  std::optional<base::WallTime> ExpiryOf(const campaign::Withdrawal& row) const;

 private:
  // One attempt to bring a withdrawal into its next state.
  struct Job {
    std::string id;
    campaign::Withdrawal row;
    WithdrawnInQueue queue;
    campaign::SoughtMails sought{};
    std::size_t next_account = 0;
    std::uint64_t count = 0;  // The sum of what the steps have returned.
    base::Result<> outcome{};
  };
  using Step = async::Task<base::Result<std::uint64_t>> (WithdrawalWorker::*)(const Job*, store::AccountId) const;

  // A withdrawal that fails does not keep the others waiting.
  async::Task<base::Result<service::NextRun>> WorkOnAll();
  async::Task<base::Result<>> WorkOn(Job* job, bool looks_at_holds);
  async::Task<base::Result<>> Withdraw(Job* job);
  async::Task<base::Result<bool>> Plan(Job* job) const;
  async::Task<base::Result<>> Undo(Job* job);
  async::Task<base::Result<>> RepeatOverlapping(const Job* job);
  async::Task<base::Result<>> Delete(Job* job);
  async::Task<base::Result<>> Forget(Job* job);
  async::Task<base::Result<>> Train(const Job* job, bool is_spam) const;
  // Stores the job's row with the new state, unless a command has changed the row, and so asked for another round.
  async::Task<base::Result<>> Advance(Job* job, campaign::Withdrawal::State state) const;

  // An account that fails does not keep the others waiting. Returns the sum of the steps' results.
  async::Task<base::Result<std::uint64_t>> ForEachAccount(Job* job, Step step);
  async::Task<void> TakeAccounts(Job* job, Step step);
  async::Task<base::Result<std::uint64_t>> WithdrawIn(const Job* job, store::AccountId account) const;
  async::Task<base::Result<std::uint64_t>> RestoreIn(const Job* job, store::AccountId account) const;
  async::Task<base::Result<std::uint64_t>> DeleteIn(const Job* job, store::AccountId account) const;
  async::Task<base::Result<std::uint64_t>> ForgetIn(const Job* job, store::AccountId account) const;

  const accounts::Site* site() const { return world_.parts->site; }

  World world_;
  std::map<std::string, Progress> progress_;
  base::SteadyTime holds_due_{};
  service::Trigger changed_;
};

}  // namespace admin
