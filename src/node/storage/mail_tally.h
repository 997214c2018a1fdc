// MailTally: how much mail a node's replicas hold, by the sizes that users see.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "async/asio.h"
#include "async/notifier.h"
#include "base/clock.h"
#include "service/service.h"
#include "store/mail_store.h"

namespace node {

// In the mailboxes of a partition, as quotas count it. Errors: those of the index.
async::Task<base::Result<std::uint64_t>> CountMailBytes(store::MailStore* store, replog::PartitionId partition);

// It adds up the accounts' usage in the index, so it needs no state of its own and cannot drift. Only partitions that
// have changed are counted again: every minute, and on request, but less often where that takes long.
//
// Thread: the engine's. Borrows log, store and clock.
class MailTally {
 public:
  struct Sizes {
    std::uint64_t mailbox_bytes = 0;
    std::uint64_t deleted_bytes = 0;  // Kept for undelete or by a hold, with the mail of removed accounts.
  };
  struct Counted {
    replog::Index applied;
    Sizes sizes;
    std::uint64_t accounts = 0;
  };

  MailTally(async::Executor executor, const replog::Log* log, store::MailStore* store, const base::Clock* clock);

  service::Job CountJob();

  // Brings `total` up to date if that is quick. It waits for a fraction of a second at most, whatever the index does.
  async::Task<void> Refresh();
  // As of the last complete count. Nothing: there has been none.
  const std::optional<Sizes>& total() const { return total_; }
  const std::map<replog::PartitionId, Counted>& partitions() const { return partitions_; }

 private:
  async::Task<base::Result<service::NextRun>> CountAndPlan();
  async::Task<base::Result<>> CountAll();
  async::Task<base::Result<Counted>> Count(replog::PartitionId partition);

  const replog::Log* log_;
  store::MailStore* store_;
  const base::Clock* clock_;
  std::map<replog::PartitionId, Counted> partitions_;
  std::optional<Sizes> total_;
  base::SteadyTime::duration last_took_{};
  base::SteadyTime last_ended_{};
  service::Trigger wanted_;
  async::Notifier counted_;
};

}  // namespace node
