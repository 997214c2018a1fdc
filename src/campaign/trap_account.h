// TrapAccount: teaches the filter each spam that is delivered to the account of the spam traps, and limits the space
// that the account takes. docs/design/filter.md, "Spam traps and campaigns"
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>

#include "async/task_group.h"
#include "base/clock.h"
#include "gateway/client.h"
#include "service/service.h"
#include "store/quota.h"

namespace campaign {

// The account is created by the first mail to a trap. Its Junk mailbox is the durable list of what there is to learn:
// whichever node accepts a mail, the node that teaches the filter finds it there.
//
// Thread: the engine's. Await Stop() after its job has ended, and before the teacher stops.
class TrapAccount {
 public:
  // Unless the operator has given the account a quota.
  static constexpr store::OwnQuota kQuota{.bytes = 1u << 30, .mails = 100'000};

  // All borrowed.
  struct World {
    async::Executor executor;
    const base::Clock* clock = nullptr;
    gateway::Client* mail = nullptr;
    std::function<bool()> teaches_here;  // Of the nodes of a cluster only one does.
    // Gets the excerpt of a mail (filter/training/kept_excerpt.h), maybe more than once.
    std::function<async::Task<void>(std::string message)> learn_spam;
  };
  struct Options {
    bool has_traps = false;
    std::chrono::days keep{0};  // 0: for ever.
    friend bool operator==(const Options&, const Options&) = default;
  };
  explicit TrapAccount(World world);

  void SetOptions(Options options);
  service::Job TrapJob();
  async::Task<void> Stop() { return tasks_.Stop(); }

 private:
  bool IsActive() const { return options_.has_traps && world_.teaches_here(); }
  async::Task<base::Result<service::NextRun>> TendIfThereIsOne();
  // Errors: those of the store; kNotFound until the account exists.
  async::Task<base::Result<service::NextRun>> Tend();
  async::Task<void> WakeAtChange(store::MailboxId mailbox, std::uint64_t modseq);
  async::Task<base::Result<std::uint32_t>> FindFirstToLearn(store::Mailbox junk);
  async::Task<base::Result<>> LearnNew(store::Mailbox junk);
  async::Task<base::Result<>> Expire(store::MailboxId mailbox);

  World world_;
  Options options_;
  store::MailboxId watched_;    // The mailbox in which `next_uid_` counts. None while another node teaches.
  std::uint32_t next_uid_ = 1;  // Messages below it have been learned.
  base::SteadyTime next_expiry_{};
  bool awaits_change_ = false;
  service::Trigger changed_;
  async::TaskGroup tasks_;
};

}  // namespace campaign
