// PostWatch: tells the owners of lists, and the operator, of the posts that wait. No post ever expires.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "accounts/site.h"
#include "base/guarded.h"
#include "base/metrics.h"
#include "lists/list.h"
#include "queue/mail_queue.h"
#include "service/finding.h"
#include "service/service.h"

namespace lists {

// The watch reports on the partitions of the queue that this node runs. A mail to the owners marks the new posts of its
// own partition as told, in the same log entry. The rest is in memory, so a restart can bring a daily reminder forward.
//
// Thread: the queue's shard. Borrows the world. Registers its metrics.
class PostWatch final : public service::Service {
 public:
  struct World {
    queue::MailQueue* queue = nullptr;
    const store::SiteTable* table = nullptr;
    const base::Clock* clock = nullptr;
    base::MetricsRegistry* metrics = nullptr;
    std::function<std::string()> console_url;                       // As in accounts::Site.
    std::function<std::vector<replog::PartitionId>()> node_queues;  // Those that this node runs now.
  };

  static constexpr std::chrono::minutes kBetweenMails{10};
  static constexpr std::chrono::days kBetweenReminders{1};
  static constexpr std::chrono::days kOverdueAfter{3};
  static constexpr std::uint64_t kWaitingPostsMax = 1000;
  static constexpr std::uint64_t kWaitingBytesMax = 256u << 20;

  explicit PostWatch(World world);

  std::vector<service::Job> Jobs() override;
  // Names the lists that the last search has found full, with overdue posts, or with posts and no owner.
  void AddFindings(service::Findings* findings) const override;

  // One search. Errors: those of the queue; the next search does what is left.
  async::Task<base::Result<>> Run();
  // Whether the last search has found so much waiting that the list takes no mail from outside. Thread: any.
  bool IsFull(const std::string& list) const;

 private:
  using Posts = std::set<std::pair<queue::QueueId, std::uint32_t>>;  // With the position of the list in the envelope.
  struct Waiting {
    std::uint64_t count = 0;
    base::WallTime oldest = base::WallTime::max();
    Posts urgent{};                   // The posts that are worth a mail of their own, and are not marked as told.
    replog::PartitionId partition{};  // One that this node runs, for that mail.
  };
  struct Told {
    base::SteadyTime at;
    Posts urgent;
  };
  struct Load {
    std::uint64_t count = 0;
    std::uint64_t bytes = 0;

    void Add(const queue::QueuedMail& mail) {
      count += 1;
      bytes += mail.size_bytes;
    }
  };
  // Both are by the address of the list.
  struct Found {
    std::map<std::string, Waiting> waiting;  // In the partitions that this node runs.
    std::map<std::string, Load> loads;       // Also in its replicas, because each node answers RCPT.
  };

  async::Task<base::Result<service::NextRun>> RunAndPlan();
  async::Task<base::Result<>> Search(replog::PartitionId partition, Found* found) const;
  void NoteFullLists(const Found& found);
  bool IsMailDue(const std::string& list, const Waiting& waiting) const;
  async::Task<base::Result<>> TellOwners(List list, const Waiting* waiting) const;

  World world_;
  base::Gauge* posts_;
  base::Gauge* oldest_seconds_;
  std::vector<std::string> neglected_;
  std::map<std::string, Told> told_;
  mutable base::Guarded<std::set<std::string>> full_;
};

}  // namespace lists
