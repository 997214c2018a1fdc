// RemovalExpiry: purges removed accounts when their time is over, or when an administrator says so.
// docs/design/accounts.md, "Removing"
#pragma once

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "accounts/lifecycle/removal.h"
#include "admin/control/command_table.h"
#include "admin/control/every_node.h"
#include "admin/operations/removals.h"
#include "node/node.h"

namespace node {

// The coordinator purges by age, and completes what a crash has interrupted.
//
// Thread: the engine's. Borrows both arguments.
class RemovalExpiry {
 public:
  RemovalExpiry(Node::Parts* node, const accounts::Site* site) : node_(node), site_(site) {}

  // Adds `undelete.purge`, which also takes deleted mail.
  void AddTo(admin::CommandTable* table);
  // First carries over what a full restore has left. Ends only when it is cancelled.
  async::Task<void> Run(const admin::EveryNode* every_node);

 private:
  using Rows = std::vector<std::pair<std::string, accounts::Removal>>;

  async::Task<void> Expire();
  admin::Answer PurgeEarly(admin::op::UndeletePurge request);
  bool MayPurge(const std::string& key, const accounts::Removal& row, std::chrono::days age) const;
  async::Task<base::Result<>> Purge(std::string key, admin::Caller caller) const;

  Node::Parts* node_;
  const accounts::Site* site_;
};

}  // namespace node
