// For tests: a client whose node leads all partitions but one. Calls for that one travel, and end in the same store.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "async/deadline.h"
#include "async/notifier.h"
#include "gateway/client.h"
#include "gateway/router.h"
#include "store/testing.h"

namespace gateway {

// Borrows node and queue.
class FarPartition {
 public:
  // The partition of that address.
  FarPartition(store::TestNode* node, queue::MailQueue* queue, std::string_view address)
      : node_(node), queue_(queue), partition_(node->store().PartitionOf(address)) {
    SetLeader(kFar);
  }
  ~FarPartition() {
    node_->Run(near_.Stop());
    node_->Run(far_.Stop());
  }

  Client* client() { return &client_; }
  void SetLeader(NodeNumber leader, bool has_copy = false) { near_.leaders().Set(partition_, leader, has_copy); }
  // As when the node is cut off for a moment.
  void EndEra() {
    near_.leaders().SetServes(false);
    near_.leaders().SetServes(true);
  }
  // Meanwhile questions wait.
  void SetStalls(bool stalls) {
    stalls_ = stalls;
    changed_.NotifyAll();
  }
  void AwaitStalled(int questions) {
    while (stalled_ < questions) node_->Run(async::Sleep(std::chrono::milliseconds(1)));
  }
  // Of all questions that have come, so many had to wait.
  int stalled() const { return stalled_; }

  static constexpr NodeNumber kFar{2};
  std::optional<base::Error> refusal;  // Of each call.
  // The leader dies at the next question, and nobody takes its place.
  enum class Death : std::uint8_t { kNone, kBeforeItActs, kBeforeItAnswers };
  Death death = Death::kNone;

 private:
  Router::World WorldWith(gateway::Send send) const {
    return {node_->executor(), &node_->log(), &node_->store(), &node_->clock(), std::move(send), queue_};
  }
  async::Task<base::Result<std::string>> Send(std::string question) {
    if (stalls_) stalled_ += 1;
    while (stalls_) co_await changed_.Wait();
    if (refusal) co_return Refusal(*refusal);
    const Death now = std::exchange(death, Death::kNone);
    std::string answer;
    if (now != Death::kBeforeItActs) answer = co_await far_.server().Answer(std::move(question));
    if (now == Death::kNone) co_return answer;
    SetLeader(kNobody);
    near_.leaders().SetServes(false);  // Else the call would wait for a successor.
    co_return base::Error(base::Errc::kClosed, "the link has ended");
  }

  store::TestNode* const node_;
  queue::MailQueue* const queue_;
  const replog::PartitionId partition_;
  Router near_{WorldWith([this](NodeNumber, std::string question) { return Send(std::move(question)); })};
  Router far_{WorldWith(nullptr)};
  Client client_{{node_->executor(), &node_->log(), &node_->store(), queue_, &near_}};
  async::Notifier changed_{node_->executor()};
  bool stalls_ = false;
  int stalled_ = 0;
};

}  // namespace gateway
