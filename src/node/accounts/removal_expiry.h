// RemovalExpiry: purges removed accounts when their time is over, or when an administrator says so.
// docs/design/accounts.md, "Removing"
#pragma once

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "accounts/lifecycle/removal.h"
#include "admin/control/command_table.h"
#include "admin/operations/removals.h"
#include "node/config/config.h"
#include "retention/deleted_expiry.h"
#include "service/service.h"

namespace node {

// The coordinator purges by age, and completes what a crash has interrupted.
//
// Thread: the engine's. Borrows the parts of its World.
class RemovalExpiry {
 public:
  struct World {
    const accounts::Site* site = nullptr;
    const NodeConfig* config = nullptr;
    retention::DeletedExpiry* deleted = nullptr;
  };

  explicit RemovalExpiry(const World& world) : site_(world.site), config_(world.config), deleted_(world.deleted) {}

  // Adds `undelete.purge`, which also takes deleted mail.
  void AddTo(admin::CommandTable* table);
  // The job does nothing before NoteCarriedOver(): a hold from before a restore may cover an account that looks
  // expired.
  service::Job ExpiryJob();
  void NoteCarriedOver();

 private:
  using Rows = std::vector<std::pair<std::string, accounts::Removal>>;

  async::Task<base::Result<service::NextRun>> Expire();
  admin::Answer PurgeEarly(admin::op::UndeletePurge request);
  bool MayPurge(const std::string& key, const accounts::Removal& row, std::chrono::days age) const;
  async::Task<base::Result<>> Purge(std::string key, admin::Caller caller) const;

  const accounts::Site* site_;
  const NodeConfig* config_;
  retention::DeletedExpiry* deleted_;
  const admin::CommandTable* table_ = nullptr;
  bool is_carried_over_ = false;
  service::Trigger carried_over_;
};

}  // namespace node
