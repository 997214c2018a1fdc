// Trainer: the one place where the classifier learns what people say of their mail.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/notifier.h"
#include "async/task_group.h"
#include "async/task_lock.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "filter/training/learn_keeper.h"
#include "filter/training/learn_labels.h"
#include "filter/training/learn_shared.h"
#include "store/mail_store.h"

namespace filter {

// Null where nobody counts.
struct TeacherMetrics {
  base::Counter* spam = nullptr;
  base::Counter* good = nullptr;
  base::Counter* missed = nullptr;           // Labels whose mail was gone, or that came too fast.
  base::Counter* saved_bytes = nullptr;      // Written into the volume.
  std::array<base::Counter*, 4> implicit{};  // By ImplicitLesson::Source.
};
TeacherMetrics AddTeacherMetrics(base::MetricsRegistry* registry);

// Learns off the path of who gives a label: each mail is read (its first 64 KiB) and learned in the background, one
// after the other. So the next mail is judged by it a moment later. What was learned is kept in the volume after a
// minute of quiet, or five minutes of work: a node that dies has lost that much at most. Implicit lessons alone wait a
// quarter of an hour longer, because they come all day and any one of them matters little.
//
// Thread: the shard of sessions and store. The classifier is changed here and nowhere else. Load(), Start(); Stop()
// before the store's.
class Trainer final : public Labels {
 public:
  // All borrowed.
  struct World {
    async::Executor executor;
    store::MailStore* store = nullptr;  // Of the site's values.
    // The first bytes of a message, whichever node has it.
    std::function<async::Task<base::Result<std::string>>(store::MailboxId, std::uint32_t uid, std::uint64_t size)> read;
    const base::Clock* clock = nullptr;
    async::WorkerPool* worker = nullptr;
    SharedClassifier* classifier = nullptr;
    // Hears each new label with its mail, as it is kept: for others who learn from people. May be empty.
    std::function<void(std::string_view bytes, bool is_spam, const std::string& account)> on_lesson{};
    // Hears each implicit lesson that was learned; `on_lesson` does not. May be empty.
    std::function<void(const ImplicitLesson&)> on_implicit{};
    TeacherMetrics metrics{};
  };
  struct Pace {
    std::chrono::seconds quiet{60};
    std::chrono::seconds work{300};
    std::chrono::seconds implicit{900};
  };
  explicit Trainer(World world) : Trainer(std::move(world), Pace()) {}
  Trainer(World world, Pace pace);

  // Takes over what was kept. Whatever is wrong with it, there is a classifier afterwards.
  async::Task<void> Load();
  void Start();
  // Keeps what is not kept yet.
  async::Task<void> Stop();

  void Add(LabelledMails mails) override;
  // The same of a mail that the caller has: its first kKeptBytesRead bytes as they are kept. Without an account it is
  // an operator who speaks, for all. Returns when it is learned.
  async::Task<learn::Lesson> Learn(std::string bytes, Label label, std::string account = {});
  // Teaches the site's learner, and makes no report. False: the mail was learned lately, or people have labelled it or
  // reported mail like it.
  async::Task<bool> LearnImplicit(ImplicitLesson lesson);
  // Errors: of the store.
  async::Task<base::Result<>> Save();

  // ---- For the other nodes of a cluster, which are to judge alike. Errors: kBusy; those of Classifier::Read. ----
  // All that was learned until it returns; `on_lesson` and `on_implicit` have the rest.
  async::Task<base::Result<std::string>> Copy();
  // Such a copy, and such a lesson. Neither is kept by this node.
  async::Task<base::Result<>> Adopt(std::string copy);
  async::Task<void> Repeat(std::string bytes, bool is_spam, std::string account);
  async::Task<void> Repeat(ImplicitLesson lesson);

  const learn::Classifier& classifier() const { return world_.classifier->ForTeacher(); }
  std::size_t waiting() const { return mails_waiting_; }

 private:
  static constexpr std::size_t kMailsWaitingMax = 20'000;
  static constexpr std::size_t kRecentMails = 16u << 10;

  async::Task<void> LearnFromMailboxes();
  // How many of them were new.
  async::Task<std::uint32_t> LearnAll(const LabelledMails* mails);
  bool TeachClassifier(const ImplicitLesson& lesson);
  void NoteUnsaved(base::SteadyTime counts_from);
  async::Task<void> SaveNowAndThen();
  base::SteadyTime SaveIsDue() const;
  bool has_unsaved() const { return lessons_ != lessons_saved_; }

  World world_;
  Pace pace_;
  ModelKeeper keeper_;
  std::deque<LabelledMails> waiting_;
  std::size_t mails_waiting_ = 0;
  // Hashes of the latest implicit lessons: one mail may go to many users, and be read and then archived by each.
  std::vector<std::size_t> recent_ = std::vector<std::size_t>(kRecentMails);
  std::uint64_t lessons_ = 0;
  std::uint64_t lessons_saved_ = 0;
  base::SteadyTime first_unsaved_{};
  base::SteadyTime last_lesson_{};
  bool is_being_read_ = false;  // By a worker: nobody may learn.
  async::Notifier changed_;     // Any of the above.
  async::TaskLock saving_{world_.executor};
  async::TaskGroup tasks_;
};

}  // namespace filter
