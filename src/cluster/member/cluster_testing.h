// For tests: whole members with the real engine, real files and links over loopback, all on one thread.
#pragma once

#include <algorithm>
#include <array>
#include <filesystem>
#include <functional>

#include <gtest/gtest.h>

#include "async/deadline.h"
#include "async/testing.h"
#include "base/checked_clock.h"
#include "base/random.h"
#include "cluster/map/entries.h"
#include "cluster/member/cluster.h"
#include "cluster/member/member.h"
#include "net/listener.h"
#include "net/loopback_pair.h"
#include "raft/engine_testing.h"

namespace cluster::member {

inline std::unique_ptr<net::TcpConnection> Connect(asio::io_context& context, int descriptor,
                                                   net::DeadlineSweep* sweep) {
  net::TcpSocket socket(context.get_executor(), asio::ip::tcp::v4(), descriptor);
  return std::make_unique<net::TcpConnection>(std::move(socket), net::PeerAddress{}, sweep);
}

inline async::Task<std::string> ReadToEnd(net::TcpConnection* connection) {
  std::string all;
  std::array<char, 4096> buffer;
  for (;;) {
    const auto read = co_await connection->Read(buffer);
    if (!read) co_return all;
    all.append(buffer.data(), *read);
  }
}

// A service that says whom it has heard, and how much.
inline async::Task<void> CountBytes(std::unique_ptr<net::TcpConnection> connection, std::string about) {
  const std::string all = co_await ReadToEnd(connection.get());
  const std::string answer = about + " said " + std::to_string(all.size()) + " bytes";
  base::Ignore(co_await connection->Write(answer));
}

class PausableClock final : public base::Clock {
 public:
  base::SteadyTime SteadyNow() const override { return paused_at_.value_or(real_.SteadyNow()); }
  base::WallTime WallNow() const override { return real_.WallNow(); }
  void Pause() { paused_at_ = real_.SteadyNow(); }
  void Resume() { paused_at_.reset(); }

 private:
  base::SystemClock real_;
  std::optional<base::SteadyTime> paused_at_;
};

// A node as far as a cluster knows it: its port, its file, and its part.
class TestNode {
 public:
  TestNode(asio::io_context& context, std::string file, std::uint32_t version)
      : context_(context),
        file_(std::move(file)),
        version_(version),
        sweep_(context.get_executor(), &clock_),
        services_(context.get_executor(), "services") {
    sweep_.Start();
    Start();
  }
  ~TestNode() {
    Stop();
    async::RunTask(context_, services_.Stop());
    async::RunTask(context_, sweep_.Stop());
  }

  void Start() {
    auto sockets = net::ListenSocket::Open({"127.0.0.1", port_}, 1);
    EXPECT_TRUE(sockets.has_value());
    port_ = sockets->front().address().port;
    cluster_ = std::make_unique<Cluster>(ClusterWorld{
        .executor = context_.get_executor(),
        .clock = &checked_clock_,
        .engine = POSTHORN_RAFT_ENGINE,
        .file = file_,
        .self = {.addresses = {address()}, .version = version_},
        .version = "test",
        .partitions = {.mailboxes = 8, .queues = 4},
        .serve_client = [this](const PassedClient& client) { return Serve(client.protocol + " " + client.address.ip); },
        .check_that_it_is_empty = []() -> async::Task<base::Result<>> { co_return base::Result<>(); },
        .clients_wait_max = std::chrono::milliseconds(200)});
    listener_ = std::make_unique<net::Listener>(
        context_.get_executor(), std::move(sockets->front()), &limit_, &sweep_,
        net::ListenerOptions{
            .session = [this](std::unique_ptr<net::Connection> c) { return cluster_->Serve(std::move(c)); },
            .protocol = "cluster"});
    listener_->Start();
    async::RunTask(context_, cluster_->Start());
  }
  void Stop() {
    if (cluster_ == nullptr) return;
    async::RunTask(context_, cluster_->Stop());
    async::RunTask(context_, listener_->Stop());
    listener_.reset();
    cluster_.reset();
  }

  // A client connects to this node's only service. Returns its end.
  std::unique_ptr<net::TcpConnection> AcceptClient(const net::PeerAddress& client) {
    const auto ends = net::LoopbackPair();
    EXPECT_TRUE(ends.has_value() && cluster_->PassesOn());
    cluster_->PassOn({.protocol = "smtp", .address = client}, ends->second, *limit_.Admit(client));
    return Connect(context_, ends->first, &sweep_);
  }

  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }
  const std::string& file() const { return file_; }
  Cluster& cluster() { return *cluster_; }
  PausableClock& clock() { return clock_; }
  const base::CheckedClock& checked_clock() const { return checked_clock_; }
  Member& member() { return *cluster_->member(); }

 private:
  base::Result<std::unique_ptr<net::TcpConnection>> Serve(std::string about) {
    const auto ends = net::LoopbackPair();
    EXPECT_TRUE(ends.has_value());
    services_.Spawn(CountBytes(Connect(context_, ends->second, &sweep_), std::move(about)));
    return Connect(context_, ends->first, &sweep_);
  }

  asio::io_context& context_;
  const std::string file_;
  const std::uint32_t version_;
  PausableClock clock_;
  base::CheckedClock checked_clock_{&clock_};
  net::DeadlineSweep sweep_;
  async::TaskGroup services_;
  net::ConnectionLimit limit_{{.connections_max = 100, .connections_per_client_max = 100}};
  std::uint16_t port_ = 0;
  std::unique_ptr<Cluster> cluster_;
  std::unique_ptr<net::Listener> listener_;
};

class ClusterTest : public raft::WithEngine {
 protected:
  ~ClusterTest() override {
    nodes_.clear();
    std::filesystem::remove_all(folder_);
  }

  TestNode& Add() {
    std::filesystem::create_directories(folder_);
    return *nodes_.emplace_back(
        std::make_unique<TestNode>(context_, folder_ + "/" + std::to_string(nodes_.size() + 1), version_));
  }
  // The first founds the cluster, the others join it.
  void Form(std::size_t count) {
    ASSERT_TRUE(async::RunTask(context_, Add().cluster().Found()).has_value());
    while (nodes_.size() < count) {
      const auto token = async::RunTask(context_, nodes_.front()->member().MakeToken());
      ASSERT_TRUE(token.has_value()) << token.error().message();
      const auto joined = async::RunTask(context_, Add().cluster().Join(nodes_.front()->address(), *token));
      ASSERT_TRUE(joined.has_value()) << joined.error().message();
    }
    WaitUntil([&] { return Agree(count) && Voters() == (count < 3 ? 1 : count); });
  }
  // All nodes have the same map, with so many nodes in it.
  bool Agree(std::size_t count) {
    const map::UserMap& first = nodes_.front()->member().map().map();
    return first.nodes.size() == count &&
           std::ranges::all_of(nodes_, [&](const auto& node) { return node->member().map().map() == first; });
  }
  // As all nodes have heard it. While they change, who voted alone is still needed: then 0.
  std::size_t Voters() {
    const raft::Members& first = nodes_.front()->member().map().members();
    const auto is_same = [&](const auto& node) { return node->member().map().members() == first; };
    return first.IsJoint() || !std::ranges::all_of(nodes_, is_same) ? 0 : first.voters.size();
  }

  void WaitUntil(const std::function<bool()>& condition) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(30);
    while (!condition()) {
      ASSERT_LT(std::chrono::steady_clock::now(), end) << "it did not come about";
      async::RunTask(context_, async::Sleep(std::chrono::milliseconds(10)));
    }
  }
  base::Result<Outcome> Set(TestNode& node, std::string value) {
    return async::RunTask(context_, node.member().Change(map::Set{.name = "motd", .value = std::move(value)}));
  }

  // Returns why node 1 refuses a hello of that stream version from node 2, or an empty text.
  std::string RefusalOfStream(std::uint32_t version) {
    Member& member = nodes_[0]->member();
    const peer::Hello hello{.version = version,
                            .cluster = member.cluster(),
                            .greeting = {.volume = raft::VolumeId(7), .starts = {{.number = 1}}}};
    return async::RunTask(context_, static_cast<LinksUser&>(member).Meet(raft::NodeId(2), hello)).refusal;
  }

  asio::io_context context_;
  const std::string folder_ = testing::TempDir() + "/cluster-" + base::RandomHex(8);
  std::uint32_t version_ = map::kNewestVersion;  // The cluster version of the nodes that Add() makes.
  std::vector<std::unique_ptr<TestNode>> nodes_;
};

}  // namespace cluster::member
