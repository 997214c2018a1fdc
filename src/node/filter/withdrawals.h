// The parts of a node that act on mail after its delivery: withdrawals, and reports about a colleague's mail.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "admin/withdrawal/colleague_reports.h"
#include "admin/withdrawal/withdrawal_commands.h"
#include "admin/withdrawal/withdrawal_worker.h"
#include "filter/filter.h"
#include "filter/training/learn_trainer.h"
#include "node/config/config.h"
#include "service/service.h"

namespace node {

// The worker and the reports are services of their own. They must stop before this one, and all before the teacher.
//
// Thread: the engine's. Borrows the parts of its World, and adds its commands to the table.
class Withdrawals final : public service::Service {
 public:
  struct World {
    async::Executor executor;
    const base::Clock* clock = nullptr;
    const NodeConfig* config = nullptr;
    const accounts::Site* site = nullptr;
    const admin::AccountParts* account_parts = nullptr;
    admin::CommandTable* table = nullptr;
    store::DeletedMail* deleted = nullptr;
    const scheduling::World* scheduling = nullptr;
    filter::Trainer* teacher = nullptr;
    std::function<bool()> is_coordinator;
    // Returns the rules that are in force, with what the filter knows about content.
    std::function<filter::Rules()> filter_rules;
    std::function<void(const std::string& account)> stop_account;
  };
  Withdrawals(const World& world, std::function<void(history::Move move)> on_moved);

  async::Task<void> Stop() override { return content_filter_.Stop(); }

  admin::WithdrawalWorker* worker() { return &worker_; }
  admin::ColleagueReports* reports() { return &reports_; }

 private:
  async::Task<base::Result<std::uint8_t>> SpamPercentOf(filter::ReadKeptBytes read);

  const std::function<filter::Rules()> filter_rules_;
  admin::WithdrawalParts parts_;
  filter::Filter content_filter_;
  admin::WithdrawalWorker worker_;
  admin::WithdrawalCommands commands_{&parts_, &worker_};
  admin::ColleagueReports reports_;
};

}  // namespace node
