#include "admin/pages/http_pages.h"

#include <optional>
#include <string>

#include <gtest/gtest.h>

#include "async/testing.h"
#include "net/connector.h"
#include "net/http/server.h"
#include "net/http/testing.h"
#include "net/listener.h"
#include "net/memory_connection.h"

namespace admin {
namespace {

using namespace std::chrono_literals;
using async::RunTask;

std::string StatusLine(const std::string& answer) {
  return answer.substr(0, answer.find("\r\n"));
}
std::string BodyOf(const std::string& answer) {
  const auto end = answer.find("\r\n\r\n");
  return end == std::string::npos ? "no end of the header" : answer.substr(end + 4);
}

class HttpPagesTest : public testing::Test {
 protected:
  HttpPagesTest() : sweep_(context_.get_executor(), &clock_), sessions_(context_.get_executor(), "http sessions") {
    registry_.AddCounter("posthorn_smtp_bytes", "Bytes.").Add(5);
  }
  ~HttpPagesTest() override { RunTask(context_, sessions_.Stop()); }

  // A session over a connection in memory.
  std::unique_ptr<net::MemoryConnection> Connect(const net::MemoryOptions& options = {}) {
    auto pair = net::MemoryConnection::MakePair(context_.get_executor(), &sweep_, options);
    sessions_.Spawn(server_.Serve(std::move(pair.server)));
    return std::move(pair.client);
  }
  // All that the server says to `request` on a connection that ends.
  std::string Exchange(std::string_view request, const net::MemoryOptions& options = {}) {
    const auto client = Connect(options);
    EXPECT_TRUE(RunTask(context_, client->Write(request)).has_value());
    return RunTask(context_, net::http::ReadUntilClosed(client.get()));
  }

  asio::io_context context_;
  base::SimClock clock_{base::WallTime(1'800'000'000s)};
  net::DeadlineSweep sweep_;
  base::MetricsRegistry registry_;
  std::optional<std::string> not_ready_;
  net::http::Router routes_ =
      RoutesOf({.node_shard = context_.get_executor(), .metrics = &registry_, .why_not_ready = [this](ReadyFor) {
                  return not_ready_;
                }});
  net::http::Server server_{&routes_, &clock_, {.head_bytes_max = 2000, .body_bytes_max = 10}};
  async::TaskGroup sessions_;
};

TEST_F(HttpPagesTest, AnswersInFull) {
  EXPECT_EQ(
      Exchange("GET /healthz HTTP/1.1\r\nHost: node\r\nConnection: close\r\n\r\n"),
      "HTTP/1.1 200 OK\r\nDate: Fri, 15 Jan 2027 08:00:00 GMT\r\nContent-Type: text/plain; charset=utf-8\r\n"
      "Content-Length: 3\r\nCache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n"
      "ok\n");
}

TEST_F(HttpPagesTest, ServesMetricsAsOpenMetricsText) {
  const std::string answer = Exchange("GET /metrics HTTP/1.0\r\n\r\n");
  EXPECT_NE(answer.find("Content-Type: application/openmetrics-text; version=1.0.0; charset=utf-8\r\n"),
            std::string::npos);
  EXPECT_EQ(
      BodyOf(answer),
      "# HELP posthorn_smtp_bytes Bytes.\n# TYPE posthorn_smtp_bytes counter\nposthorn_smtp_bytes_total 5\n# EOF\n");
}

TEST_F(HttpPagesTest, ServesMetricsInTheOlderFormatWhereThatIsPreferred) {
  const struct {
    std::string accept;
    bool is_older;
  } rows[] = {{"text/plain", true},
              {"TEXT/plain; version=0.0.4, */*", true},
              {"application/openmetrics-text; q=0.4 , text/plain;version=0.0.4;q=0.5", true},
              {"application/openmetrics-text;version=0.0.1;q=0.75,text/plain;version=0.0.4;q=0.5,*/*;q=0.1", false},
              {"text/plain, application/openmetrics-text", false},
              {"text/plain;q=0", false},
              {"text/plain;q=nan", false},
              {",;,;q=", false},
              {"*/*", false}};
  for (const auto& row : rows) {
    const std::string answer = Exchange("GET /metrics HTTP/1.0\r\nAccept: " + row.accept + "\r\n\r\n");
    EXPECT_EQ(answer.contains("Content-Type: text/plain; version=0.0.4"), row.is_older) << row.accept;
    EXPECT_EQ(answer.ends_with("# EOF\n"), !row.is_older) << row.accept;
  }
}

TEST_F(HttpPagesTest, IsReadyOrSaysWhyNot) {
  const std::string request = "GET /readyz HTTP/1.0\r\n\r\n";
  std::string answer = Exchange(request);
  EXPECT_EQ(StatusLine(answer), "HTTP/1.1 200 OK");
  EXPECT_EQ(BodyOf(answer), "ready\n");
  not_ready_ = "the volume is read-only: write failed\nthe queue is full";
  answer = Exchange(request);
  EXPECT_EQ(StatusLine(answer), "HTTP/1.1 503 Service Unavailable");
  EXPECT_EQ(BodyOf(answer), "the volume is read-only: write failed\nthe queue is full\n");
}

TEST_F(HttpPagesTest, AnswersEachRequestByTheTable) {
  const std::string fields = "Host: node\r\nConnection: close\r\n\r\n";
  const struct {
    std::string request;
    std::string status;
  } rows[] = {
      {"GET / HTTP/1.1\r\n" + fields, "200 OK"},
      {"GET http://node:2080/healthz?verbose HTTP/1.1\r\n" + fields, "200 OK"},
      {"GET http://node HTTP/1.1\r\n" + fields, "200 OK"},
      {"GET /nothing HTTP/1.1\r\n" + fields, "404 Not Found"},
      {"GET /../etc/passwd HTTP/1.1\r\n" + fields, "404 Not Found"},
      {"GET /metrics/ HTTP/1.1\r\n" + fields, "404 Not Found"},
      {"GET /queue HTTP/1.1\r\n" + fields, "404 Not Found"},
      {"POST /metrics HTTP/1.1\r\n" + fields, "405 Method Not Allowed"},
      {"DELETE / HTTP/1.1\r\n" + fields, "405 Method Not Allowed"},
      {"BREW / HTTP/1.1\r\n" + fields, "405 Method Not Allowed"},
      {"POST / HTTP/1.1\r\nContent-Length: 5\r\n" + fields + "hello", "405 Method Not Allowed"},
      {"POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n" + fields + "5\r\nhello\r\n0\r\n\r\n",
       "405 Method Not Allowed"},
      {"POST / HTTP/1.1\r\nContent-Length: 11\r\n" + fields + "hello", "413 Payload Too Large"},
      {"POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n" + fields + "6\r\nhello \r\n5\r\nhello\r\n0\r\n\r\n",
       "413 Payload Too Large"},
  };
  for (const auto& row : rows) {
    EXPECT_EQ(StatusLine(Exchange(row.request)), "HTTP/1.1 " + row.status) << row.request;
    EXPECT_EQ(StatusLine(Exchange(row.request, {.piece_bytes_max = 1})), "HTTP/1.1 " + row.status)
        << "byte by byte: " << row.request;
  }
}

TEST_F(HttpPagesTest, NamesTheMethodsItAllows) {
  EXPECT_NE(Exchange("PUT / HTTP/1.0\r\n\r\n").find("Allow: GET, HEAD\r\n"), std::string::npos);
}

TEST_F(HttpPagesTest, HeadHasTheLengthButNoBody) {
  const std::string answer = Exchange("HEAD /healthz HTTP/1.0\r\n\r\n");
  EXPECT_NE(answer.find("Content-Length: 3\r\n"), std::string::npos);
  EXPECT_EQ(BodyOf(answer), "");
}

TEST_F(HttpPagesTest, ServesOverALoopbackSocket) {
  net::ConnectionLimit limit({});
  auto sockets = net::ListenSocket::Open({.ip = "127.0.0.1", .port = 0}, 1);
  ASSERT_TRUE(sockets.has_value()) << sockets.error().message();
  net::ListenerOptions options{
      .session = [this](std::unique_ptr<net::Connection> connection) { return server_.Serve(std::move(connection)); },
      .protocol = "http"};
  net::Listener listener(context_.get_executor(), std::move(sockets->front()), &limit, &sweep_, std::move(options));
  listener.Start();
  auto client = RunTask(context_, net::Connect({.ip = "127.0.0.1", .port = listener.address().port}, &sweep_));
  ASSERT_TRUE(client.has_value());
  const std::string request = "GET /readyz HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n";
  ASSERT_TRUE(RunTask(context_, (*client)->Write(request)).has_value());
  const std::string answer = RunTask(context_, net::http::ReadUntilClosed(client->get()));
  EXPECT_EQ(BodyOf(answer), "ready\n");
  RunTask(context_, listener.Stop());
}

}  // namespace
}  // namespace admin
