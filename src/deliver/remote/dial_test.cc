#include "deliver/remote/dial.h"

#include <filesystem>

#include <boost/asio/ip/tcp.hpp>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "async/testing.h"

namespace deliver {
namespace {

using Acceptor = asio::basic_socket_acceptor<asio::ip::tcp, async::Executor>;

TEST(SourceAddressOf, IsTheConfiguredOneOrThatOfTheRoute) {
  EXPECT_EQ(SourceAddressOf({.source_v4 = "192.0.2.7"}, "198.51.100.1"), "192.0.2.7");
  EXPECT_EQ(SourceAddressOf({.source_v4 = "192.0.2.7"}, "127.0.0.1"), "127.0.0.1");
  EXPECT_EQ(SourceAddressOf({}, ""), "");
}

class DialTest : public ::testing::Test {
 protected:
  DialTest() : sweep_(context_.get_executor(), &clock_) {}

  auto DialTo(Endpoint endpoint, DialOptions options = {}) {
    const Dial dial = DialNetwork(&sweep_, std::move(options));
    return async::RunTask(context_, dial(std::move(endpoint)));
  }
  Acceptor Listen() {
    Acceptor acceptor(context_.get_executor());
    acceptor.open(asio::ip::tcp::v4());
    acceptor.bind({asio::ip::address_v4::loopback(), 0});
    acceptor.listen();
    return acceptor;
  }

  asio::io_context context_;
  base::SimClock clock_;
  net::DeadlineSweep sweep_;
};

TEST_F(DialTest, ReachesAServerByItsAddress) {
  const Acceptor acceptor = Listen();
  // The source of the other family is of no use here, and does no harm.
  const auto connected = DialTo({"mx.test", "127.0.0.1", acceptor.local_endpoint().port()}, {.source_v6 = "::1"});
  ASSERT_TRUE(connected.has_value()) << connected.error().message();
  EXPECT_EQ((*connected)->peer().ip, "127.0.0.1");
}

TEST_F(DialTest, ComesFromTheAddressThatItIsGivenButNotToLoopback) {
  Acceptor acceptor = Listen();
  const std::uint16_t port = acceptor.local_endpoint().port();
  const auto from = [&](std::string source) {
    const auto connected = DialTo({"mx.test", "127.0.0.1", port}, {.source_v4 = std::move(source)});
    EXPECT_TRUE(connected.has_value()) << connected.error().message();
    return acceptor.accept().remote_endpoint().address().to_string();
  };
  EXPECT_EQ(from("127.0.0.7"), "127.0.0.7");
  // It is not even one of this machine.
  EXPECT_EQ(from("192.0.2.1"), "127.0.0.1");
}

TEST_F(DialTest, ReachesAServerByItsSocket) {
  char name[] = "/tmp/posthorn_dial_XXXXXX";
  const std::string folder = ::mkdtemp(name);
  const std::string path = folder + "/lmtp";
  EXPECT_EQ(DialTo({path, "", 0}).error().code(), base::Errc::kNotFound);
  const int listening = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, path.size());
  ASSERT_EQ(::bind(listening, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
  ASSERT_EQ(::listen(listening, 1), 0);
  EXPECT_TRUE(DialTo({path, "", 0}).has_value());
  ::close(listening);
  std::filesystem::remove_all(folder);
}

TEST_F(DialTest, SaysThatNobodyListens) {
  const std::uint16_t port = Listen().local_endpoint().port();  // Closed again.
  EXPECT_EQ(DialTo({"mx.test", "127.0.0.1", port}).error().code(), base::Errc::kClosed);
}

}  // namespace
}  // namespace deliver
