#include "filter/training/learn_trainer.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/log.h"
#include "filter/training/learn_sample.h"

namespace filter {
namespace {

constexpr std::chrono::seconds kRetryAfter{60};  // What could not be kept.

std::string_view NameOf(Label label) {
  return label == Label::kSpam ? "spam" : "good";
}

void Count(base::Counter* counter, std::uint64_t by = 1) {
  if (counter != nullptr) counter->Add(by);
}

}  // namespace

TeacherMetrics AddTeacherMetrics(base::MetricsRegistry* registry) {
  constexpr std::string_view kLearned = "posthorn_filter_learned_mails";
  constexpr std::string_view kLearnedHelp = "Messages that the classifier was trained on, by their explicit label.";
  const auto implicit = [registry](std::string_view source) {
    return &registry->AddCounter("posthorn_filter_implicit_learned_mails",
                                 "Messages that the classifier was trained on without an explicit label.",
                                 fmt::format("source=\"{}\"", source));
  };
  return {
      .spam = &registry->AddCounter(kLearned, kLearnedHelp, "label=\"spam\""),
      .good = &registry->AddCounter(kLearned, kLearnedHelp, "label=\"good\""),
      .missed =
          &registry->AddCounter("posthorn_filter_labels_missed",
                                "Labelled messages that were not learned, because they were gone or came too fast."),
      .saved_bytes = &registry->AddCounter("posthorn_filter_learned_saved_bytes",
                                           "Bytes of classifier training data written to the volume."),
      .implicit = {implicit("kept"), implicit("correspondent"), implicit("imported_good"), implicit("imported_spam")}};
}

Trainer::Trainer(World world, Pace pace)
    : world_(std::move(world)),
      pace_(pace),
      keeper_(world_.store, world_.worker),
      changed_(world_.executor),
      tasks_(world_.executor, "teacher of the filter") {}

async::Task<void> Trainer::Load() {
  auto kept = co_await keeper_.Load();
  if (kept) world_.classifier->With([&kept](learn::Classifier& classifier) { std::swap(classifier, *kept); });
}

void Trainer::Start() {
  tasks_.Spawn(LearnFromMailboxes());
  tasks_.Spawn(SaveNowAndThen());
}

async::Task<void> Trainer::Stop() {
  co_await tasks_.Stop();
  is_being_read_ = false;
  if (!has_unsaved()) co_return;
  if (const auto saved = co_await Save(); !saved) {
    base::LogWarning("filter_learned_unsaved",
                     {{"why", saved.error().message()}, {"note", "the latest training is lost"}});
  }
}

void Trainer::Add(LabelledMails mails) {
  if (mails.uids.empty()) return;
  if (mails_waiting_ + mails.uids.size() > kMailsWaitingMax) {
    const std::size_t room = kMailsWaitingMax - mails_waiting_;
    Count(world_.metrics.missed, mails.uids.size() - room);
    mails.uids.resize(room);
    if (room == 0) return;
  }
  mails_waiting_ += mails.uids.size();
  waiting_.push_back(std::move(mails));
  changed_.NotifyAll();
}

async::Task<void> Trainer::LearnFromMailboxes() {
  for (;;) {
    while (waiting_.empty()) co_await changed_.Wait();
    const LabelledMails mails = std::move(waiting_.front());
    waiting_.pop_front();
    const std::uint32_t learned = co_await LearnAll(&mails);
    if (learned > 0) {
      base::LogInfo("filter_learned", {{"account", mails.account}, {"label", NameOf(mails.label)}, {"mails", learned}});
    }
  }
}

async::Task<std::uint32_t> Trainer::LearnAll(const LabelledMails* mails) {
  std::uint32_t learned = 0;
  for (const std::uint32_t uid : mails->uids) {
    auto bytes = co_await world_.read(mails->mailbox, uid, kKeptBytesRead);
    mails_waiting_ -= 1;
    if (!bytes) {
      Count(world_.metrics.missed);
      continue;
    }
    const learn::Lesson lesson = co_await Learn(*std::move(bytes), mails->label, mails->account);
    learned += lesson.is_new ? 1 : 0;
  }
  co_return learned;
}

async::Task<learn::Lesson> Trainer::Learn(std::string bytes, Label label, std::string account) {
  const KeptMail mail = ReadKeptMail(bytes);
  const std::vector<std::string_view> facts(mail.facts.begin(), mail.facts.end());
  const learn::Sample sample{.message = mail.text, .user = account, .facts = facts};
  while (is_being_read_) co_await changed_.Wait();
  if (label == Label::kNotSpam && !mail.was_suspect && classifier().TaughtOf(sample) != true) {
    co_return learn::Lesson{.is_new = false, .trust = 0, .before = {}};
  }
  const bool is_spam = label == Label::kSpam;
  learn::Lesson lesson =
      world_.classifier->With([&](learn::Classifier& classifier) { return classifier.Teach(sample, is_spam); });
  if (!lesson.is_new) co_return lesson;
  Count(is_spam ? world_.metrics.spam : world_.metrics.good);
  if (world_.on_lesson) world_.on_lesson(bytes, is_spam, account);
  NoteUnsaved(world_.clock->SteadyNow());
  co_return lesson;
}

async::Task<bool> Trainer::LearnImplicit(ImplicitLesson lesson) {
  while (is_being_read_) co_await changed_.Wait();
  const bool is_spam = lesson.source == ImplicitLesson::Source::kImportedSpam;
  const std::size_t hash = std::hash<std::string>()(lesson.text) + (is_spam ? 1 : 0);
  if (std::exchange(recent_[hash % kRecentMails], hash) == hash) co_return false;
  // What the user has said goes before what is inferred.
  if (classifier().TaughtOf({.message = lesson.text, .user = lesson.account}).has_value()) co_return false;
  if (!TeachClassifier(lesson)) co_return false;
  Count(world_.metrics.implicit.at(static_cast<std::size_t>(lesson.source)));
  if (world_.on_implicit) world_.on_implicit(lesson);
  NoteUnsaved(has_unsaved() ? last_lesson_ : world_.clock->SteadyNow() + pace_.implicit);
  co_return true;
}

bool Trainer::TeachClassifier(const ImplicitLesson& lesson) {
  const std::vector<std::string_view> facts(lesson.facts.begin(), lesson.facts.end());
  return world_.classifier->With([&](learn::Classifier& classifier) {
    if (lesson.source != ImplicitLesson::Source::kImportedSpam) {
      return classifier.LearnKept({.message = lesson.text, .user = lesson.account, .facts = facts});
    }
    // For the site only: the user's own learner would get the spam without the kept mail.
    classifier.Learn({.message = lesson.text, .user = {}, .facts = facts}, true);
    return true;
  });
}

void Trainer::NoteUnsaved(base::SteadyTime counts_from) {
  last_lesson_ = counts_from;
  first_unsaved_ = has_unsaved() ? std::min(first_unsaved_, counts_from) : counts_from;
  lessons_ += 1;
  changed_.NotifyAll();
}

base::SteadyTime Trainer::SaveIsDue() const {
  return std::min(last_lesson_ + pace_.quiet, first_unsaved_ + pace_.work);
}

async::Task<void> Trainer::SaveNowAndThen() {
  for (;;) {
    if (!has_unsaved()) {
      co_await changed_.Wait();
      continue;
    }
    if (const base::SteadyTime now = world_.clock->SteadyNow(); now < SaveIsDue()) {
      co_await changed_.WaitFor(SaveIsDue() - now);
      continue;
    }
    const auto saved = co_await Save();
    if (saved) continue;
    base::LogWarning("filter_learned_unsaved",
                     {{"why", saved.error().message()}, {"note", "it is retried in a minute"}});
    // Labels come meanwhile, and wake whoever waits for them.
    async::Notifier never(world_.executor);
    co_await never.WaitFor(kRetryAfter);
  }
}

async::Task<base::Result<>> Trainer::Save() {
  const async::TaskLock::Held turn = co_await saving_.Take();
  if (!has_unsaved()) co_return base::Result<>();
  is_being_read_ = true;
  const std::uint64_t lessons = lessons_;
  auto value = co_await world_.worker->Run([this] { return keeper_.Make(classifier()); });
  if (value) world_.classifier->With([](learn::Classifier& classifier) { classifier.ForgetChanges(); });
  is_being_read_ = false;
  changed_.NotifyAll();
  base::Result<> saved;
  if (value) {
    const std::size_t bytes = value->bytes.size();
    const base::SteadyTime began = world_.clock->SteadyNow();
    saved = co_await keeper_.Put(*std::move(value));
    if (saved) {
      lessons_saved_ = lessons;
      first_unsaved_ = began;
      Count(world_.metrics.saved_bytes, bytes);
    }
  } else {
    saved = std::move(value).error();
  }
  changed_.NotifyAll();
  co_return saved;
}

// ---- For other nodes ----

async::Task<base::Result<std::string>> Trainer::Copy() {
  const async::TaskLock::Held turn = co_await saving_.Take();
  is_being_read_ = true;
  auto copy = co_await world_.worker->Run([this] { return classifier().Write(); });
  is_being_read_ = false;
  changed_.NotifyAll();
  co_return copy;
}

async::Task<base::Result<>> Trainer::Adopt(std::string copy) {
  ASSIGN_OR_CO_RETURN(auto read, co_await world_.worker->Run([&copy] { return learn::Classifier::Read(copy); }));
  if (!read) co_return std::move(read).error();
  const async::TaskLock::Held turn = co_await saving_.Take();
  world_.classifier->With([&read](learn::Classifier& classifier) { std::swap(classifier, *read); });
  lessons_saved_ = lessons_;
  co_return base::Result<>();
}

async::Task<void> Trainer::Repeat(std::string bytes, bool is_spam, std::string account) {
  const KeptMail mail = ReadKeptMail(bytes);
  const std::vector<std::string_view> facts(mail.facts.begin(), mail.facts.end());
  while (is_being_read_) co_await changed_.Wait();
  world_.classifier->With([&](learn::Classifier& classifier) {
    classifier.Teach({.message = mail.text, .user = account, .facts = facts}, is_spam);
  });
}

async::Task<void> Trainer::Repeat(ImplicitLesson lesson) {
  while (is_being_read_) co_await changed_.Wait();
  TeachClassifier(lesson);
}

}  // namespace filter
