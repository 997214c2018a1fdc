#include "front/owners/owner.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "async/deadline.h"
#include "base/log.h"
#include "front/owners/account_state.h"
#include "gateway/router.h"

namespace front {

using async::Task;
using base::Result;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds kSyncAwaitedMax{3};  // Longer than a link may be silent.
constexpr std::chrono::seconds kClosingsAwaitedMax{2};
constexpr std::chrono::milliseconds kBetweenLoads{250};

}  // namespace

Owner::Owner(World world)
    : world_(std::move(world)), changed_(world_.parts->executor), loading_(world_.parts->executor, "owner") {}

Task<void> Owner::Serve(std::shared_ptr<cluster::member::PeerSession> session) {
  if (loading_.stopping()) co_return session->Close();
  // It ends with its talk, and has to wait for its tasks then.
  co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
  const auto served = served_.emplace(served_.end(), std::make_shared<Talk>(world_.parts->executor, session), world_);
  async::TaskGroup writing(world_.parts->executor, "words to a front");
  writing.Spawn(served->talk->KeepWriting());
  co_await Listen(&*served);
  served->talk->Close();
  served->synced = {};
  round_ += 1;
  changed_.NotifyAll();
  if (!loading_.stopping()) world_.on_nodes_changed();
  co_await writing.Stop();
  const gateway::Leaders::Readers waits_for_leaders(&world_.parts->router->leaders());
  co_await served->mails.End(!loading_.stopping());
  served_.erase(served);
  changed_.NotifyAll();
}

Task<void> Owner::Listen(Served* served) {
  AccountState accounts(served->talk, world_.parts);
  while (const std::optional<Talk::Heard> heard = co_await served->talk->Next()) {
    if (const auto* const synced = std::get_if<word::Synced>(&heard->word)) {
      if (std::exchange(served->synced, *synced).node != synced->node) world_.on_nodes_changed();
      changed_.NotifyAll();
    } else if (std::holds_alternative<word::Ping>(heard->word)) {
      served->talk->Say(word::Pong{}, heard->question);
    } else if (!served->mails.Take(*heard) && !accounts.Take(*heard)) {
      base::LogWarning("cluster_front_trouble", {{"why", "another node has said something unexpected"}});
      break;
    }
  }
}

Task<void> Owner::Stop() {
  co_await loading_.Stop();
  for (const Served& served : served_) served.talk->Close();
  while (!served_.empty()) co_await changed_.Wait();
}

// ---- Loading ----

void Owner::NoteNewList() {
  round_ += 1;
  changed_.NotifyAll();
  TakeWaiting();
}

void Owner::TakeWaiting() {
  for (Served& served : served_) served.mails.TakeWaitingStates();
  for (Served& served : served_) served.mails.TakeWaitingQuestions();
}

Task<void> Owner::KeepLoading() {
  for (std::string told;;) {
    while (!world_.list->NeedsLoad()) co_await changed_.Wait();
    const Result<> loaded = co_await Load();
    const std::string why = loaded ? std::string() : loaded.error().message();
    if (std::exchange(told, why) != why && !loaded) {
      base::LogWarning("cluster_answers_unread", {{"why", why},
                                                  {"note", "the mail that this node deduplicates waits meanwhile"},
                                                  {"do", "see `posthorn cluster status` if it lasts"}});
    }
    if (!loaded) co_await async::Sleep(kBetweenLoads);
  }
}

// The logs show an answer as open until its owner has closed it. Only the nodes whose sessions have those mails know
// which of them are not lost, so they speak first. It returns without effect when the round ends.
Task<Result<>> Owner::Load() {
  const std::uint64_t round = round_;
  const auto end = steady_clock::now() + kSyncAwaitedMax;
  while (round == round_ && !HaveAllSynced() && steady_clock::now() < end)
    co_await changed_.WaitFor(end - steady_clock::now());
  if (round != round_) co_return Result<>();
  const gateway::Leaders::Readers waits_for_leaders(&world_.parts->router->leaders());
  co_await world_.answers->Flush(kClosingsAwaitedMax);
  CO_RETURN_IF_ERROR(co_await world_.answers->LoadSome(std::bind_front(&OwnerList::AwaitsLoad, world_.list)));
  if (round != round_) co_return Result<>();
  world_.list->SetLoaded();
  TakeWaiting();
  world_.answers->LogLost();
  co_return Result<>();
}

bool Owner::HaveAllSynced() const {
  return std::ranges::all_of(world_.list->nodes(), [this](std::uint32_t node) {
    return std::ranges::any_of(served_, [&](const Served& served) {
      return served.synced.node == node && served.synced.list == world_.list->id();
    });
  });
}

// ---- For the coordinator ----

std::vector<std::uint32_t> Owner::Nodes() const {
  std::set<std::uint32_t> nodes{world_.parts->self()};
  for (const Served& served : served_) nodes.insert(served.synced.node);
  nodes.erase(0);
  return {nodes.begin(), nodes.end()};
}

void Owner::Tell(const word::Owners& list) {
  for (const Served& served : served_) {
    const bool is_other = served.synced.node != 0 && served.synced.node != world_.parts->self();
    if (is_other && served.synced.list != list.id) served.talk->Say(list);
  }
}

}  // namespace front
