// Digests: tells users each day what is held for them, and ends what was held long enough.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "base/result.h"
#include "deliver/quarantine/digest_text.h"
#include "deliver/quarantine/quarantine.h"
#include "queue/mail_queue.h"
#include "service/service.h"
#include "store/types.h"

namespace deliver::held {

struct DigestRules {
  std::optional<std::chrono::minutes> at{};  // Time of day; nothing: none are sent.
  std::chrono::days keep{0};                 // 0: for ever.
  std::string time_zone{};                   // As in time_of_day.h.
  friend bool operator==(const DigestRules&, const DigestRules&) = default;
};

struct DigestMetrics {
  base::Counter* digests = nullptr;
  base::Counter* expired = nullptr;  // Mails.
};

// A digest names what came before the latest time of day at which digests go, and was not named yet. Which mail was
// named is noted in the queue, in the log entry that queues the digest: so a node that was down sends it at its start,
// and no crash sends it twice.
//
// Mail ends only after a digest has said until when it is kept, and that was a day before at least. So mail for
// somebody without a mailbox here is held until an operator decides.
//
// Thread: the queue's shard. Borrows all of World. Memory: what one digest names, and kFoundMax places of mails.
class Digests {
 public:
  struct World {
    queue::MailQueue* queue = nullptr;
    std::function<async::Task<base::Result<store::Account>>(std::string address)> find_account;
    const base::Clock* clock = nullptr;
    ReleaseKey* key = nullptr;
    OwnerOf owner_of;
    DigestMetrics metrics{};
    // The partitions of nodes' queues that this node runs now. Null: it has none.
    std::function<std::vector<replog::PartitionId>()> node_queues{};
    // kDenied: a legal hold keeps the mail from expiring. Null: there are no holds.
    std::function<async::Task<base::Result<>>(queue::QueuedMail)> check_expiry{};
    WithdrawnRecipients withdrawn{};
  };

  static constexpr std::size_t kItemsMax = 50;  // Of one digest; of more a user gets several.
  static constexpr std::chrono::days kNamedBefore{1};

  Digests(World world, DigestRules rules);

  void SetRules(const DigestRules& rules);
  const DigestRules& rules() const { return rules_; }
  service::Job DigestJob();

  // Does what is due by now, once. Errors: those of queue and store; what is left is done by the next call.
  async::Task<base::Result<>> Run();

 private:
  static constexpr std::size_t kFoundMax = 100'000;
  // Of a mail, the recipients that something is to be done for.
  struct Place {
    queue::QueueId mail;
    std::vector<std::uint32_t> recipients;
  };
  // Entries of the log are of one partition, so a digest is.
  using User = std::pair<replog::PartitionId, std::string>;
  struct Found {
    std::map<User, std::vector<Place>> untold;
    std::vector<Place> expired;
    std::size_t size = 0;
  };

  async::Task<base::Result<service::NextRun>> RunAndPlan();
  async::Task<base::Result<>> RunIn(replog::PartitionId partition, base::WallTime due);
  // Looks through one partition from `after` on. True: to its end.
  async::Task<base::Result<bool>> Gather(base::WallTime due, queue::QueueId* after, Found* found) const;
  async::Task<base::Result<>> Add(const queue::QueuedMail* mail, Found* found) const;
  bool MustBeNamed(const queue::RecipientStatus& recipient) const;
  std::vector<std::uint32_t> ExpiredOf(const queue::QueuedMail& mail) const;
  async::Task<base::Result<>> Tell(User user, std::vector<Place> places);
  async::Task<base::Result<>> Send(User user, std::span<const Place> places);
  // Nothing: it has left the queue.
  async::Task<std::optional<DigestItem>> Describe(queue::QueuedMail mail, std::uint32_t recipient, std::string account);
  async::Task<base::Result<>> End(Place place);

  World world_;
  DigestRules rules_;
  std::map<replog::PartitionId, base::WallTime> served_;  // The time of day that nothing is left to do for.
  service::Trigger rules_changed_;
};

}  // namespace deliver::held
