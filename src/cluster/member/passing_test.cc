// How a connection that was passed on ends tells the node that serves it whether its last 250 has arrived.
#include "cluster/member/passing.h"

#include <utility>

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "async/notifier.h"
#include "async/task_group.h"
#include "async/testing.h"
#include "net/loopback_pair.h"

namespace cluster::member {
namespace {

// Says nothing, and notes how it was ended.
class SilentSession final : public PeerSession {
 public:
  explicit SilentSession(async::Executor executor) : closed_(executor) {}

  async::Task<base::Result<std::string>> Read() override {
    is_read = true;
    while (!is_closed) co_await closed_.Wait();
    co_return base::Error(base::Errc::kIo, "broken off");
  }
  async::Task<base::Result<>> Write(std::string_view) override { co_return base::Result<>(); }
  void End() override { has_ended = has_ended || !is_closed; }
  void Close() override {
    is_closed = true;
    closed_.NotifyAll();
  }

  bool is_read = false;
  bool has_ended = false;  // In good order.
  bool is_closed = false;

 private:
  async::Notifier closed_;
};

class CarryTest : public testing::Test {
 protected:
  void SetUp() override {
    const auto [ours, theirs] = net::LoopbackPair().value();
    client_ = theirs;
    net::TcpSocket socket(context_.get_executor(), asio::ip::tcp::v4(), ours);
    tasks_.Spawn(Carry(std::make_unique<net::TcpConnection>(std::move(socket), net::PeerAddress(), &sweep_), session_));
    while (!session_->is_read) context_.run_one();
  }
  void TearDown() override {
    async::RunTask(context_, tasks_.Stop());
    async::RunTask(context_, sweep_.Stop());
    if (client_ >= 0) ::close(client_);
  }
  void Leave() {
    ::close(std::exchange(client_, -1));
    while (!session_->has_ended && !session_->is_closed) context_.run_one();
  }

  asio::io_context context_{1};
  base::SimClock clock_;
  net::DeadlineSweep sweep_{context_.get_executor(), &clock_};
  async::TaskGroup tasks_{context_.get_executor(), "carry"};
  std::shared_ptr<SilentSession> session_ = std::make_shared<SilentSession>(context_.get_executor());
  int client_ = -1;
};

TEST_F(CarryTest, AClientThatClosesEndsTheSessionInGoodOrder) {
  Leave();
  EXPECT_TRUE(session_->has_ended);
}

TEST_F(CarryTest, AClientThatResetsBreaksItOff) {
  const linger at_once{.l_onoff = 1, .l_linger = 0};
  ASSERT_EQ(::setsockopt(client_, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once), 0);
  Leave();
  EXPECT_FALSE(session_->has_ended);
}

TEST_F(CarryTest, ANodeThatStopsBreaksItOffAtOnce) {
  async::RunTask(context_, tasks_.Stop());
  EXPECT_TRUE(session_->is_closed);
  EXPECT_FALSE(session_->has_ended);
}

}  // namespace
}  // namespace cluster::member
