// CutNodes: the nodes that take part in one backup, as the node at which it runs reaches them.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "async/asio.h"
#include "async/side_by_side.h"
#include "backup/cut/calls.h"
#include "backup/cut/cut_host.h"
#include "backup/cut/frame_stream.h"
#include "base/result.h"

namespace backup {

// It has the lease of each of them, so no other backup can run at any of these nodes.
//
// Thread: the log's shard. Borrows the host. One call at a time to each node.
class CutNodes {
 public:
  explicit CutNodes(CutHost* host) : host_(host) {}

  // Takes the lease of each node that can be reached, unless it has that already.
  // Errors: kBusy (another backup is running), kUnsupported (a linked node refuses), kInvalid (this node cannot
  // take part in its cluster).
  async::Task<base::Result<>> Connect();
  // Ends all holds, pins and leases. Not during a call.
  void Disconnect();

  // 0 on a single node.
  std::uint32_t self() const;
  // Those that are connected, this one included.
  std::vector<std::uint32_t> List() const;
  // Why a node is not connected. Empty: it is.
  std::string ProblemOf(std::uint32_t node) const;

  // The reply to the call in `frame`. If the node is lost, or silent for `patience`, that is the error kClosed.
  async::Task<std::string> Call(std::uint32_t node, std::string frame, std::chrono::seconds patience);

  // Asks several nodes at once.
  template <class Call>
  using Replies = std::map<std::uint32_t, base::Result<typename Call::Reply>>;
  template <class Call>
  async::Task<Replies<Call>> CallEach(std::map<std::uint32_t, Call> calls, std::chrono::seconds patience) {
    Replies<Call> replies;
    std::vector<async::Task<void>> tasks;
    tasks.reserve(calls.size());
    for (const auto& [node, one] : calls) {
      tasks.push_back(CallInto<Call>(node, call::EncodeCall(node, one), patience, &replies[node]));
    }
    co_await async::SideBySide(std::move(tasks));
    co_return replies;
  }
  template <class Call>
  async::Task<Replies<Call>> CallAll(const Call& call, std::chrono::seconds patience) {
    std::map<std::uint32_t, Call> calls;
    for (const std::uint32_t node : List()) calls.emplace(node, call);
    return CallEach(std::move(calls), patience);
  }

 private:
  template <class Asked>
  async::Task<void> CallInto(std::uint32_t node, std::string frame, std::chrono::seconds patience,
                             base::Result<typename Asked::Reply>* reply) {
    *reply = call::DecodeReply<Asked>(co_await Call(node, std::move(frame), patience));
  }
  async::Task<base::Result<>> ConnectTo(std::uint32_t node);
  // Errors: kClosed (it cannot be reached), and those of Connect().
  async::Task<base::Result<std::unique_ptr<FrameStream>>> Open(std::uint32_t node);

  CutHost* const host_;
  CutHost::Lease lease_;
  std::map<std::uint32_t, std::unique_ptr<FrameStream>> peers_;
  std::set<std::uint32_t> dropped_;  // These were lost during a call, and have not been connected again.
};

}  // namespace backup
