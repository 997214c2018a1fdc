// DeletedLimit: keeps one account from filling the volume with deleted mail, which counts for no quota.
// docs/design/storage.md, "Undelete"
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/clock.h"
#include "node/node.h"
#include "store/deleted/deleted_mail.h"

namespace node {

// Makes accounts with excessive deleted mail count as full, and tells the administrators. Each node looks at its own
// replicas, so a new leader already knows these accounts.
//
// Thread: the engine's. Borrows the parts. Start() once, and await Stop() before the store stops.
class DeletedLimit {
 public:
  explicit DeletedLimit(Node::Parts* parts);

  void Start() { task_.Spawn(Run()); }
  async::Task<void> Stop() { return task_.Stop(); }

  // Returns a sentence for each account that is treated as full.
  std::vector<std::string> Warnings() const;

 private:
  async::Task<void> Run();
  async::Task<void> Review(std::set<replog::PartitionId> partitions, std::uint64_t bytes_allowed);
  async::Task<void> MailWhatIsDue();

  Node::Parts* parts_;
  std::map<store::AccountId, store::ExcessiveAccount> excessive_;
  std::map<store::AccountId, base::SteadyTime>
      mailed_at_;  // Of the last day, so that an account causes one mail a day.
  async::TaskGroup task_;
};

}  // namespace node
