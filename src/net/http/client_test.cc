#include "net/http/client.h"

#include <cstdlib>
#include <filesystem>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/task_group.h"
#include "async/testing.h"
#include "net/connector.h"
#include "net/http/https.h"
#include "net/http/server.h"
#include "net/http/testing.h"
#include "net/listener.h"
#include "net/memory_connection.h"
#include "net/resolver_testing.h"
#include "net/self_signed.h"

namespace net::http {
namespace {

class HttpClientTest : public testing::Test {
 protected:
  // The server has sent `response`, and then keeps the connection open.
  base::Result<Response> Ask(Request request, std::string_view response) {
    const auto pair = MemoryConnection::MakePair(context_.get_executor(), &sweep_);
    EXPECT_EQ(pair.server->TryWrite(response), response.size());
    auto result = async::RunTask(context_, Send(pair.client.get(), std::move(request), {.body_bytes_max = 10}));
    pair.client->Close();
    sent_ = async::RunTask(context_, ReadUntilClosed(pair.server.get()));
    return result;
  }

  const std::string ok_ = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
  asio::io_context context_;
  base::SimClock clock_;
  DeadlineSweep sweep_{context_.get_executor(), &clock_};
  std::string sent_;
};

TEST_F(HttpClientTest, FramesEachKindOfBody) {
  EXPECT_EQ(Ask({.target = "/a?b", .headers = {{"Host", "x"}}}, ok_).value().body, "ok");
  EXPECT_EQ(sent_, "GET /a?b HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
  EXPECT_TRUE(Ask({.method = "POST", .is_http_1_0 = true}, ok_).has_value());
  EXPECT_EQ(sent_, "POST / HTTP/1.0\r\nContent-Length: 0\r\n\r\n");
  ScriptedBody sized({.pieces = {"a", "bc"}, .declared_bytes = 3});
  EXPECT_TRUE(Ask({.method = "PUT", .body_stream = &sized}, ok_).has_value());
  EXPECT_EQ(sent_, "PUT / HTTP/1.1\r\nContent-Length: 3\r\nConnection: close\r\n\r\nabc");
  ScriptedBody unsized({.pieces = {"a", "bc"}});
  EXPECT_TRUE(Ask({.method = "PUT", .body_stream = &unsized}, ok_).has_value());
  EXPECT_THAT(sent_, testing::EndsWith("chunked\r\nConnection: close\r\n\r\n1\r\na\r\n2\r\nbc\r\n0\r\n\r\n"));
}

TEST_F(HttpClientTest, ReportsARequestThatItCannotSend) {
  EXPECT_EQ(Ask({.target = "/a HTTP/1.1\r\nX: y"}, ok_).error().code(), base::Errc::kInvalid);
  EXPECT_EQ(sent_, "");
  ScriptedBody broken({.pieces = {"a"}, .fails = true});
  EXPECT_EQ(Ask({.method = "PUT", .body_stream = &broken}, ok_).error().code(), base::Errc::kIo);
}

TEST_F(HttpClientTest, SkipsALimitedNumberOfInterimResponses) {
  std::string hints = "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n";
  EXPECT_EQ(Ask({}, hints + ok_).value().body, "ok");
  for (int i = 0; i < 4; ++i) hints += hints;
  EXPECT_EQ(Ask({}, hints + ok_).error().code(), base::Errc::kInvalid);
}

TEST_F(HttpClientTest, WaitsForNoBodyAfterHeadAndForNoneOverItsLimit) {
  const std::string head = "HTTP/1.1 200 OK\r\nContent-Length: 11\r\n\r\n";
  EXPECT_EQ(Ask({.method = "HEAD"}, head).value().headers.Get("Content-Length"), "11");
  EXPECT_THAT(Ask({}, head).error().message(), testing::HasSubstr("longer than 10 bytes"));
}

TEST_F(HttpClientTest, GivesUpAtItsTimeout) {
  const auto pair = MemoryConnection::MakePair(context_.get_executor(), &sweep_);
  pair.server->TryWrite("HTTP/1.1 200 OK\r\n\r\nan endless");
  async::Outcome<base::Result<Response>> response;
  async::TaskGroup client(context_.get_executor(), "client");
  client.Spawn(async::RunInto(Send(pair.client.get(), {}, {}), &response));
  context_.poll();
  clock_.Advance(std::chrono::seconds(11));
  sweep_.Tick();
  async::RunTask(context_, client.Join());
  EXPECT_EQ(response.value().error().code(), base::Errc::kTimeout);
  async::RunTask(context_, client.Stop());
}

// Streams the request's body back.
class EchoedBody final : public BodyStream {
 public:
  explicit EchoedBody(BodyStream* request) : request_(request) {}
  async::Task<base::Result<std::string>> Read() override { return request_->Read(); }

 private:
  BodyStream* request_;
};

async::Task<base::Result<std::unique_ptr<Connection>>> ConnectOverTcp(DeadlineSweep* sweep, std::string ip,
                                                                      std::uint16_t port) {
  ASSIGN_OR_CO_RETURN(auto connection, co_await Connect({.ip = std::move(ip), .port = port}, sweep));
  co_return std::move(connection);
}

// Our client and our server, over TLS on loopback.
class HttpsTest : public HttpClientTest {
 protected:
  HttpsTest() {
    EXPECT_NE(::mkdtemp(folder_.data()), nullptr);
    const TlsFiles files = MakeSelfSigned(folder_, "web.test").value();
    tls_ = TlsContext::Load(files).value();
    router_.Add({.method = "POST",
                 .pattern = "/echo",
                 .handler = Immediate([](const Request& request) {
                   Response response{.body_stream = std::make_unique<EchoedBody>(request.body_stream)};
                   response.headers.Add("Seen-Host", request.is_tls ? request.headers.Get("Host") : "no TLS");
                   return response;
                 }),
                 .streams_body = true});
    listener_.emplace(
        context_.get_executor(), std::move(ListenSocket::Open({.ip = "127.0.0.1"}, 1).value().front()), &limit_,
        &sweep_,
        ListenerOptions{
            .session = std::bind_front(&Server::Serve, &server_), .protocol = "https", .implicit_tls = tls_.get()});
    listener_->Start();
    options_ = {.port = listener_->address().port, .ca_file = files.certificate};
    for (const char* const name : {"web.test", "other.test"}) dns_.AddIp(name, "127.0.0.1");
  }
  ~HttpsTest() override {
    async::RunTask(context_, listener_->Stop());
    std::filesystem::remove_all(folder_);
  }
  base::Result<Response> Echo(const std::string& host) {
    ScriptedBody body({.pieces = {"there ", "and ", "back"}});
    return async::RunTask(
        context_, SendHttps(&transport_, host, {.method = "POST", .target = "/echo", .body_stream = &body}, options_));
  }

  std::string folder_ = "/tmp/posthorn_https_XXXXXX";
  std::unique_ptr<TlsContext> tls_;
  Router router_;
  Server server_{&router_, &clock_, {}};
  ConnectionLimit limit_{{}};
  std::optional<Listener> listener_;
  DnsTable dns_;
  ScriptedResolver resolver_{context_.get_executor(), &dns_};
  HttpsTransport transport_{
      .resolver = &resolver_, .connect = std::bind_front(ConnectOverTcp, &sweep_), .refuses_loopback = false};
  HttpsOptions options_;
};

TEST_F(HttpsTest, StreamsABodyBothWays) {
  const auto response = Echo("web.test");
  ASSERT_TRUE(response.has_value()) << response.error().message();
  EXPECT_EQ(response->body, "there and back");
  EXPECT_EQ(response->headers.Get("Transfer-Encoding"), "chunked");
  EXPECT_EQ(response->headers.Get("Seen-Host"), "web.test:" + std::to_string(options_.port));
}

TEST_F(HttpsTest, RejectsACertificateForAnotherNameOrFromAnUnknownAuthority) {
  EXPECT_EQ(Echo("other.test").error().code(), base::Errc::kDenied);
  options_.ca_file.clear();
  EXPECT_EQ(Echo("web.test").error().code(), base::Errc::kDenied);
}

}  // namespace
}  // namespace net::http
