#include "backup/cut/cut_nodes.h"

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "async/deadline.h"
#include "cluster/member/cluster.h"

namespace backup {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::chrono::seconds kOpeningPatience{10};
// By then the link of a node that refused because it was stopping has closed.
constexpr std::chrono::milliseconds kBetweenBackupOffers{500};

Task<Result<std::string>> ExchangeFrames(FrameStream* stream, std::string frame) {
  CO_RETURN_IF_ERROR(co_await stream->Write(std::move(frame)));
  co_return co_await stream->Read();
}

}  // namespace

std::uint32_t CutNodes::self() const {
  const cluster::member::Member* const member = host_->world().cluster->member();
  return member == nullptr ? 0 : member->self().value();
}

std::vector<std::uint32_t> CutNodes::List() const {
  std::vector<std::uint32_t> nodes;
  if (lease_ != nullptr) nodes.push_back(self());
  for (const auto& [node, stream] : peers_) nodes.push_back(node);
  return nodes;
}

Task<Result<>> CutNodes::Connect() {
  const cluster::member::Cluster* const cluster = host_->world().cluster;
  if (cluster->member() == nullptr && (cluster->PassesOn() || host_->world().replicas() != nullptr))
    co_return Error(Errc::kInvalid, "this node takes no part in its cluster now; see `posthorn cluster status`");
  // In the order of their numbers, so that one of two backups that begin together gets them all. A removed node counts
  // too, because it votes and may lead until its replicas have moved.
  std::vector<std::uint32_t> nodes;
  if (cluster->member() != nullptr) {
    for (const auto& [id, row] : cluster->member()->map().map().nodes) nodes.push_back(id.value());
  }
  nodes.push_back(self());
  for (const std::uint32_t node : nodes) {
    if (Result<> connected = co_await ConnectTo(node); !connected) {
      Disconnect();
      co_return connected;
    }
  }
  co_return Result<>();
}

Task<Result<>> CutNodes::ConnectTo(std::uint32_t node) {
  if (node == self()) {
    if (lease_ != nullptr) co_return Result<>();
    ASSIGN_OR_CO_RETURN(lease_, co_await host_->TakeLease());
    co_return Result<>();
  }
  if (peers_.contains(node)) co_return Result<>();
  auto opened = co_await async::WithDeadline(Open(node), kOpeningPatience);
  if (!opened || (!*opened && opened->error().code() == Errc::kClosed)) co_return Result<>();
  // It is still stuck in that call, so the lease that it refuses is this backup's own.
  if (!*opened && opened->error().code() == Errc::kBusy && dropped_.contains(node)) co_return Result<>();
  ASSIGN_OR_CO_RETURN(std::unique_ptr<FrameStream> stream, *std::move(opened));
  dropped_.erase(node);
  peers_.emplace(node, std::move(stream));
  co_return Result<>();
}

Task<Result<std::unique_ptr<FrameStream>>> CutNodes::Open(std::uint32_t node) {
  cluster::member::Cluster* const cluster = host_->world().cluster;
  const raft::NodeId id(node);
  const auto is_refusal = [cluster, id](const Result<cluster::member::Reached>& reached) {
    return !reached && reached.error().code() == Errc::kClosed && cluster->member()->IsLinkedTo(id);
  };
  const cluster::member::PassedClient client{.protocol = call::kProtocol, .address = {}};
  Result<cluster::member::Reached> reached = co_await cluster->Offer(id, client);
  if (is_refusal(reached)) {
    co_await async::Sleep(kBetweenBackupOffers);
    reached = co_await cluster->Offer(id, client);
  }
  if (is_refusal(reached))
    co_return Error(Errc::kUnsupported,
                    fmt::format("node {} refuses to take part in the backup; check its log, and try again", node));
  if (!reached) co_return Error(Errc::kClosed, reached.error().message());
  auto stream = std::make_unique<FrameStream>(std::move(reached->session), std::move(reached->said));
  const Result<std::string> greeting = co_await stream->Read();
  if (!greeting) co_return Error(Errc::kClosed, greeting.error().message());
  CO_RETURN_IF_ERROR(call::DecodeReply<call::Greeting>(*greeting));
  co_return stream;
}

void CutNodes::Disconnect() {
  peers_.clear();
  dropped_.clear();
  lease_.reset();
}

std::string CutNodes::ProblemOf(std::uint32_t node) const {
  if (node == self() || peers_.contains(node)) return {};
  return host_->world().cluster->member()->IsLinkedTo(raft::NodeId(node)) ? "it does not answer"
                                                                          : "it cannot be reached";
}

Task<std::string> CutNodes::Call(std::uint32_t node, std::string frame, std::chrono::seconds patience) {
  // A cut of a single node stays readable if the node founds a cluster meanwhile.
  if (lease_ != nullptr && (node == self() || node == 0)) co_return co_await host_->Answer(std::move(frame));
  if (const auto peer = peers_.find(node); peer != peers_.end()) {
    auto reply = co_await async::WithDeadline(ExchangeFrames(peer->second.get(), std::move(frame)), patience);
    if (reply && *reply) co_return **std::move(reply);
    peers_.erase(node);
    dropped_.insert(node);
  }
  const std::string reason =
      lease_ == nullptr ? "the backup was silent for too long" : fmt::format("node {} was lost", node);
  co_return call::EncodeRefusal(Error(Errc::kClosed, "the cut was given up, because " + reason));
}

}  // namespace backup
