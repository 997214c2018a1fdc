#include "front/front.h"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <variant>

#include "async/deadline.h"
#include "base/log.h"
#include "filter/sender/dmarc/dmarc_counts.h"
#include "front/front_sessions.h"
#include "gateway/router.h"

namespace front {

using async::Task;
using base::Result;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

namespace {

// A node of an older version refuses each time, and says so in its log.
constexpr milliseconds kPauseMax{60'000};
constexpr milliseconds kBetweenLooks{100};
constexpr std::uint32_t kLooksBetweenCounts = 10;
constexpr std::size_t kCountsBytesMax = 16u << 20;
// For the other side to take the last words.
constexpr milliseconds kLastWordsMax{100};
// A change that an earlier coordinator has begun may wait for its partition's leader for almost so long.
constexpr milliseconds kLateChangesWithin{15'000};

}  // namespace

Front::Front(World world)
    : world_(std::move(world)), left_(world_.parts.executor), running_(world_.parts.executor, "front") {}

void Front::Start() {
  running_.Spawn(Run());
  running_.Spawn(KeepRecheckingSessions());
}

// The coordinator tells its fronts which sessions to end. A node that has been neither front nor coordinator may have
// missed that, and compares its sessions with the accounts.
Task<void> Front::KeepRecheckingSessions() {
  std::pair<std::uint64_t, bool> last_role{follows_begun_, world_.serves()};
  std::optional<steady_clock::time_point> last_recheck;
  for (bool is_due = false;;) {
    co_await async::Sleep(world_.pause);
    const std::pair role{follows_begun_, world_.serves()};
    const bool is_detached = !follows() && !world_.serves();
    if (std::exchange(last_role, role) != role || is_detached) {
      is_due = true;
      last_recheck = steady_clock::now() + kLateChangesWithin;
    } else if (last_recheck && steady_clock::now() > *last_recheck) {
      is_due = true;
      last_recheck.reset();
    }
    if (is_due) is_due = !co_await world_.parts.authenticator->RecheckSessions();
  }
}

Task<void> Front::Run() {
  for (milliseconds pause = world_.pause;;) {
    co_await async::Sleep(pause);
    if (is_withdrawn_) continue;
    auto home = co_await world_.reach();
    const bool is_refused = !home && home.error().code() != base::Errc::kBusy;
    pause = is_refused ? std::min(2 * pause, kPauseMax) : world_.pause;
    if (home && is_withdrawn_) home->session->Close();
    if (home && !is_withdrawn_) co_await Follow(*std::move(home));
  }
}

// Never cancelled: Stop() waits for its end first.
Task<void> Front::Follow(cluster::member::Reached home) {
  talk_ = std::make_shared<Talk>(world_.parts.executor, std::move(home.session), std::move(home.said));
  async::TaskGroup beside(world_.parts.executor, "beside a front");
  beside.Spawn(talk_->KeepWriting());
  while (std::optional<Talk::Heard> heard = co_await talk_->Next()) {
    const Result<> taken = co_await Take(*std::move(heard), &beside);
    if (taken) continue;
    base::LogWarning("cluster_front_trouble", {{"why", taken.error().message()}});
    talk_->Close();
  }
  if (follows_.exchange(false)) {
    base::LogInfo("cluster_front_ended", {});
    NoteLostLink();
    running_.Spawn(Stay(follows_begun_));
  }
  co_await beside.Stop();
  talk_ = nullptr;
  left_.NotifyAll();
}

// ---- While it follows nobody ----

Task<void> Front::Stay(std::uint64_t after_follows) {
  const auto end = steady_clock::now() + world_.sessions_stay;
  const auto is_waiting = [&] { return follows_begun_ == after_follows && !world_.serves(); };
  while (is_waiting() && steady_clock::now() < end) {
    NoteLostLink();
    Reconsider();
    co_await async::Sleep(std::min(kBetweenLooks, world_.pause));
  }
  if (follows_begun_ != after_follows) co_return;
  CeaseSessions();
  if (!world_.serves()) co_await world_.end_readers();
  if (follows_begun_ == after_follows) readers_.reset();
}

void Front::NoteLostLink() {
  if (!follows() && runs_sessions() && world_.is_cut_off()) CeaseSessions();
}

// The sessions of a node that has become the coordinator go on as the coordinator's.
void Front::CeaseSessions() {
  takes_clients_ = false;
  if (!runs_sessions_.exchange(false)) return;
  world_.parts.mail->SetFront(std::nullopt);
  if (!world_.serves()) running_.Spawn(world_.end_sessions());
}

// ---- What the node that serves says ----

Task<Result<>> Front::Take(Talk::Heard heard, async::TaskGroup* beside) {
  if (TakeSessionWord(world_.parts.authenticator->sessions(), heard, talk_.get())) co_return Result<>();
  if (auto* const load = std::get_if<word::Load>(&heard.word)) {
    co_await TakeLoad(std::move(*load), beside);
  } else if (const auto* const site = std::get_if<word::Site>(&heard.word)) {
    Adopt(*site);
  } else if (!TakeNews(world_.parts, heard.word) && world_.parts.teacher != nullptr) {
    co_return co_await Learn(std::move(heard.word));
  }
  co_return Result<>();
}

void Front::Adopt(const word::Site& site) {
  has_same_uidls_ = site.uidl_format == world_.parts.uidl_format;
  if (site.scram_secret == world_.parts.authenticator->scram_secret()) return;
  world_.parts.authenticator->SetScramSecret(site.scram_secret);
  world_.keep_scram_secret(site.scram_secret);
}

Task<Result<>> Front::Learn(Word word) {
  const Parts& parts = world_.parts;
  if (const auto* const fact = std::get_if<word::Fact>(&word)) {
    // That an account is stopped, the node that serves tells.
    CO_RETURN_IF_ERROR(parts.senders->Repeat(fact->bytes));
  } else if (auto* const lesson = std::get_if<word::Lesson>(&word)) {
    co_await parts.teacher->Repeat(lesson->mail, lesson->is_spam, std::move(lesson->account));
    if (lesson->is_spam && world_.on_spam) world_.on_spam(lesson->mail);
  } else if (auto* const implicit = std::get_if<word::Implicit>(&word)) {
    co_await parts.teacher->Repeat(std::move(implicit->lesson));
  } else if (auto* const model = std::get_if<word::Model>(&word)) {
    CO_RETURN_IF_ERROR(co_await parts.teacher->Adopt(std::move(model->bytes)));
  } else {
    co_return gateway::wire::Unreadable();
  }
  co_return Result<>();
}

Task<void> Front::TakeLoad(word::Load load, async::TaskGroup* beside) {
  if (!follows()) co_await world_.prepare();
  if (!follows() && is_withdrawn_) co_return;
  queue_load_ = {.backlog = milliseconds(load.backlog_ms), .parked_wait = load.parked_wait_permille / 1000.0};
  world_.parts.mail->SetFront(std::move(load.admissions));
  if (!follows_.exchange(true)) {
    follows_begun_ += 1;
    readers_.emplace(&world_.parts.router->leaders());
    // What it has read from the volume the node that serves may have too. Better too few in a report than some twice.
    if (!runs_sessions_.exchange(true)) world_.parts.tally->Take();
    beside->Spawn(Watch());
    base::LogInfo("cluster_front_begun", {});
  }
  Reconsider();
}

// ---- While it follows ----

Task<void> Front::Watch() {
  for (std::uint32_t looks = 1;; ++looks) {
    co_await async::Sleep(kBetweenLooks);
    Reconsider();
    if (looks % kLooksBetweenCounts == 0) TellCounts();
  }
}

void Front::Reconsider() {
  takes_clients_ = runs_sessions() && !is_stopping_ && world_.is_fit() &&
                   world_.parts.mail->Admit(mffs::Stream::kTransit, 0).has_value();
}

void Front::Tell(const Word& word) {
  if (follows()) talk_->Say(word);
}

void Front::TellCounts() {
  if (!follows()) return;
  const filter::sender::DmarcDomains counted = world_.parts.tally->Take();
  if (counted.empty()) return;
  word::DmarcCounts counts;
  filter::sender::EncodeCounts(counted, kCountsBytesMax, &counts.bytes);
  talk_->Say(std::move(counts));
}

Task<Result<>> Front::CheckRelease(mail::Address address) {
  CO_RETURN_IF_ERROR(co_await AskOfAddress({.is_release = true, .address = address.ToString()}));
  co_return Result<>();
}

Task<std::optional<Result<mail::Address>>> Front::OriginalSender(mail::Address recipient) {
  auto said = co_await AskOfAddress({.is_release = false, .address = recipient.ToString()});
  if (!said) co_return Result<mail::Address>(std::move(said).error());
  if (!*said) co_return std::nullopt;
  co_return mail::Address::Parse(**said, mail::kStoredAddress);
}

Task<Result<std::optional<std::string>>> Front::AskOfAddress(word::AskOfAddress question) {
  std::optional<word::AddressSaid> said = co_await AskIn<word::AddressSaid>(talk_, std::move(question));
  if (!said) co_return HomeHasGone();
  co_return std::move(said->original_sender);
}

// ---- The end ----

Task<void> Front::Withdraw() {
  is_withdrawn_ = true;
  if (talk_ == nullptr) co_return;
  TellCounts();
  talk_->Finish();
  co_await left_.WaitFor(kLastWordsMax);
  if (talk_ != nullptr) talk_->Close();
  while (talk_ != nullptr) co_await left_.Wait();
}

Task<void> Front::Stop() {
  is_stopping_ = true;
  co_await Withdraw();
  co_await running_.Stop();
  CeaseSessions();
}

}  // namespace front
