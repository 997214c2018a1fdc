// Host: what a node does for the partitions that it leads, beside the calls of its store.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/leaders.h"
#include "gateway/queue_host.h"
#include "gateway/wire.h"
#include "queue/mail_queue.h"
#include "store/account_admin.h"
#include "store/mail_store.h"
#include "store/sharing/shared_mail.h"

namespace gateway {

// All of them, ascending.
std::vector<replog::PartitionId> MailboxPartitions(const replog::Log& log);

// What a change has given, and the mailbox's changes after it. Nothing: they could not be read.
template <class T>
using AndChanges = std::pair<T, std::optional<store::Changes>>;

// Thread: the engine's. Borrows store, queue and leaders.
class Host {
 public:
  using Partitions = std::vector<replog::PartitionId>;

  Host(store::MailStore* store, queue::MailQueue* queue, Leaders* leaders)
      : store_(store), queues_(queue, leaders), leaders_(leaders) {}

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

  // The store's calls, each followed by ChangesSince(), which an IMAP command would otherwise need a second RPC for.
  using Uids = std::vector<std::uint32_t>;
  async::Task<base::Result<AndChanges<store::FlagsStored>>> StoreAndPoll(store::MailboxId mailbox, Uids uids,
                                                                         store::FlagsUpdate update,
                                                                         std::uint64_t since);
  async::Task<base::Result<AndChanges<Uids>>> ExpungeAndPoll(store::MailboxId mailbox, Uids uids, bool only_deleted,
                                                             std::uint64_t since);
  async::Task<base::Result<AndChanges<store::Copied>>> CopyAndPoll(store::MailboxId from, Uids uids,
                                                                   store::MailboxId to, bool is_move,
                                                                   std::uint64_t since);

  // Of those of the partitions that can be read here.
  async::Task<base::Result<Share<store::Account>>> ListAccounts(Partitions partitions, std::string after,
                                                                std::uint32_t limit);
  async::Task<base::Result<Share<store::ListedAccount>>> SearchAccounts(Partitions partitions,
                                                                        store::AccountQuery query);
  // Of those that are led here, and whose earlier calls end in time.
  async::Task<base::Result<Share<replog::OpenAnswer>>> OpenAnswers(Partitions partitions);

 private:
  Partitions ReadableOf(Partitions partitions) const;
  template <class T>
  async::Task<base::Result<AndChanges<T>>> Poll(base::Result<T> done, store::MailboxId mailbox, std::uint64_t since);

  store::MailStore* const store_;
  QueueHost queues_;
  Leaders* const leaders_;
};

}  // namespace gateway
