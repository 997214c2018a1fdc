#include "front/owners/mesh.h"

#include <chrono>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "async/deadline.h"
#include "async/side_by_side.h"

namespace front {

using async::Task;

namespace {

Task<void> AwaitPong(std::shared_ptr<Talk> talk, std::chrono::milliseconds most) {
  base::Ignore(co_await async::WithDeadline(AskIn<word::Pong>(std::move(talk), word::Ping{}), most));
}

}  // namespace

Task<void> Mesh::KeepConnecting() {
  for (;;) {
    for (const gateway::NodeNumber node : world_.nodes()) {
      if (talks_.try_emplace(node).second) tasks_.Spawn(Connect(node));
    }
    co_await async::Sleep(world_.retry_every);
  }
}

Task<void> Mesh::Connect(gateway::NodeNumber node) {
  base::Result<cluster::member::Reached> reached = co_await world_.reach(node);
  // It ends with its talk, and has to wait for its writer then.
  co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
  if (reached && tasks_.stopping()) reached->session->Close();
  if (!reached || tasks_.stopping()) {
    talks_.erase(node);
    co_return;
  }
  const auto talk = std::make_shared<Talk>(world_.executor, std::move(reached->session), std::move(reached->said));
  talks_[node] = talk;
  async::TaskGroup writing(world_.executor, "words to a node");
  writing.Spawn(talk->KeepWriting());
  world_.on_opened(talk.get());
  while (const std::optional<Talk::Heard> heard = co_await talk->Next()) world_.on_word(talk, *heard);
  talks_.erase(node);
  world_.on_closed();
  co_await writing.Stop();
}

std::shared_ptr<Talk> Mesh::TalkTo(gateway::NodeNumber node) const {
  const auto found = talks_.find(node);
  return found == talks_.end() ? nullptr : found->second;
}

void Mesh::SayToAll(const Word& word) {
  for (const auto& [node, talk] : talks_) {
    if (talk != nullptr) talk->Say(word);
  }
}

Task<void> Mesh::Flush(std::chrono::milliseconds most) {
  std::vector<Task<void>> pings;
  pings.reserve(talks_.size());
  for (const auto& [node, talk] : talks_) pings.push_back(AwaitPong(talk, most));
  if (!pings.empty()) co_await async::SideBySide(std::move(pings));
}

Task<void> Mesh::Stop() {
  for (const auto& [node, talk] : talks_) {
    if (talk != nullptr) talk->Close();
  }
  co_await tasks_.Stop();
}

}  // namespace front
