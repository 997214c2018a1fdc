#include "cluster/peer/link.h"

#include <algorithm>
#include <optional>

#include <gtest/gtest.h>

#include "async/task_group.h"
#include "async/testing.h"
#include "cluster/peer/join_token.h"
#include "net/memory_connection.h"

namespace cluster::peer {
namespace {

using async::Task;
using base::Errc;
using base::Result;

constexpr std::uint64_t kCluster = 7;

Identity IdentityOf(const Authority& authority, std::uint32_t number) {
  const KeyRequest made = MakeKeyRequest();
  return {.certificate = *authority.Certify(made.request, raft::NodeId(number)),
          .key = made.key,
          .authority = authority.certificate()};
}

// Reads all that comes at once, unless it is told to be slow.
class TestNode : public LinkUser {
 public:
  Hello OurHello() override { return {.cluster = cluster, .greeting = {}}; }
  Task<Verdict> Meet(raft::NodeId node, Hello) override {
    met = node;
    co_return verdict;
  }
  Task<JoinAnswer> Admit(JoinRequest request) override {
    if (!authority) co_return JoinAnswer{.refusal = "this token was used"};
    co_return JoinAnswer{.cluster = cluster,
                         .node = raft::NodeId(2),
                         .certificate = *authority->Certify(request.certificate_request, raft::NodeId(2)),
                         .authority = authority->certificate()};
  }
  void Take(Event event) override {
    if (auto* const message = std::get_if<MessageCame>(&event)) messages.push_back(message->bytes);
    if (auto* const data = std::get_if<DataCame>(&event)) {
      bytes[data->channel] += data->bytes;
      if (!is_slow) link->Consumed(data->channel, data->bytes.size());
    }
    if (auto* const ended = std::get_if<ChannelEnded>(&event)) link->End(ended->channel);
  }

  std::uint64_t cluster = kCluster;
  Verdict verdict;
  std::optional<Authority> authority;  // With it strangers may join.
  bool is_slow = false;
  Link* link = nullptr;
  raft::NodeId met;
  std::vector<std::string> messages;
  std::map<ChannelId, std::string> bytes;
};

class LinkTest : public testing::Test {
 protected:
  LinkTest() : sweep_(context_.get_executor(), &clock_), tasks_(context_.get_executor(), "test") {}
  ~LinkTest() override { async::RunTask(context_, tasks_.Stop()); }

  // Node 2 connects to node 1.
  void Connect(raft::NodeId expected = raft::NodeId(1)) {
    auto pair =
        net::MemoryConnection::MakePair(context_.get_executor(), &sweep_, {.piece_bytes_max = piece_bytes_max_});
    client_.emplace(context_.get_executor(), std::move(pair.client), *second_, Side::kConnected, expected, at_client_);
    server_.emplace(context_.get_executor(), std::move(pair.server), *first_, Side::kAccepted, raft::NodeId(),
                    at_server_);
    at_client_.link = &*client_;
    at_server_.link = &*server_;
    tasks_.Spawn(Keep(client_->Run(), &client_end_));
    tasks_.Spawn(Keep(server_->Run(), &server_end_));
    Settle();
  }
  static Task<void> Keep(Task<Result<>> task, std::optional<Result<>>* end) { *end = co_await std::move(task); }
  static Task<void> Send(Link* link, ChannelId channel, std::string text, std::optional<Result<>>* end) {
    *end = co_await link->Write(channel, text);
    link->End(channel);
  }
  // Until nothing is left to be done.
  void Settle() {
    do {
      context_.restart();
    } while (context_.poll() > 0);
  }

  std::size_t piece_bytes_max_ = 1000;
  asio::io_context context_;
  base::SimClock clock_;
  net::DeadlineSweep sweep_;
  async::TaskGroup tasks_;
  const Authority authority_ = Authority::Make(kCluster);
  const std::unique_ptr<Credentials> first_ = *Credentials::OfNode(IdentityOf(authority_, 1));
  const std::unique_ptr<Credentials> second_ = *Credentials::OfNode(IdentityOf(authority_, 2));
  TestNode at_client_;
  TestNode at_server_;
  std::optional<Link> client_;
  std::optional<Link> server_;
  std::optional<Result<>> client_end_;
  std::optional<Result<>> server_end_;
};

TEST_F(LinkTest, CarriesMessagesAndBodiesBetweenNodesThatWelcomeEachOther) {
  Connect();
  ASSERT_TRUE(client_->IsOpen() && server_->IsOpen());
  EXPECT_EQ(at_client_.met, raft::NodeId(1));
  EXPECT_EQ(at_server_.met, raft::NodeId(2));
  const ChannelId body = *client_->Open(ChannelClass::kBody);
  const std::string text(1'000'000, 'm');
  std::optional<Result<>> end;
  tasks_.Spawn(Send(&*client_, body, text, &end));
  ASSERT_TRUE(server_->Post("vote?").has_value());
  Settle();
  ASSERT_TRUE(end && end->has_value());
  EXPECT_TRUE(at_server_.bytes[body] == text);
  EXPECT_EQ(at_client_.messages, std::vector<std::string>{"vote?"});
}

TEST_F(LinkTest, ABodyThatNobodyReadsHoldsUpNoMessage) {
  Connect();
  at_server_.is_slow = true;
  const ChannelId body = *client_->Open(ChannelClass::kBody);
  std::optional<Result<>> end;
  tasks_.Spawn(Send(&*client_, body, std::string(5'000'000, 'm'), &end));
  Settle();
  EXPECT_FALSE(end);
  ASSERT_TRUE(client_->Post("heartbeat").has_value());
  Settle();
  EXPECT_EQ(at_server_.messages, std::vector<std::string>{"heartbeat"});
  // And whoever waits hears of the end.
  server_->Close();
  Settle();
  ASSERT_TRUE(end && client_end_ && server_end_);
  EXPECT_EQ(end->error().code(), Errc::kClosed);
  EXPECT_EQ(client_end_->error().code(), Errc::kClosed);
  EXPECT_FALSE(client_->Post("heartbeat").has_value());
}

TEST_F(LinkTest, NothingIsExchangedWithANodeThatIsNotWelcome) {
  at_server_.verdict = {.refusal = "your volume was set back", .was_set_back = true};
  Connect();
  ASSERT_TRUE(client_end_ && server_end_);
  EXPECT_NE(client_end_->error().message().find("your volume was set back"), std::string::npos);
  EXPECT_EQ(server_end_->error().code(), Errc::kDenied);
  EXPECT_FALSE(client_->IsOpen() || server_->IsOpen());
}

TEST_F(LinkTest, ANodeOfAnotherClusterAndAnotherNodeThanExpectedAreRefused) {
  at_client_.cluster = 8;
  Connect();
  EXPECT_EQ(server_end_->error().message(), "this is another cluster");
  at_client_.cluster = kCluster;
  client_end_.reset();
  server_end_.reset();
  Connect(raft::NodeId(3));
  ASSERT_TRUE(client_end_);
  EXPECT_EQ(client_end_->error().message(), "node 1 answers at the address of node 3");
}

TEST_F(LinkTest, ASilentNodeIsGivenUp) {
  Connect();
  clock_.Advance(std::chrono::seconds(7));
  sweep_.Tick();
  Settle();
  ASSERT_TRUE(client_end_ && server_end_);
  EXPECT_FALSE(client_->IsOpen() || server_->IsOpen());
}

class JoinTest : public LinkTest {
 protected:
  static Task<void> Ask(std::unique_ptr<net::Connection> connection, std::string authority, std::string request,
                        std::optional<Result<JoinAnswer>>* answer) {
    *answer = co_await Join(std::move(connection), std::move(authority),
                            {.secret = "s", .certificate_request = request, .addresses = {"192.0.2.1:7770"}});
  }
  Result<JoinAnswer> JoinWith(const std::string& authority, const std::string& request) {
    auto pair = net::MemoryConnection::MakePair(context_.get_executor(), &sweep_);
    server_.emplace(context_.get_executor(), std::move(pair.server), *first_, Side::kAccepted, raft::NodeId(),
                    at_server_);
    std::optional<Result<JoinAnswer>> answer;
    server_end_.reset();
    tasks_.Spawn(Keep(server_->Run(), &server_end_));
    tasks_.Spawn(Ask(std::move(pair.client), authority, request, &answer));
    Settle();
    EXPECT_TRUE(answer && server_end_);
    return answer ? *answer : base::Error(Errc::kTimeout, "no answer");
  }
};

TEST_F(JoinTest, AStrangerGetsItsCertificateAndIsANodeWithIt) {
  at_server_.authority = authority_;
  const JoinToken token = *JoinToken::Make(authority_.certificate());
  const KeyRequest made = MakeKeyRequest();
  const Result<JoinAnswer> answer = JoinWith(token.authority, made.request);
  ASSERT_TRUE(answer.has_value()) << answer.error().message();
  EXPECT_EQ(answer->node, raft::NodeId(2));
  EXPECT_TRUE(Credentials::OfNode({.certificate = answer->certificate, .key = made.key, .authority = answer->authority})
                  .has_value());
  EXPECT_EQ(at_server_.met, raft::NodeId());  // It was no link.
}

TEST_F(JoinTest, WithoutAGoodTokenAStrangerHearsWhyAndNothingElse) {
  const JoinToken token = *JoinToken::Make(authority_.certificate());
  const Result<JoinAnswer> refused = JoinWith(token.authority, MakeKeyRequest().request);
  ASSERT_FALSE(refused.has_value());
  EXPECT_EQ(refused.error().message(), "this token was used");
  // One for another cluster: the stranger itself goes no further.
  const Result<JoinAnswer> wrong = JoinWith(std::string(32, 'x'), MakeKeyRequest().request);
  ASSERT_FALSE(wrong.has_value());
  EXPECT_EQ(wrong.error().code(), Errc::kDenied);
}

}  // namespace
}  // namespace cluster::peer
