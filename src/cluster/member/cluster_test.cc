// Whole members with the real engine, real files and links over loopback, all on one thread.
#include "cluster/member/cluster.h"

#include <array>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>

#include <gtest/gtest.h>

#include "async/deadline.h"
#include "async/testing.h"
#include "base/checked_clock.h"
#include "base/random.h"
#include "cluster/map/entries.h"
#include "net/listener.h"
#include "net/loopback_pair.h"
#include "raft/engine_testing.h"

namespace cluster::member {
namespace {

using async::Task;
using base::Errc;
using base::Result;
using raft::NodeId;

std::unique_ptr<net::TcpConnection> Connect(asio::io_context& context, int descriptor, net::DeadlineSweep* sweep) {
  net::TcpSocket socket(context.get_executor(), asio::ip::tcp::v4(), descriptor);
  return std::make_unique<net::TcpConnection>(std::move(socket), net::PeerAddress{}, sweep);
}

Task<std::string> ReadToEnd(net::TcpConnection* connection) {
  std::string all;
  std::array<char, 4096> buffer;
  for (;;) {
    const auto read = co_await connection->Read(buffer);
    if (!read) co_return all;
    all.append(buffer.data(), *read);
  }
}

std::string ReadAll(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

// A service that says whom it has heard, and how much.
Task<void> CountBytes(std::unique_ptr<net::TcpConnection> connection, std::string about) {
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
        .check_that_it_is_empty = []() -> Task<Result<>> { co_return Result<>(); },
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
  Result<std::unique_ptr<net::TcpConnection>> Serve(std::string about) {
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
  Result<Outcome> Set(TestNode& node, std::string value) {
    return async::RunTask(context_, node.member().Change(map::Set{.name = "motd", .value = std::move(value)}));
  }

  asio::io_context context_;
  const std::string folder_ = testing::TempDir() + "/cluster-" + base::RandomHex(8);
  std::uint32_t version_ = map::kNewestVersion;  // The cluster version of the nodes that Add() makes.
  std::vector<std::unique_ptr<TestNode>> nodes_;
};

TEST_F(ClusterTest, EachNodeMayChangeTheMapAndAllFollow) {
  Form(3);
  for (const auto& node : nodes_) {
    const std::string value = "from " + std::to_string(node->member().self().value());
    const auto set = Set(*node, value);
    ASSERT_TRUE(set && set->done);
    WaitUntil([&] { return Agree(3) && node->member().map().map().settings.at("motd") == value; });
  }
}

TEST_F(ClusterTest, AllHearAtOnceHowFarTheMapOfEachHasCome) {
  Form(3);
  for (const auto& node : nodes_) node->clock().Pause();  // No regular pulse is due from now on.
  for (int i = 0; i < 20; ++i) {
    ASSERT_TRUE(Set(*nodes_[0], std::to_string(i)).has_value());
    for (const auto& one : nodes_) {
      for (const auto& other : nodes_) {
        const Member& hears = one->member();
        WaitUntil([&] { return hears.FactsOf(other->member().self()).pulse->map_applied == hears.map().applied(); });
      }
    }
  }
  for (const auto& node : nodes_) node->clock().Resume();
}

TEST_F(ClusterTest, ANodeIsRefusedOnlyIfBothItsStreamAndItsRowInTheMapAreOld) {
  constexpr std::uint32_t kOldStream = peer::kStreamVersionOfCluster6 - 1;
  version_ = map::kOldestVersion - 1;
  Form(2);  // The map's versions are stale, as after an upgrade of all nodes at once.
  nodes_[1]->Stop();
  Member& member = nodes_[0]->member();
  const auto meet = [&](std::uint32_t stream) {
    const peer::Hello hello{.version = stream,
                            .cluster = member.cluster(),
                            .greeting = {.volume = raft::VolumeId(7), .starts = {{.number = 1}}}};
    return async::RunTask(context_, static_cast<LinksUser&>(member).Meet(NodeId(2), hello)).refusal;
  };
  EXPECT_EQ(meet(kOldStream),
            "node 2 runs a release that is too old for node 1; stop all nodes, and start each with the new release");
  EXPECT_TRUE(member.FactsOf(NodeId(2)).is_too_old);
  EXPECT_EQ(meet(peer::kStreamVersion), "");
  EXPECT_FALSE(member.FactsOf(NodeId(2)).is_too_old);

  const map::Describe upgraded{
      .node = NodeId(2), .addresses = {nodes_[1]->address()}, .zone = {}, .version = map::kOldestVersion};
  ASSERT_TRUE(async::RunTask(context_, member.Change(upgraded)).value().done.has_value());
  EXPECT_EQ(meet(kOldStream), "");
}

TEST_F(ClusterTest, ANodeThatWasAwayTakesUpWhatItMissed) {
  Form(3);
  nodes_[0]->Stop();
  const auto set = Set(*nodes_[1], "meanwhile");
  ASSERT_TRUE(set.has_value()) << set.error().message();
  nodes_[0]->Start();
  WaitUntil([&] { return Agree(3) && nodes_[0]->member().map().map().settings.contains("motd"); });
}

TEST_F(ClusterTest, ANodeKnowsTheWrongClocksOfThePastBeforeItHasAnythingElseThatItMissed) {
  Form(3);
  nodes_[0]->Stop();
  const base::WallTime stamp = nodes_[1]->clock().WallNow() - std::chrono::days(50);
  base::NotePeerTime(nodes_[1]->checked_clock(), stamp);
  base::NotePeerTime(nodes_[2]->checked_clock(), stamp);
  ASSERT_TRUE(Set(*nodes_[1], "meanwhile").has_value());
  nodes_[0]->Start();
  WaitUntil([&] { return nodes_[0]->member().map().map().settings.contains("motd"); });
  EXPECT_LT(base::AgeOf(nodes_[0]->checked_clock(), stamp), std::chrono::hours(1));
}

TEST_F(ClusterTest, AWrongClockThatOnlyOneNodeHasHeardReachesTheOthers) {
  Form(3);
  const base::WallTime stamp = nodes_[1]->clock().WallNow() - std::chrono::days(50);
  ASSERT_GT(base::AgeOf(nodes_[2]->checked_clock(), stamp), std::chrono::days(1));
  base::NotePeerTime(nodes_[1]->checked_clock(), stamp);
  WaitUntil([&] { return base::AgeOf(nodes_[2]->checked_clock(), stamp) < std::chrono::hours(1); });
}

TEST_F(ClusterTest, WithoutAMajorityNothingIsChangedAndWhoAsksHearsSo) {
  Form(3);
  nodes_[0]->Stop();
  nodes_[1]->Stop();
  const auto set = Set(*nodes_[2], "alone");
  ASSERT_FALSE(set.has_value());
  EXPECT_EQ(set.error().code(), Errc::kBusy);
  EXPECT_FALSE(nodes_[2]->member().map().map().settings.contains("motd"));
}

TEST_F(ClusterTest, AFileThatWasSetBackIsNeverTakenForTheNodesMemory) {
  Form(3);
  const std::string copy = nodes_[2]->file() + ".copy";
  std::filesystem::copy_file(nodes_[2]->file(), copy);
  const raft::VolumeId volume = ReadFile(ReadAll(copy))->memory.identity.volume;
  const raft::MemberId before = nodes_[2]->member().map().self();
  ASSERT_TRUE(Set(*nodes_[0], "after the copy").has_value());
  // The others must have heard that it wrote more than the copy has.
  const raft::Index newest = nodes_[0]->member().map().applied();
  WaitUntil([&] {
    const auto heard = [&](const auto& node) {
      const auto pulse = node->member().FactsOf(nodes_[2]->member().self()).pulse;
      return node == nodes_[2] || (pulse && pulse->map_applied >= newest);
    };
    return std::ranges::all_of(nodes_, heard);
  });
  nodes_[2]->Stop();
  std::filesystem::rename(copy, nodes_[2]->file());
  nodes_[2]->Start();
  WaitUntil([&] {
    const raft::MemberId now = nodes_[2]->member().map().self();
    return now != before && now != raft::MemberId() && Agree(3) && Voters() == 3;
  });
  // Wherever a crash had cut the file off: with the old copy it is the old volume, which the others know.
  const std::string bytes = ReadAll(nodes_[2]->file());
  EXPECT_NE(ReadFile(bytes)->memory.identity.volume, volume);
  for (std::size_t end = bytes.find("PHCM", 1); end != std::string::npos; end = bytes.find("PHCM", end + 1)) {
    const Memory memory = ReadFile(std::string_view(bytes).substr(0, end))->memory;
    EXPECT_TRUE(memory.identity.volume == volume || memory.copy.member != before) << "at byte " << end;
  }
}

TEST_F(ClusterTest, AMapThatGrewAndWasWrittenAnewComesToANodeThatJoins) {
  Form(1);
  for (int i = 0; i < 12; ++i) {
    ASSERT_TRUE(Set(*nodes_[0], std::string(120'000, static_cast<char>('a' + i))).has_value());
  }
  EXPECT_LT(std::filesystem::file_size(nodes_[0]->file()), 1'300'000U);
  const auto token = async::RunTask(context_, nodes_[0]->member().MakeToken());
  ASSERT_TRUE(async::RunTask(context_, Add().cluster().Join(nodes_[0]->address(), *token)).has_value());
  WaitUntil([&] { return Agree(2); });
}

TEST_F(ClusterTest, AClientAtAnyNodeIsServedByTheOneThatHasTheMailboxes) {
  Form(2);
  EXPECT_FALSE(nodes_[0]->cluster().PassesOn());
  const auto client = nodes_[1]->AcceptClient({.ip = "192.0.2.9", .port = 1});
  const std::string text(1'000'000, 'm');
  ASSERT_TRUE(async::RunTask(context_, client->Write(text)).has_value());
  client->EndWriting();
  EXPECT_EQ(async::RunTask(context_, ReadToEnd(client.get())), "smtp 192.0.2.9 said 1000000 bytes");
  // Without that node it hears nothing, and comes again.
  nodes_[0]->Stop();
  const auto early = nodes_[1]->AcceptClient({.ip = "192.0.2.9", .port = 2});
  EXPECT_EQ(async::RunTask(context_, ReadToEnd(early.get())), "");
}

TEST_F(ClusterTest, ATokenOfAnotherClusterOpensNothing) {
  Form(1);
  const auto foreign = peer::JoinToken{.secret = std::string(16, 's'), .authority = std::string(32, 'a')};
  const auto joined = async::RunTask(context_, Add().cluster().Join(nodes_[0]->address(), foreign));
  ASSERT_FALSE(joined.has_value());
  EXPECT_EQ(joined.error().code(), Errc::kDenied);
  EXPECT_EQ(nodes_[1]->cluster().member(), nullptr);
  EXPECT_FALSE(std::filesystem::exists(nodes_[1]->file()));
}

}  // namespace
}  // namespace cluster::member
