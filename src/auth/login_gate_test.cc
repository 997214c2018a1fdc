#include "auth/login_gate.h"

#include <memory>
#include <string>

#include <gtest/gtest.h>

#include "auth/testing.h"
#include "base/clock.h"
#include "net/memory_connection.h"

namespace auth {
namespace {

std::string& LastLine() {
  static std::string line;
  return line;
}

class LoginGateTest : public testing::Test {
 protected:
  LoginGateTest() {
    base::SetLogSink([](std::string_view line) { LastLine() = line; });
    base::SetLogLevel(base::LogLevel::kInfo);
  }
  ~LoginGateTest() override { base::SetLogSink(nullptr); }

  std::unique_ptr<net::Connection> Connect(std::string ip, bool is_loopback) {
    return net::MemoryConnection::MakePair(context_.get_executor(), &sweep_,
                                           {.client = {.ip = std::move(ip), .port = 1, .is_loopback = is_loopback}})
        .server;
  }

  asio::io_context context_;
  base::SimClock clock_;
  net::DeadlineSweep sweep_{context_.get_executor(), &clock_};
};

TEST_F(LoginGateTest, APasswordTravelsInTheClearWithinThisMachineOnlyIfAtAll) {
  EXPECT_TRUE(MayLogIn(*Connect("127.0.0.1", true), true));
  EXPECT_FALSE(MayLogIn(*Connect("127.0.0.1", true), false));
  EXPECT_FALSE(MayLogIn(*Connect("192.0.2.1", false), true));
}

// What packaging/fail2ban looks for, in every protocol.
TEST_F(LoginGateTest, ARefusalIsOneKindOfLineWhateverTheProtocol) {
  const auto connection = Connect("192.0.2.1", false);
  MapDirectory directory;
  const Authenticator authenticator(&directory, &clock_, {});
  const struct {
    base::Errc code;
    LoginRefusal refusal;
    std::string_view reason;
  } rows[] = {
      {base::Errc::kDenied, LoginRefusal::kWrong, "\"the address or the password is wrong\""},
      {base::Errc::kNotFound, LoginRefusal::kWrong, "\"the address or the password is wrong\""},
      {base::Errc::kInvalid, LoginRefusal::kMalformed, "why"},
      {base::Errc::kBusy, LoginRefusal::kNotNow, "why"},
      {base::Errc::kIo, LoginRefusal::kNotNow, "why"},
  };
  for (const auto& row : rows) {
    EXPECT_EQ(LogRefusal(authenticator, "imap", "alice x", *connection, base::Error(row.code, "why")), row.refusal);
    EXPECT_EQ(LastLine(),
              "login_failed protocol=imap account=unknown client=192.0.2.1 reason=" + std::string(row.reason));
  }
}

TEST_F(LoginGateTest, ALoginTellsWhoAndHow) {
  const auto connection = Connect("192.0.2.1", false);
  LogLogin("pop3", "alice@example.test", *connection);
  EXPECT_EQ(LastLine(), "login protocol=pop3 account=alice@example.test client=192.0.2.1 tls=none");
  LogLogin("smtp", "alice@example.test", *connection, base::LogField("mechanism", "PLAIN"));
  EXPECT_TRUE(LastLine().ends_with(" tls=none mechanism=PLAIN")) << LastLine();
}

}  // namespace
}  // namespace auth
