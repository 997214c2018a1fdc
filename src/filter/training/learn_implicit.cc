#include "filter/training/learn_implicit.h"

#include <algorithm>
#include <span>

#include <fmt/format.h>

#include "async/deadline.h"
#include "filter/training/learn_sample.h"
#include "mail/address/spam_trap.h"

namespace filter {
namespace {

using std::chrono::seconds;

constexpr std::size_t kWaitingMax = 20'000;
constexpr std::size_t kFromCorrespondentsMax = 64;  // Each holds up to 64 KiB.
// Learning blocks the threads that judge mail, so a burst of lessons is spread out.
constexpr std::chrono::milliseconds kPauseBetweenLessons{10};
// A node that has just started has more urgent work than looking through mailboxes.
constexpr seconds kRecoverAfter{5};
// It is not known when a recovered mail was read, so its user gets at least this long to report it.
constexpr seconds kRecoveredWaitMin{3600};
constexpr seconds kSleepMax{60};  // The wall clock may be set meanwhile.

}  // namespace

ImplicitMetrics AddImplicitMetrics(base::MetricsRegistry* registry) {
  const auto skipped = [registry](std::string_view why) {
    return &registry->AddCounter("posthorn_filter_implicit_skipped_mails",
                                 "Messages that were read or came from correspondents, but were not used for training.",
                                 fmt::format("why=\"{}\"", why));
  };
  return {.over_budget = skipped("over_budget"),
          .not_kept = skipped("not_kept"),
          .unsuitable = skipped("unsuitable"),
          .waiting = &registry->AddGauge("posthorn_filter_implicit_waiting_mails",
                                         "Read messages that will be learned as ham if their users keep them.")};
}

ImplicitLabels::ImplicitLabels(World world) : world_(std::move(world)) {}

void ImplicitLabels::SetSettings(Settings settings) {
  settings_ = settings;
  correspondent_budget_.With([&settings](std::optional<LearningBudget>& budget) {
    if (!settings.is_on) budget.reset();
    if (settings.is_on && !budget) budget.emplace(kFromCorrespondentsPerDay);
  });
  changed_.Wake();
}

void ImplicitLabels::Resume() {
  resumed_at_ = world_.clock->WallNow();
  changed_.Wake();
}

std::vector<service::Job> ImplicitLabels::Jobs() {
  return {{.name = "implicit training", .trigger = &changed_, .run = [this] { return LearnNext(); }}};
}

void ImplicitLabels::Add(LabelledMails mails) {
  if (mails.label != Label::kRead) return world_.teacher->Add(std::move(mails));
  if (!settings_.is_on) return;
  // One command may mark a whole folder as read. Its newest mails say most about today's mail.
  const auto newest = std::span(mails.uids).last(std::min(mails.uids.size(), std::size_t(kReadPerDay.account)));
  world_.metrics.over_budget->Add(mails.uids.size() - newest.size());
  const base::WallTime now = world_.clock->WallNow();
  for (auto uid = newest.rbegin(); uid != newest.rend(); ++uid) Enqueue({mails.account, mails.mailbox, *uid}, now);
}

void ImplicitLabels::Enqueue(ReadMail mail, base::WallTime read_at) {
  // An operator who looks through the mail of spam traps does not vouch for it.
  if (mail.account == mail::kSpamTrapAccount || waiting_keys_.contains({mail.mailbox, mail.uid})) return;
  if (waiting_.size() >= kWaitingMax || !read_budget_.Take(mail.account, known::MinuteOf(world_.clock->WallNow()))) {
    return world_.metrics.over_budget->Add();
  }
  waiting_keys_.emplace(mail.mailbox, mail.uid);
  waiting_.emplace(read_at, std::move(mail));
  changed_.Wake();
}

bool ImplicitLabels::AdmitFromCorrespondent(std::string_view account) {
  const known::Minute now = known::MinuteOf(world_.clock->WallNow());
  return correspondent_budget_.With([&](std::optional<LearningBudget>& budget) {
    const bool fits = budget && budget->Take(account, now);
    if (budget && !fits) world_.metrics.over_budget->Add();
    return fits;
  });
}

void ImplicitLabels::AddFromCorrespondent(ImplicitLesson admitted) {
  if (from_correspondents_.size() >= kFromCorrespondentsMax) return world_.metrics.over_budget->Add();
  from_correspondents_.push_back(std::move(admitted));
  changed_.Wake();
}

async::Task<base::Result<service::NextRun>> ImplicitLabels::LearnNext() {
  world_.metrics.waiting->Set(static_cast<std::int64_t>(waiting_.size()));
  const base::WallTime now = world_.clock->WallNow();
  const base::WallTime later = now + kSleepMax;
  const base::WallTime recover_at = resumed_at_ ? *resumed_at_ + std::min(kRecoverAfter, settings_.delay) : later;
  const base::WallTime learn_at = waiting_.empty() ? later : waiting_.begin()->first + settings_.delay;
  if (!from_correspondents_.empty()) {
    co_await Teach(std::move(from_correspondents_.front()));
    from_correspondents_.pop_front();
  } else if (recover_at <= now) {
    co_await Recover(*std::exchange(resumed_at_, std::nullopt));
  } else if (learn_at <= now) {
    co_await LearnOldestIfKept();
  } else {
    co_return service::NextRun::After(std::min({recover_at, learn_at, later}) - now);
  }
  co_return service::NextRun::AtOnce();
}

// Mail that arrived less than the delay before the start cannot have been learned yet. Of older mail that is not known.
async::Task<void> ImplicitLabels::Recover(base::WallTime resumed_at) {
  if (!settings_.is_on) co_return;
  ByTime found = co_await world_.list_read(resumed_at - settings_.delay, resumed_at);
  const base::WallTime earliest = resumed_at - settings_.delay + std::min(kRecoveredWaitMin, settings_.delay);
  for (auto& [arrival, mail] : found) Enqueue(std::move(mail), std::max(arrival, earliest));
}

async::Task<void> ImplicitLabels::LearnOldestIfKept() {
  const ReadMail mail = std::move(waiting_.begin()->second);
  waiting_.erase(waiting_.begin());
  std::optional<std::string> bytes;
  if (settings_.is_on && world_.learns_here()) {
    bytes = co_await world_.read_if_kept(mail);
    if (!bytes) world_.metrics.not_kept->Add();
  }
  if (bytes) {
    KeptMail kept = ReadKeptMail(*bytes);
    // Mail without a verdict came from our own users or from this server, whose digests quote spam. A suspect mail is
    // learned when its user moves it out of Junk, which is an explicit label.
    if (!kept.was_judged || kept.was_suspect) {
      world_.metrics.unsuitable->Add();
    } else {
      ImplicitLesson lesson{ImplicitLesson::Source::kKept, std::string(kept.excerpt), std::move(kept.facts),
                            mail.account};
      const bool is_learned = co_await Teach(std::move(lesson));
      if (is_learned && world_.on_kept) world_.on_kept(*bytes);
      if (is_learned && kept.of_stranger) co_await world_.teacher->CountStranger(*kept.of_stranger, false);
    }
  }
  waiting_keys_.erase({mail.mailbox, mail.uid});
}

async::Task<bool> ImplicitLabels::Teach(ImplicitLesson lesson) {
  if (!world_.learns_here()) co_return false;
  co_await async::Sleep(kPauseBetweenLessons);
  const bool is_learned = co_await world_.teacher->LearnImplicit(std::move(lesson));
  if (!is_learned) world_.metrics.unsuitable->Add();
  co_return is_learned;
}

}  // namespace filter
