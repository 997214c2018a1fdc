#include "cluster/member/rpc_channels.h"

#include <cstdint>
#include <optional>
#include <utility>

#include "async/deadline.h"
#include "async/one_shot.h"

namespace cluster::member {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using std::chrono::steady_clock;

struct RpcChannels::Asking {
  struct Open {
    steady_clock::time_point end;
    async::OneShot<Result<std::string>>* answer = nullptr;  // In the frame of who waits.
  };

  Asking(async::Executor executor, std::shared_ptr<PeerSession> session) : wire(executor, std::move(session)) {}
  void Settle(std::uint64_t number, Result<std::string> answer) {
    if (const auto one = open.extract(number)) one.mapped().answer->Set(std::move(answer));
  }

  ItemStream wire;
  std::map<std::uint64_t, Open> open;  // The oldest first.
  std::uint64_t last_number = 0;
};

RpcChannels::RpcChannels(async::Executor executor, Open open, Answer answer)
    : executor_(executor), open_(std::move(open)), answer_(std::move(answer)), tasks_(executor, "RPC channels") {}

RpcChannels::~RpcChannels() = default;

Task<void> RpcChannels::Stop() {
  is_stopping_ = true;
  for (const auto& [node, asking] : asking_) asking->wire.Close();
  co_await tasks_.Join();
  co_await tasks_.Stop();
}

// --- Who asks ---

Task<Result<std::string>> RpcChannels::Ask(raft::NodeId node, std::string question) {
  if (is_stopping_) co_return Error(Errc::kBusy, "this node is shutting down");
  auto found = asking_.find(node);
  if (found == asking_.end()) {
    Result<std::shared_ptr<PeerSession>> session = open_(node);
    if (!session) co_return Error(Errc::kBusy, session.error().message());
    found = asking_.emplace(node, std::make_shared<Asking>(executor_, *std::move(session))).first;
    tasks_.Spawn(Run(node, found->second));
  }
  Asking& asking = *found->second;
  if (asking.open.size() >= kOpenMax || question.size() > kBytesMax) {
    co_return Error(Errc::kBusy, "too many requests are pending for node " + std::to_string(node.value()));
  }
  async::OneShot<Result<std::string>> answer;
  asking.open[++asking.last_number] = {.end = steady_clock::now() + kAnswerMax, .answer = &answer};
  asking.wire.Put(asking.last_number, std::exchange(question, {}));
  co_return co_await answer.Wait();
}

Task<void> RpcChannels::Run(raft::NodeId node, std::shared_ptr<Asking> asking) {
  async::TaskGroup beside(executor_, "RPCs to a node");
  beside.Spawn(asking->wire.KeepWriting());
  beside.Spawn(Expire(asking.get()));
  co_await TakeAnswers(asking.get());
  asking->wire.Close();
  asking_.erase(node);
  co_await beside.Stop();
  while (!asking->open.empty()) {
    asking->Settle(asking->open.begin()->first, Error(Errc::kClosed, "the link to that node was closed"));
  }
}

Task<void> RpcChannels::TakeAnswers(Asking* asking) {
  while (std::optional<ItemStream::Item> item = co_await asking->wire.Next()) {
    asking->Settle(item->number, std::move(item->bytes));
  }
}

Task<void> RpcChannels::Expire(Asking* asking) {
  for (;;) {
    co_await async::Sleep(std::chrono::seconds(1));
    while (!asking->open.empty() && asking->open.begin()->second.end < steady_clock::now()) {
      asking->Settle(asking->open.begin()->first, Error(Errc::kTimeout, "that node does not answer"));
    }
  }
}

// --- Who answers ---

// What has not been proposed when the conversation ends never will be: the other node counts on that when it asks
// again.
Task<void> RpcChannels::Serve(std::shared_ptr<PeerSession> session) {
  ItemStream wire(executor_, session);
  async::TaskGroup answering(executor_, "RPCs of a node");
  answering.Spawn(wire.KeepWriting());
  // It ends with the link, and has to wait for its tasks then.
  co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
  served_.insert(&wire);
  co_await TakeQuestions(&wire, &answering);
  served_.erase(&wire);
  wire.Close();
  co_await answering.Stop();
}

void RpcChannels::HangUp() {
  for (ItemStream* const wire : served_) wire->Close();
}

Task<void> RpcChannels::TakeQuestions(ItemStream* wire, async::TaskGroup* answering) {
  while (std::optional<ItemStream::Item> item = co_await wire->Next()) {
    if (answering->size() > 2 * kOpenMax) co_return;  // No node that keeps the rules comes near that.
    answering->Spawn(AnswerOne(wire, item->number, std::move(item->bytes)));
  }
}

Task<void> RpcChannels::AnswerOne(ItemStream* wire, std::uint64_t number, std::string question) {
  const std::string answer = co_await answer_(std::move(question));
  wire->Put(number, answer.size() <= kBytesMax ? answer : std::string_view());
}

}  // namespace cluster::member
