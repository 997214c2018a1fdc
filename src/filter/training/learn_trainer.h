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
#include "filter/training/model_proof.h"
#include "service/service.h"
#include "store/mail_store.h"

namespace filter {

// Null where nobody counts.
struct TeacherMetrics {
  base::Counter* spam = nullptr;
  base::Counter* good = nullptr;
  base::Counter* missed = nullptr;           // Labels whose mail was gone, or that came too fast.
  base::Counter* saved_bytes = nullptr;      // Written into the volume.
  std::array<base::Counter*, 4> implicit{};  // By ImplicitLesson::Source.
  std::array<base::Counter*, std::size(learn::kOutcomeNames)> comparisons{};  // By learn::Outcome.
};
TeacherMetrics AddTeacherMetrics(base::MetricsRegistry* registry);

// Learns off the path of who gives a label: each mail is read and learned in the background, one
// after the other. So a report counts for the next mail a moment later. What was learned is kept in the volume after a
// minute of quiet, or five minutes of work: a node that dies has lost that much at most. Implicit lessons alone wait a
// quarter of an hour longer, because they come all day and any one of them matters little.
//
// The site's model changes only through the proof, which a worker runs when the labels have grown by a twentieth, and
// otherwise an hour after a new label.
//
// Thread: the shard of sessions and store. The classifier is changed here and nowhere else. Call Load() first.
class Trainer final : public Labels, public service::Service {
 public:
  // All borrowed.
  struct World {
    async::Executor executor;
    store::MailStore* store = nullptr;  // Of the site's values.
    // Bytes of a message, whichever node has it.
    std::function<async::Task<base::Result<std::string>>(store::MailboxId, std::uint32_t uid, std::uint64_t offset,
                                                         std::uint64_t size)>
        read;
    const base::Clock* clock = nullptr;
    async::WorkerPool* worker = nullptr;
    SharedClassifier* classifier = nullptr;
    // Hears each new label with its mail, as it is kept: for others who learn from people. May be empty.
    std::function<void(std::string_view bytes, bool is_spam, const std::string& account)> on_lesson{};
    // Is awaited with each mail of Add() before it is learned, even if its label is not new. May be empty.
    std::function<async::Task<void>(const LabelledMails*, std::uint32_t uid, std::string bytes)> on_label{};
    // Hears each implicit lesson that was learned; `on_lesson` does not. May be empty.
    std::function<void(const ImplicitLesson&)> on_implicit{};
    // Hears a Copy() whenever another model or threshold is in use, if `has_followers` says that somebody needs it.
    // May be empty.
    std::function<void(std::string copy)> on_model{};
    std::function<bool()> has_followers{};
    std::function<double()> junk_from = [] { return 6.0; };              // Points.
    std::function<bool()> takes_earned_threshold = [] { return true; };  // As in Rules.
    TeacherMetrics metrics{};
  };
  struct Pace {
    std::chrono::seconds quiet{60};
    std::chrono::seconds work{300};
    std::chrono::seconds implicit{900};
    std::chrono::seconds proof_after_many{2};  // Of quiet.
    std::chrono::seconds proof_after_few{3600};
  };
  explicit Trainer(World world) : Trainer(std::move(world), Pace()) {}
  Trainer(World world, Pace pace);

  // Takes over what was kept. Whatever is wrong with it, there is a classifier afterwards.
  async::Task<void> Load();
  void Start() override { tasks_.Spawn(LearnFromMailboxes()); }
  std::vector<service::Job> Jobs() override;
  // Keeps what is not kept yet.
  async::Task<void> Stop() override;

  void Add(LabelledMails mails) override;
  // The same of a mail that the caller has: its excerpt (kept_excerpt.h). Without an account it is
  // an operator who speaks, for all. Returns when it is learned.
  async::Task<learn::Lesson> Learn(std::string bytes, Label label, std::string account = {});
  // Whether the account's last label of this very mail says spam.
  bool WasReportedBy(std::string_view account, std::string_view bytes) const;
  // Teaches the site's learner, and makes no report. False: the mail was learned lately, or people have labelled it or
  // reported mail like it.
  async::Task<bool> LearnImplicit(ImplicitLesson lesson);
  // Adds a label to the record of the earned threshold. Learn() does that by itself. If the threshold rises, that is in
  // force here and saved when it returns, even on a full volume. The other nodes follow a moment later.
  async::Task<void> CountStranger(learn::StrangerVerdict verdict, bool is_spam);
  // Errors: of the store.
  async::Task<base::Result<>> Save();

  // Compares a model of all that was learned with the one in use, and lets it take over if it passes. With kResume it
  // also ends the pause after a rollback. Returns when all is saved. Errors: kBusy; of the store, and then the change
  // is in force and is saved later.
  enum class Pause : std::uint8_t { kKeep, kResume };
  async::Task<base::Result<>> ProveAndSave(Pause pause = Pause::kKeep);
  // Goes back to the model before the one in use. Errors: the same.
  async::Task<base::Result<>> RollBack();

  // ---- For the other nodes of a cluster, which are to judge alike. Errors: kBusy; those of Classifier::Read. ----
  // All that was learned until it returns; `on_lesson` and `on_implicit` have the rest.
  async::Task<base::Result<std::string>> Copy();
  // Such a copy, and such a lesson. Neither is kept by this node.
  async::Task<base::Result<>> Adopt(std::string copy);
  async::Task<void> Repeat(std::string bytes, bool is_spam, std::string account);
  async::Task<void> Repeat(ImplicitLesson lesson);

  const learn::Classifier& classifier() const { return world_.classifier->ForTeacher(); }
  double junk_from() const { return world_.junk_from(); }
  bool takes_earned_threshold() const { return world_.takes_earned_threshold(); }
  std::size_t waiting() const { return mails_waiting_; }

 private:
  static constexpr std::size_t kMailsWaitingMax = 20'000;
  static constexpr std::size_t kRecentMails = 16u << 10;

  async::Task<void> LearnFromMailboxes();
  // How many of them were new.
  async::Task<std::uint32_t> LearnAll(const LabelledMails* mails);
  bool TeachClassifier(const ImplicitLesson& lesson);
  void NoteLesson(base::SteadyTime saved_from);
  void NoteUnsaved(base::SteadyTime counts_from);
  async::Task<base::Result<>> SaveRaisedThreshold();
  async::Task<base::Result<>> SaveProven();
  async::Task<base::Result<>> SaveLearned();
  // With `saving_`: runs the proof on `proven`, and puts the result in force. True: the model, the pause or the earned
  // threshold has changed.
  async::Task<base::Result<bool>> Prove(learn::ProvenModels proven);
  async::Task<base::Result<>> Publish();
  async::Task<base::Result<service::NextRun>> PublishRaisedThreshold();
  void NoteProvenUnsaved();
  async::Task<base::Result<service::NextRun>> ProveIfDue();
  base::SteadyTime ProofIsDue() const;
  async::Task<base::Result<service::NextRun>> SaveIfDue();
  base::SteadyTime SaveIsDue() const;
  bool has_unsaved() const { return lessons_ != lessons_saved_; }

  World world_;
  Pace pace_;
  ModelKeeper keeper_;
  ModelProof proof_;
  std::deque<LabelledMails> waiting_;
  std::size_t mails_waiting_ = 0;
  // Hashes of the latest implicit lessons: one mail may go to many users, and be read and then archived by each.
  std::vector<std::size_t> recent_ = std::vector<std::size_t>(kRecentMails);
  std::uint64_t lessons_ = 0;
  std::uint64_t lessons_saved_ = 0;
  base::SteadyTime first_unsaved_{};
  base::SteadyTime last_lesson_{};
  bool is_proven_unsaved_ = false;
  // The record is stored with the models, which are large. So it waits for the next proof.
  bool is_record_unsaved_ = false;
  bool is_rise_unsaved_ = false;  // A label has raised the threshold, or emptied its record.
  bool is_threshold_unpublished_ = false;
  std::uint64_t unproven_ = 0;  // Lessons since the last comparison.
  base::SteadyTime first_unproven_{};
  base::SteadyTime last_unproven_{};
  bool is_being_read_ = false;  // By a worker: nobody may learn.
  async::Notifier changed_;     // Mail waits, or the worker has finished reading.
  service::Trigger save_trigger_;
  service::Trigger proof_trigger_;
  service::Trigger publish_trigger_;
  async::TaskLock saving_{world_.executor};
  async::TaskGroup tasks_;
};

}  // namespace filter
