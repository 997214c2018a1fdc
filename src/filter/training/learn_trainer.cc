#include "filter/training/learn_trainer.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/log.h"
#include "filter/learn/site_model.h"
#include "filter/training/kept_excerpt.h"
#include "filter/training/learn_sample.h"

namespace filter {
namespace {

constexpr std::chrono::seconds kRetryAfter{60};   // What could not be kept.
constexpr std::uint64_t kLabelsPerNewLabel = 20;  // From so many new ones on, the proof does not wait for its hour.

std::string_view NameOf(Label label) {
  return label == Label::kSpam ? "spam" : "good";
}

void Count(base::Counter* counter, std::uint64_t by = 1) {
  if (counter != nullptr) counter->Add(by);
}

std::uint32_t NumberInUse(const learn::ProvenModels& proven) {
  return proven.in_use == nullptr ? 0 : proven.in_use->number;
}

void LogComparison(const learn::ProvenModels& proven) {
  const learn::Comparison& found = proven.latest;
  if (found.outcome != learn::Outcome::kTookOver && found.outcome != learn::Outcome::kWorse) return;
  const auto change = [&found](std::uint32_t learn::Errors::* kind, std::uint32_t of) {
    return fmt::format("{} to {} of {}", found.in_use.*kind, found.candidate.*kind, of);
  };
  base::LogInfo("filter_model_compared",
                {{"outcome", learn::NameOf(found.outcome)},
                 {"model", NumberInUse(proven)},
                 {"good_in_junk", change(&learn::Errors::good_in_junk, found.good)},
                 {"spam_missed", change(&learn::Errors::spam_missed, found.spam)},
                 {"reference_in_junk", change(&learn::Errors::reference_in_junk, found.reference)}});
}

void LogEarnedThreshold(const learn::EarnedThreshold& earned) {
  base::LogInfo("filter_threshold_changed",
                {{"strangers_from", fmt::format("{:.1f}", earned.points().value_or(learn::EarnedThreshold::kUsual))}});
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
  TeacherMetrics metrics{
      .spam = &registry->AddCounter(kLearned, kLearnedHelp, "label=\"spam\""),
      .good = &registry->AddCounter(kLearned, kLearnedHelp, "label=\"good\""),
      .missed =
          &registry->AddCounter("posthorn_filter_labels_missed",
                                "Labelled messages that were not learned, because they were gone or came too fast."),
      .saved_bytes = &registry->AddCounter("posthorn_filter_learned_saved_bytes",
                                           "Bytes of classifier training data written to the volume."),
      .implicit = {implicit("kept"), implicit("correspondent"), implicit("imported_good"), implicit("imported_spam")}};
  for (std::size_t i = 0; i < metrics.comparisons.size(); ++i) {
    metrics.comparisons[i] = &registry->AddCounter("posthorn_filter_model_comparisons",
                                                   "Comparisons of a newly trained model with the one in use.",
                                                   fmt::format("outcome=\"{}\"", learn::kOutcomeNames[i]));
  }
  return metrics;
}

Trainer::Trainer(World world, Pace pace)
    : world_(std::move(world)),
      pace_(pace),
      keeper_(world_.store, world_.worker),
      changed_(world_.executor),
      tasks_(world_.executor, "teacher of the filter") {}

async::Task<void> Trainer::Load() {
  auto kept = co_await keeper_.Load();
  if (!kept) co_return;
  auto proven = co_await keeper_.LoadProven(kept->seed());
  if (proven) kept->Use(*proven);
  const async::TaskLock::Held turn = co_await saving_.Take();
  world_.classifier->With([&kept](learn::Classifier& classifier) { std::swap(classifier, *kept); });
  unproven_ = 0;
  is_proven_unsaved_ = is_record_unsaved_ = is_rise_unsaved_ = false;
  // What an older version has learned goes through the proof once, before the first mail.
  if (proven ? proven->NeedsNewProof() : classifier().HasEnoughLabels()) {
    base::Ignore(co_await Prove(classifier().proven()));
  }
}

// Only the coordinator stores and proves models. The other nodes get copies.
std::vector<service::Job> Trainer::Jobs() {
  const auto log_unsaved = [](const base::Error& error) {
    base::LogWarning("filter_learned_unsaved", {{"why", error.message()}, {"note", "it is retried in a minute"}});
  };
  return {{.name = "saving the filter's training",
           .where = service::Where::kCoordinator,
           .retry_min = kRetryAfter,
           .trigger = &save_trigger_,
           .log_failure = log_unsaved,
           .run = [this] { return SaveIfDue(); }},
          {.name = "proof of the filter's model",
           .where = service::Where::kCoordinator,
           .retry_min = kRetryAfter,
           .trigger = &proof_trigger_,
           .run = [this] { return ProveIfDue(); }},
          {.name = "publishing the filter's threshold",
           .where = service::Where::kCoordinator,
           .retry_min = kRetryAfter,
           .trigger = &publish_trigger_,
           .run = [this] { return PublishRaisedThreshold(); }}};
}

async::Task<void> Trainer::Stop() {
  co_await tasks_.Stop();
  is_being_read_ = false;
  // The held-out labels end with this process, and the site's first model would have to wait for new ones.
  if (unproven_ > 0 && classifier().HasEnoughLabels() &&
      classifier().proven().latest.outcome == learn::Outcome::kTooFewLabels) {
    const async::TaskLock::Held turn = co_await saving_.Take();
    base::Ignore(co_await Prove(classifier().proven()));
  }
  if (is_record_unsaved_ && classifier().HasEnoughLabels()) NoteProvenUnsaved();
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
    auto bytes = co_await ReadExcerptOfKept(std::bind_front(world_.read, mails->mailbox, uid));
    mails_waiting_ -= 1;
    if (!bytes) {
      Count(world_.metrics.missed);
      continue;
    }
    if (world_.on_label) co_await world_.on_label(mails, uid, *bytes);
    const learn::Lesson lesson = co_await Learn(*std::move(bytes), mails->label, mails->account);
    learned += lesson.is_new ? 1 : 0;
  }
  co_return learned;
}

bool Trainer::WasReportedBy(std::string_view account, std::string_view bytes) const {
  const KeptMail mail = ReadKeptMail(bytes);
  const learn::MailText text = learn::ReadExcerpt(mail.excerpt);
  const std::string user = world_.classifier->names().Of(account);
  return classifier().TaughtOf({.message = mail.text, .user = user, .text = &text}) == true;
}

async::Task<learn::Lesson> Trainer::Learn(std::string bytes, Label label, std::string account) {
  const KeptMail mail = ReadKeptMail(bytes);
  const std::vector<std::string_view> facts(mail.facts.begin(), mail.facts.end());
  const learn::MailText text = learn::ReadExcerpt(mail.excerpt);
  const std::string user = world_.classifier->names().Of(account);
  const learn::Sample sample{
      .message = mail.text, .user = user, .facts = facts, .text = &text, .signal_points = proof_.SignalPoints(text)};
  while (is_being_read_) co_await changed_.Wait();
  if (label == Label::kNotSpam && !mail.was_suspect && classifier().TaughtOf(sample) != true) {
    co_return learn::Lesson{.is_new = false, .trust = 0};
  }
  const bool is_spam = label == Label::kSpam;
  learn::Lesson lesson =
      world_.classifier->With([&](learn::Classifier& classifier) { return classifier.Teach(sample, is_spam); });
  if (!lesson.is_new) co_return lesson;
  Count(is_spam ? world_.metrics.spam : world_.metrics.good);
  if (world_.on_lesson) world_.on_lesson(bytes, is_spam, account);
  NoteLesson(world_.clock->SteadyNow());
  // A command runs the proof at its end, and no model of half its labels should take over before.
  if (account.empty()) last_unproven_ = world_.clock->SteadyNow() + pace_.quiet;
  if (mail.of_stranger) co_await CountStranger(*mail.of_stranger, is_spam);
  co_return lesson;
}

async::Task<void> Trainer::CountStranger(learn::StrangerVerdict verdict, bool is_spam) {
  while (is_being_read_) co_await changed_.Wait();
  learn::ProvenModels proven = classifier().proven();
  proven.earned.Count(verdict, is_spam);
  const bool has_risen = proven.earned.points() != classifier().proven().earned.points();
  world_.classifier->With([&proven](learn::Classifier& classifier) { classifier.Use(std::move(proven)); });
  is_record_unsaved_ = true;
  // A rescue empties the record even while no threshold is in force, and the saved record would earn one again.
  const bool is_rescue = !is_spam && verdict.is_by_earned_threshold;
  if (!has_risen && !is_rescue) co_return;
  is_rise_unsaved_ = true;
  if (has_risen) {
    is_threshold_unpublished_ = true;
    publish_trigger_.Wake();
  }
  NoteUnsaved(world_.clock->SteadyNow());
  const async::TaskLock::Held turn = co_await saving_.Take();
  // SaveIfDue() retries a save that has failed, and logs why.
  base::Ignore(co_await SaveRaisedThreshold());
  if (has_risen) LogEarnedThreshold(classifier().proven().earned);
}

async::Task<bool> Trainer::LearnImplicit(ImplicitLesson lesson) {
  while (is_being_read_) co_await changed_.Wait();
  const bool is_spam = lesson.source == ImplicitLesson::Source::kImportedSpam;
  const std::string_view head = std::string_view(lesson.text).substr(0, learn::kExcerptHeadBytes);
  const std::size_t hash = std::hash<std::string_view>()(head) + (is_spam ? 1 : 0);
  if (std::exchange(recent_[hash % kRecentMails], hash) == hash) co_return false;
  const std::string user = world_.classifier->names().Of(lesson.account);
  // What the user has said goes before what is inferred.
  if (classifier().TaughtOf({.message = lesson.text, .user = user}).has_value()) co_return false;
  if (!TeachClassifier(lesson)) co_return false;
  Count(world_.metrics.implicit.at(static_cast<std::size_t>(lesson.source)));
  if (world_.on_implicit) world_.on_implicit(lesson);
  NoteLesson(has_unsaved() ? last_lesson_ : world_.clock->SteadyNow() + pace_.implicit);
  if (lesson.source >= ImplicitLesson::Source::kImportedGood) last_unproven_ = world_.clock->SteadyNow() + pace_.quiet;
  co_return true;
}

bool Trainer::TeachClassifier(const ImplicitLesson& lesson) {
  const std::vector<std::string_view> facts(lesson.facts.begin(), lesson.facts.end());
  const learn::MailText text = learn::ReadExcerpt(lesson.text);
  const std::string user = world_.classifier->names().Of(lesson.account);
  learn::Sample sample{
      .message = lesson.text, .user = {}, .facts = facts, .text = &text, .signal_points = proof_.SignalPoints(text)};
  return world_.classifier->With([&](learn::Classifier& classifier) {
    if (lesson.source != ImplicitLesson::Source::kImportedSpam) {
      sample.user = user;
      return classifier.LearnKept(sample);
    }
    // For the site only: the user's own learner would get the spam without the kept mail.
    classifier.Learn(sample, true);
    return true;
  });
}

void Trainer::NoteLesson(base::SteadyTime saved_from) {
  const base::SteadyTime now = world_.clock->SteadyNow();
  if (unproven_++ == 0) first_unproven_ = last_unproven_ = now;
  last_unproven_ = std::max(last_unproven_, now);
  proof_trigger_.Wake();
  NoteUnsaved(saved_from);
}

void Trainer::NoteProvenUnsaved() {
  is_proven_unsaved_ = true;
  is_record_unsaved_ = false;
  NoteUnsaved(world_.clock->SteadyNow());
}

void Trainer::NoteUnsaved(base::SteadyTime counts_from) {
  last_lesson_ = counts_from;
  first_unsaved_ = has_unsaved() ? std::min(first_unsaved_, counts_from) : counts_from;
  lessons_ += 1;
  save_trigger_.Wake();
}

base::SteadyTime Trainer::SaveIsDue() const {
  return std::min(last_lesson_ + pace_.quiet, first_unsaved_ + pace_.work);
}

async::Task<base::Result<service::NextRun>> Trainer::SaveIfDue() {
  if (!has_unsaved()) co_return service::NextRun::WhenWoken();
  const service::Duration left = SaveIsDue() - world_.clock->SteadyNow();
  if (left.count() > 0) co_return service::NextRun::After(left);
  CO_RETURN_IF_ERROR(co_await Save());
  co_return service::NextRun::AtOnce();
}

async::Task<base::Result<>> Trainer::Save() {
  const async::TaskLock::Held turn = co_await saving_.Take();
  if (!has_unsaved()) co_return base::Result<>();
  const std::uint64_t lessons = lessons_;
  const base::SteadyTime began = world_.clock->SteadyNow();
  CO_RETURN_IF_ERROR(co_await SaveRaisedThreshold());
  // Load() takes enough labels without that value for an older version's, and tests their model on the reference alone.
  if (!keeper_.has_proven() && classifier().HasEnoughLabels()) CO_RETURN_IF_ERROR(co_await SaveProven());
  CO_RETURN_IF_ERROR(co_await SaveLearned());
  if (is_proven_unsaved_) CO_RETURN_IF_ERROR(co_await SaveProven());
  lessons_saved_ = lessons;
  first_unsaved_ = began;
  save_trigger_.Wake();
  co_return base::Result<>();
}

async::Task<base::Result<>> Trainer::SaveRaisedThreshold() {
  // The flag is cleared before the write, because another label may set it meanwhile.
  if (!std::exchange(is_rise_unsaved_, false)) co_return base::Result<>();
  auto saved = co_await keeper_.PutRaisedThreshold(classifier().proven().earned);
  if (!saved) is_rise_unsaved_ = true;
  co_return saved;
}

async::Task<base::Result<>> Trainer::SaveProven() {
  learn::ProvenModels proven = classifier().proven();
  // The first proof is still to come. Whoever loads this has lost the held-out labels for it.
  if (proven.latest.outcome == learn::Outcome::kTooFewLabels && classifier().HasEnoughLabels())
    proven.latest = {.outcome = learn::Outcome::kTooFewHeldOut, .time = world_.clock->WallNow()};
  ASSIGN_OR_CO_RETURN(const std::size_t bytes, co_await keeper_.PutProven(std::move(proven), classifier().seed()));
  Count(world_.metrics.saved_bytes, bytes);
  is_proven_unsaved_ = false;
  co_return base::Result<>();
}

async::Task<base::Result<>> Trainer::SaveLearned() {
  is_being_read_ = true;
  auto value = co_await world_.worker->Run([this] { return keeper_.Make(classifier()); });
  if (value) world_.classifier->With([](learn::Classifier& classifier) { classifier.ForgetChanges(); });
  is_being_read_ = false;
  changed_.NotifyAll();
  CO_RETURN_IF_ERROR(value);
  const std::size_t bytes = value->bytes.size();
  CO_RETURN_IF_ERROR(co_await keeper_.Put(*std::move(value)));
  Count(world_.metrics.saved_bytes, bytes);
  co_return base::Result<>();
}

// ---- The proof ----

base::SteadyTime Trainer::ProofIsDue() const {
  const std::uint64_t labels = classifier().good_count() + classifier().spam_count();
  if (unproven_ * kLabelsPerNewLabel < labels) return first_unproven_ + pace_.proof_after_few;
  return std::min(last_unproven_ + pace_.proof_after_many, first_unproven_ + pace_.work);
}

async::Task<base::Result<service::NextRun>> Trainer::ProveIfDue() {
  if (unproven_ == 0 || !classifier().HasEnoughLabels()) co_return service::NextRun::WhenWoken();
  const service::Duration left = ProofIsDue() - world_.clock->SteadyNow();
  if (left.count() > 0) co_return service::NextRun::After(left);
  CO_RETURN_IF_ERROR(co_await ProveAndSave());
  co_return service::NextRun::AtOnce();
}

async::Task<base::Result<>> Trainer::ProveAndSave(Pause pause) {
  bool has_changed = false;
  {
    const async::TaskLock::Held turn = co_await saving_.Take();
    learn::ProvenModels proven = classifier().proven();
    if (pause == Pause::kResume) proven.is_paused = false;
    ASSIGN_OR_CO_RETURN(has_changed, co_await Prove(std::move(proven)));
  }
  if (has_changed) CO_RETURN_IF_ERROR(co_await Publish());
  co_return co_await Save();
}

async::Task<base::Result<>> Trainer::RollBack() {
  {
    const async::TaskLock::Held turn = co_await saving_.Take();
    // The comparison only brings the error rates up to date, because takeovers are paused.
    CO_RETURN_IF_ERROR(co_await Prove(classifier().proven().RolledBack()));
    base::LogInfo("filter_model_rolled_back", {{"model", NumberInUse(classifier().proven())}});
  }
  CO_RETURN_IF_ERROR(co_await Publish());
  co_return co_await Save();
}

async::Task<base::Result<bool>> Trainer::Prove(learn::ProvenModels proven) {
  const double junk_from = world_.junk_from();
  const base::WallTime now = world_.clock->WallNow();
  is_being_read_ = true;
  auto after = co_await world_.worker->Run([&] { return proof_.Run(classifier(), proven, junk_from, now); });
  is_being_read_ = false;
  changed_.NotifyAll();
  CO_RETURN_IF_ERROR(after);
  unproven_ = 0;
  Count(world_.metrics.comparisons.at(static_cast<std::size_t>(after->latest.outcome)));
  LogComparison(*after);
  const learn::ProvenModels before = classifier().proven();
  const bool is_new_threshold = after->earned.points() != before.earned.points();
  if (is_new_threshold) LogEarnedThreshold(after->earned);
  const bool has_changed = after->in_use != before.in_use || after->previous != before.previous ||
                           after->is_paused != before.is_paused || is_new_threshold;
  // So that the refusal is still known after a restart.
  const bool is_first_refusal = after->in_use == nullptr && after->latest.outcome == learn::Outcome::kWorse &&
                                before.latest.outcome != learn::Outcome::kWorse;
  world_.classifier->With([&after](learn::Classifier& classifier) { classifier.Use(*std::move(after)); });
  if (has_changed || is_first_refusal || (is_record_unsaved_ && classifier().HasEnoughLabels())) NoteProvenUnsaved();
  co_return has_changed;
}

// Nothing is learned between the copy and the call, so the followers miss no lesson and repeat none.
async::Task<base::Result<>> Trainer::Publish() {
  if (!world_.on_model || !world_.has_followers()) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(std::string copy, co_await Copy());
  world_.on_model(std::move(copy));
  co_return base::Result<>();
}

async::Task<base::Result<service::NextRun>> Trainer::PublishRaisedThreshold() {
  // The flag is cleared first, because another label may set it meanwhile.
  if (!std::exchange(is_threshold_unpublished_, false)) co_return service::NextRun::WhenWoken();
  if (base::Result<> published = co_await Publish(); !published) {
    is_threshold_unpublished_ = true;
    co_return std::move(published).error();
  }
  // SaveIfDue() retries a save that has failed, and reports it. An error here would delay the next rise.
  base::Ignore(co_await Save());
  co_return service::NextRun::WhenWoken();
}

// ---- For other nodes ----

async::Task<base::Result<std::string>> Trainer::Copy() {
  const async::TaskLock::Held turn = co_await saving_.Take();
  is_being_read_ = true;
  auto copy = co_await world_.worker->Run([this] { return classifier().WriteCopy(); });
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
  unproven_ = 0;
  is_proven_unsaved_ = is_record_unsaved_ = is_rise_unsaved_ = false;
  co_return base::Result<>();
}

async::Task<void> Trainer::Repeat(std::string bytes, bool is_spam, std::string account) {
  const KeptMail mail = ReadKeptMail(bytes);
  const std::vector<std::string_view> facts(mail.facts.begin(), mail.facts.end());
  while (is_being_read_) co_await changed_.Wait();
  const std::string user = world_.classifier->names().Of(account);
  world_.classifier->With([&](learn::Classifier& classifier) {
    classifier.Teach({.message = mail.excerpt, .user = user, .facts = facts}, is_spam);
  });
}

async::Task<void> Trainer::Repeat(ImplicitLesson lesson) {
  while (is_being_read_) co_await changed_.Wait();
  TeachClassifier(lesson);
}

}  // namespace filter
