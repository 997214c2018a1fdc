// Host: what a node does for the partitions that it leads, beside the calls of its store.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/leaders.h"
#include "gateway/queue_host.h"
#include "gateway/read_fence.h"
#include "gateway/recent_tracker.h"
#include "gateway/wire.h"
#include "queue/mail_queue.h"
#include "store/account_admin.h"
#include "store/mail_store.h"
#include "store/sharing/shared_mail.h"

namespace gateway {

// All of them, ascending.
std::vector<replog::PartitionId> MailboxPartitions(const replog::Log& log);

// Thread: the engine's. Borrows store, queue, leaders and `recent`, which is null without IMAP.
class Host {
 public:
  using Partitions = std::vector<replog::PartitionId>;

  Host(store::MailStore* store, queue::MailQueue* queue, Leaders* leaders, RecentTracker* recent = nullptr)
      : store_(store), queues_(queue, leaders), leaders_(leaders), recent_(recent) {}

  store::MailStore* store() const { return store_; }
  QueueHost* queues() { return &queues_; }

  // As the store's, for a session that may have looked its recipients up elsewhere.
  async::Task<base::Result<store::Delivered>> DeliverDirectly(store::Delivery delivery, store::DeliveryOrigin origin);
  // The same unless an attempt whose answer was lost has delivered it, here or at an earlier leader.
  async::Task<base::Result<store::Delivered>> DeliverUnlessDone(store::Delivery delivery, store::DeliveryOrigin origin);
  async::Task<base::Result<>> WaitForChange(store::MailboxId mailbox, std::uint64_t modseq, std::uint32_t timeout_ms);
  async::Task<base::Result<std::vector<store::SiftedMail>>> Sift(store::MailboxId mailbox,
                                                                 std::vector<std::uint32_t> uids,
                                                                 std::vector<mail::TextFilter::Text> texts);

  // For a fenced call.
  async::Task<bool> IsWrong(GuessedMailbox guess);
  async::Task<std::vector<RecentAnswer>> AnswerRecent(std::vector<RecentQuery> queries);

  // Of those of the partitions that can be read here.
  async::Task<base::Result<Share<store::Account>>> ListAccounts(Partitions partitions, std::string after,
                                                                std::uint32_t limit);
  async::Task<base::Result<Share<store::ListedAccount>>> SearchAccounts(Partitions partitions,
                                                                        store::AccountQuery query);
  // Of those that are led here, and whose earlier calls end in time.
  async::Task<base::Result<Share<replog::OpenAnswer>>> OpenAnswers(Partitions partitions);

 private:
  Partitions ReadableOf(Partitions partitions) const;

  store::MailStore* const store_;
  QueueHost queues_;
  Leaders* const leaders_;
  RecentTracker* const recent_;
};

}  // namespace gateway
