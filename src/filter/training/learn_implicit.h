// ImplicitLabels: finds good mail that nobody has labelled: what users read and keep, and what correspondents send.
// docs/design/filter.md, "Training"
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/guarded.h"
#include "base/metrics.h"
#include "filter/training/learn_budget.h"
#include "filter/training/learn_labels.h"
#include "filter/training/learn_trainer.h"
#include "service/service.h"

namespace filter {

struct ImplicitMetrics {
  base::Counter* over_budget = nullptr;
  base::Counter* not_kept = nullptr;
  base::Counter* unsuitable = nullptr;
  base::Gauge* waiting = nullptr;
};
ImplicitMetrics AddImplicitMetrics(base::MetricsRegistry* registry);

// Users read spam too before they report or delete it. So a read mail waits for a delay, and is learned only if it is
// still there afterwards. The waiting list is in memory; Resume() rebuilds most of it from the mailboxes.
//
// Thread: the teacher's shard, except where noted. It must stop before the teacher.
class ImplicitLabels final : public Labels, public service::Service {
 public:
  struct ReadMail {
    std::string account;
    store::MailboxId mailbox;
    std::uint32_t uid = 0;
  };
  using ByTime = std::multimap<base::WallTime, ReadMail>;

  // All borrowed.
  struct World {
    const base::Clock* clock = nullptr;
    Trainer* teacher = nullptr;
    // False while another node of the cluster does the learning.
    std::function<bool()> learns_here = [] { return true; };
    // The excerpt of the mail. Nothing: it is gone, deleted, marked as junk or in the wrong folder.
    std::function<async::Task<std::optional<std::string>>(ReadMail)> read_if_kept{};
    // A bounded sample of the read mail that arrived in this period, by its arrival.
    std::function<async::Task<ByTime>(base::WallTime from, base::WallTime to)> list_read{};
    // Hears of each kept mail that was learned. May be empty.
    std::function<void(std::string_view bytes)> on_kept{};
    ImplicitMetrics metrics;
  };
  struct Settings {
    bool is_on = true;
    std::chrono::seconds delay = std::chrono::hours(24);
    friend bool operator==(const Settings&, const Settings&) = default;
  };
  static constexpr LearningBudget::MailsPerDay kReadPerDay{.site = 2000, .account = 200};
  static constexpr LearningBudget::MailsPerDay kFromCorrespondentsPerDay{.site = 500, .account = 50};

  explicit ImplicitLabels(World world);

  // A new delay also applies to the mail that is waiting.
  void SetSettings(Settings settings);
  // This node starts, or takes over from another one.
  void Resume();
  std::vector<service::Job> Jobs() override;

  // Keeps Label::kRead, and passes all other labels to the teacher.
  void Add(LabelledMails mails) override;
  // Whether a correspondent's mail to the account is within the budget: asked before the mail is copied. Any thread.
  bool AdmitFromCorrespondent(std::string_view account);
  void AddFromCorrespondent(ImplicitLesson admitted);

  // Mails that are neither learned nor dropped yet.
  std::size_t waiting() const { return waiting_keys_.size() + from_correspondents_.size(); }

 private:
  void Enqueue(ReadMail mail, base::WallTime read_at);
  async::Task<base::Result<service::NextRun>> LearnNext();
  async::Task<void> Recover(base::WallTime resumed_at);
  async::Task<void> LearnOldestIfKept();
  async::Task<bool> Teach(ImplicitLesson lesson);

  World world_;
  Settings settings_;
  LearningBudget read_budget_{kReadPerDay};
  base::Guarded<std::optional<LearningBudget>> correspondent_budget_{kFromCorrespondentsPerDay};  // Nothing: off.
  ByTime waiting_;  // By the time of reading.
  std::set<std::pair<store::MailboxId, std::uint32_t>> waiting_keys_;
  std::deque<ImplicitLesson> from_correspondents_;
  std::optional<base::WallTime> resumed_at_;  // Until Recover() has begun.
  service::Trigger changed_;
};

}  // namespace filter
