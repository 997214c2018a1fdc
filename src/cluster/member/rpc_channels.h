// RpcChannels: many questions to another node at once, over one channel of the link to it. docs/format/rpc.md
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/result.h"
#include "cluster/member/item_stream.h"
#include "cluster/member/peer_links.h"

namespace cluster::member {

// A question of PeerLinks is a channel, of which a link has few. These are for mail: there may be as many as sessions,
// and all that come in one turn of the loop share a write. Answers come in any order.
//
// Thread: one shard. Stop() before destruction.
class RpcChannels {
 public:
  static constexpr std::size_t kOpenMax = 100'000;                 // At one node.
  static constexpr std::size_t kBytesMax = ItemStream::kBytesMax;  // Of a question or an answer.
  static constexpr std::chrono::seconds kAnswerMax{60};

  // Gives a new conversation with that node.
  using Open = std::function<base::Result<std::shared_ptr<PeerSession>>(raft::NodeId node)>;
  using Answer = std::function<async::Task<std::string>(std::string question)>;

  RpcChannels(async::Executor executor, Open open, Answer answer);
  ~RpcChannels();
  async::Task<void> Stop();

  // Not cancellable: a change goes on whether or not somebody waits. Errors: kBusy (it was not sent); kClosed (the link
  // has ended), kTimeout.
  async::Task<base::Result<std::string>> Ask(raft::NodeId node, std::string question);
  // Answers what comes in a conversation that another node has begun. Returns when that is over.
  async::Task<void> Serve(std::shared_ptr<PeerSession> session);
  // Ends all those conversations.
  void HangUp();

 private:
  struct Asking;

  async::Task<void> Run(raft::NodeId node, std::shared_ptr<Asking> asking);
  async::Task<void> TakeAnswers(Asking* asking);
  async::Task<void> Expire(Asking* asking);
  async::Task<void> TakeQuestions(ItemStream* wire, async::TaskGroup* answering);
  async::Task<void> AnswerOne(ItemStream* wire, std::uint64_t number, std::string question);

  const async::Executor executor_;
  const Open open_;
  const Answer answer_;
  std::map<raft::NodeId, std::shared_ptr<Asking>> asking_;  // Shared with the task that runs each.
  std::set<ItemStream*> served_;                            // In the frames of Serve().
  bool is_stopping_ = false;
  async::TaskGroup tasks_;
};

}  // namespace cluster::member
