#include "net/http/server.h"

#include <cstdlib>
#include <ctime>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/deadline.h"
#include "async/task_group.h"
#include "async/testing.h"
#include "net/http/codec.h"
#include "net/http/testing.h"
#include "net/memory_connection.h"

namespace net::http {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;

// The status codes of all responses in what a server has sent.
std::vector<int> StatusesIn(const std::string& text) {
  std::vector<int> statuses;
  for (std::size_t at = text.find("HTTP/1.1 "); at != std::string::npos; at = text.find("HTTP/1.1 ", at + 1)) {
    statuses.push_back(std::stoi(text.substr(at + 9, 3)));
  }
  return statuses;
}

// Appends each piece of the body to `received` as it arrives.
async::Task<Response> ReceiveUpload(std::string* received, Request request) {
  for (;;) {
    const auto piece = co_await request.body_stream->Read();
    if (!piece || piece->empty()) co_return TextResponse(200, "stored");
    *received += *piece;
  }
}

async::Task<Response> TakeAnHour() {
  co_await async::Sleep(1h);
  co_return Response{};
}

class HttpServerTest : public testing::Test {
 protected:
  HttpServerTest() {
    const Handler echo = Immediate([](const Request& request) { return TextResponse(200, "<" + request.body + ">"); });
    router_.Add({"GET", "/", echo});
    router_.Add({"POST", "/", echo});
    router_.Add({.method = "POST", .pattern = "/large", .handler = echo, .body_bytes_max = 20});
    router_.Add({.method = "PUT",
                 .pattern = "/upload",
                 .handler = std::bind_front(ReceiveUpload, &received_),
                 .body_bytes_max = 30,
                 .streams_body = true});
    router_.Add({.method = "PUT", .pattern = "/ignore", .handler = echo, .streams_body = true});
    router_.Add({.method = "PUT",
                 .pattern = "/stall",
                 .handler = [](const Request&) { return TakeAnHour(); },
                 .body_bytes_max = 1u << 20,
                 .streams_body = true});
    router_.Add(
        {.method = "GET", .pattern = "/slow", .handler = [](const Request&) { return TakeAnHour(); }, .timeout = 1ms});
    router_.Add({"GET", "/download", Immediate([this](const Request&) {
                   return Response{.body_stream = std::make_unique<ScriptedBody>(download_)};
                 })});
    router_.Add({"GET", "/cached", Immediate([](const Request&) {
                   return Response{.status = 304, .headers = {{"Cache-Control", "max-age=60"}}, .body = "unsent"};
                 })});
  }
  ~HttpServerTest() override { async::RunTask(context_, sessions_.Stop()); }

  std::unique_ptr<MemoryConnection> Connect(const MemoryOptions& options = {}) {
    auto pair = MemoryConnection::MakePair(context_.get_executor(), &sweep_, options);
    sessions_.Spawn(server_.Serve(std::move(pair.server)));
    return std::move(pair.client);
  }
  // Runs the server until it can do nothing more.
  void Settle() {
    context_.restart();
    context_.poll();
  }
  void Say(Connection* client, std::string_view text) {
    EXPECT_EQ(client->TryWrite(text), text.size());
    Settle();
  }
  void Pass(std::chrono::seconds time) {
    clock_.Advance(time);
    sweep_.Tick();
    Settle();
  }
  std::string Hear(Connection* client) { return async::RunTask(context_, ReadUntilClosed(client)); }
  // All that the server sends in return, until it closes the connection.
  std::string Exchange(std::string_view requests, const MemoryOptions& options = {}) {
    const auto client = Connect(options);
    Say(client.get(), requests);
    return Hear(client.get());
  }

  const std::string last_ = "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
  asio::io_context context_;
  base::SimClock clock_;
  DeadlineSweep sweep_{context_.get_executor(), &clock_};
  std::string received_;
  ScriptedBody::Script download_{.pieces = {"one", "0123456789abcdef"}};
  Router router_;
  Server server_{&router_, &clock_, {.head_bytes_max = 2000, .body_bytes_max = 10, .requests_per_connection_max = 4}};
  async::TaskGroup sessions_{context_.get_executor(), "http sessions"};
};

TEST_F(HttpServerTest, RefusesAMalformedRequestAndHandlesNothingThatFollowsIt) {
  const std::string post = "POST / HTTP/1.1\r\nHost: a\r\n";
  const std::string chunked = post + "Transfer-Encoding: chunked\r\n\r\n";
  std::string many_fields;
  for (int i = 0; i < 400; ++i) many_fields += "X: y\r\n";
  const struct {
    const char* label;
    std::string request;
    int status;
  } rows[] = {
      {"length, then chunked", post + "Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", 400},
      {"chunked, then length", post + "Transfer-Encoding: chunked\r\nContent-Length: 5\r\n\r\n0\r\n\r\n", 400},
      {"another coding and a length", post + "Transfer-Encoding: xchunked\r\nContent-Length: 1\r\n\r\nx", 400},
      {"chunked is not last", post + "Transfer-Encoding: chunked, gzip\r\n\r\n", 400},
      {"a coding before chunked", post + "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n", 400},
      {"two codings", post + "Transfer-Encoding: identity\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", 400},
      {"chunked in HTTP/1.0", "POST / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", 400},
      {"two lengths", post + "Content-Length: 1\r\nContent-Length: 2\r\n\r\nxx", 400},
      {"a negative length", post + "Content-Length: -1\r\n\r\n", 400},
      {"a length with a sign", post + "Content-Length: +1\r\n\r\nx", 400},
      {"a length that overflows", post + "Content-Length: 18446744073709551617\r\n\r\nx", 400},
      {"a space before the colon", post + "Content-Length : 1\r\n\r\nx", 400},
      {"a bare line feed", post + "X: y\nContent-Length: 1\r\n\r\nx", 400},
      {"a chunk size that overflows", chunked + "10000000000000001\r\nx\r\n0\r\n\r\n", 400},
      {"a chunk longer than its size", chunked + "1\r\nxyz\r\n0\r\n\r\n", 400},
      {"a line feed in an extension", chunked + "1;a=\"\n\"\r\nx\r\n0\r\n\r\n", 400},
      {"an endless extension", chunked + "1;" + std::string(40'000, 'a'), 400},
      {"an endless trailer", chunked + "0\r\nX: " + std::string(40'000, 'a'), 400},
      {"no Host", "GET / HTTP/1.1\r\n\r\n", 400},
      {"two Hosts", "GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n", 400},
      {"no version", "GET /\r\n\r\n", 400},
      {"TLS on the plain port", "\x16\x03\x01\x02 hello\r\n\r\n", 400},
      {"another version", "GET / HTTP/3.7\r\n\r\n", 505},
      {"a long body", post + "Content-Length: 11\r\n\r\n", 413},
      {"long chunks", chunked + "6\r\nhello \r\n5\r\nhello\r\n0\r\n\r\n", 413},
      {"a long target", "GET /" + std::string(5000, 'x'), 431},
      {"a long field", post + "X: " + std::string(3000, 'x') + "\r\n\r\n", 431},
      {"many short fields", post + many_fields + "\r\n", 431},
  };
  for (const auto& row : rows) {
    for (const std::size_t piece_bytes : {1u, 7u, 1u << 20}) {
      EXPECT_THAT(StatusesIn(Exchange(row.request + last_, {.piece_bytes_max = piece_bytes})), ElementsAre(row.status))
          << row.label << ", in pieces of " << piece_bytes;
    }
  }
}

TEST_F(HttpServerTest, LimitsAHeadThatArrivesFieldByField) {
  const auto client = Connect();
  // Each piece ends with the first byte of the next field, so the parser can consume all that is before it.
  Say(client.get(), "GET / HTTP/1.0\r\nX");
  for (int i = 0; i < 3; ++i) Say(client.get(), ": " + std::string(700, 'y') + "\r\nX");
  client->TryWrite(": y\r\n\r\n");
  EXPECT_THAT(StatusesIn(Hear(client.get())), ElementsAre(431));
}

TEST_F(HttpServerTest, AnswersPipelinedRequestsInOrder) {
  const std::string requests =
      "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\none"
      "POST /nothing HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nGET"
      "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: Chunked\r\n\r\n1\r\nt\r\n2;x=y\r\nwo\r\n0\r\nX: y\r\n\r\n";
  for (const std::size_t piece_bytes : {1u, 1u << 20}) {
    const std::string responses = Exchange(requests + last_, {.piece_bytes_max = piece_bytes});
    EXPECT_THAT(StatusesIn(responses), ElementsAre(200, 404, 200, 200));
    EXPECT_LT(responses.find("<one>"), responses.find("<two>"));
    EXPECT_THAT(responses, HasSubstr("<two>"));
  }
}

TEST_F(HttpServerTest, KeepsAConnectionForALimitedNumberOfRequests) {
  const std::string one = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";
  const std::string responses = Exchange(one + one + one + one + one);
  EXPECT_EQ(StatusesIn(responses).size(), 4u);
  EXPECT_LT(responses.find("Connection: keep-alive"), responses.find("Connection: close"));
  EXPECT_THAT(StatusesIn(Exchange("GET / HTTP/1.0\r\n\r\n" + last_)), ElementsAre(200));
  EXPECT_THAT(StatusesIn(Exchange("GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n" + last_)), ElementsAre(200, 200));
}

TEST_F(HttpServerTest, ARouteHasItsOwnLimitForTheBody) {
  const auto send = [this](const std::string& start, std::size_t size) {
    const std::string head = start + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n";
    return StatusesIn(Exchange(head + SerializeChunk(std::string(size, 'x')) + SerializeChunk("")));
  };
  EXPECT_THAT(send("POST /large", 20), ElementsAre(200));
  EXPECT_THAT(send("POST /large", 21), ElementsAre(413));
  EXPECT_THAT(send("PUT /upload", 30), ElementsAre(200));
  EXPECT_THAT(send("PUT /upload", 31), ElementsAre(413)) << "although the handler ignores the error";
}

TEST_F(HttpServerTest, CancelsAHandlerAtTheTimeoutOfItsRoute) {
  EXPECT_THAT(StatusesIn(Exchange("GET /slow HTTP/1.1\r\nHost: a\r\n\r\n" + last_)), ElementsAre(503, 200));
}

TEST_F(HttpServerTest, DropsASlowClientAlthoughItKeepsSending) {
  for (const char* const start : {"", "GET / HTTP/1.1\r\nX: ", "POST / HTTP/1.0\r\nContent-Length: 9\r\n\r\n"}) {
    const auto client = Connect();
    Say(client.get(), start);
    for (int i = 0; i < 2; ++i) {
      Pass(14s);
      if (*start != '\0') Say(client.get(), "x");
    }
    EXPECT_EQ(sessions_.size(), 1u) << start;
    Pass(4s);
    ASSERT_EQ(sessions_.size(), 0u) << start;
    EXPECT_EQ(Hear(client.get()), "");
  }
}

TEST_F(HttpServerTest, SendsContinueOnlyIfItWillReadTheBody) {
  const std::string expects = " HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nConnection: close\r\nContent-Length: ";
  for (const char* const start : {"POST /", "PUT /upload"}) {
    const auto client = Connect();
    Say(client.get(), start + expects + "2\r\n\r\n");
    std::array<char, 100> interim{};
    ASSERT_TRUE(async::RunTask(context_, client->Read(interim)).has_value());
    EXPECT_STREQ(interim.data(), "HTTP/1.1 100 Continue\r\n\r\n");
    Say(client.get(), "ab");
    EXPECT_THAT(StatusesIn(Hear(client.get())), ElementsAre(200));
  }
  EXPECT_THAT(StatusesIn(Exchange("POST /" + expects + "11\r\n\r\n")), ElementsAre(413));
  EXPECT_THAT(StatusesIn(Exchange("POST /nothing" + expects + "2\r\n\r\n")), ElementsAre(404));
  EXPECT_THAT(StatusesIn(Exchange("PUT /ignore" + expects + "2\r\n\r\n")), ElementsAre(200));
}

TEST_F(HttpServerTest, HandsOverAStreamedBodyAsItArrivesAndAllowsTimeForEachPiece) {
  const auto client = Connect();
  Say(client.get(), "PUT /upload HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n");
  std::string sent;
  for (const char* const piece : {"one", "two", "three"}) {
    Pass(20s);
    Say(client.get(), SerializeChunk(piece));
    EXPECT_EQ(received_, sent += piece);
  }
  Say(client.get(), SerializeChunk("") + last_);
  EXPECT_THAT(StatusesIn(Hear(client.get())), ElementsAre(200, 200));
}

TEST_F(HttpServerTest, ReadsNoMoreOfAStreamedBodyThanTheHandlerAsksFor) {
  const auto client = Connect({.buffer_bytes_max = 1000});
  Say(client.get(), "PUT /stall HTTP/1.1\r\nHost: a\r\nContent-Length: 100000\r\n\r\n");
  Say(client.get(), std::string(1000, 'x'));
  EXPECT_EQ(client->TryWrite("x"), 0u);
}

TEST_F(HttpServerTest, NeverTakesAnUnreadBodyForARequest) {
  const std::string responses = Exchange("PUT /ignore HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\n" + last_);
  EXPECT_THAT(StatusesIn(responses), ElementsAre(200));
  EXPECT_THAT(responses, HasSubstr("Connection: close\r\n"));
}

TEST_F(HttpServerTest, FramesAStreamedResponseAsItsSizeAndTheClientAllow) {
  const std::string request = " /download HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
  EXPECT_THAT(Exchange("GET" + request),
              testing::AllOf(HasSubstr("Transfer-Encoding: chunked\r\n"),
                             EndsWith("\r\n\r\n3\r\none\r\n10\r\n0123456789abcdef\r\n0\r\n\r\n")));
  EXPECT_THAT(Exchange("HEAD" + request), EndsWith("Connection: close\r\n\r\n"));
  EXPECT_THAT(Exchange("GET /download HTTP/1.0\r\nConnection: keep-alive\r\n\r\n"),
              EndsWith("Connection: close\r\n\r\none0123456789abcdef"));
  download_.declared_bytes = 19;
  EXPECT_THAT(Exchange("GET" + request),
              testing::AllOf(HasSubstr("Content-Length: 19\r\n"), EndsWith("\r\n\r\none0123456789abcdef")));
}

TEST_F(HttpServerTest, LeavesAResponseIncompleteIfItsStreamFails) {
  const ScriptedBody::Script scripts[] = {{.pieces = {"one"}, .fails = true},
                                          {.pieces = {"one"}, .declared_bytes = 4},
                                          {.pieces = {"one", "too long"}, .declared_bytes = 4}};
  for (const ScriptedBody::Script& script : scripts) {
    download_ = script;
    EXPECT_THAT(Exchange("GET /download HTTP/1.1\r\nHost: a\r\n\r\n" + last_),
                EndsWith(script.fails ? "\r\n\r\n3\r\none\r\n" : "\r\n\r\none"));
  }
}

TEST_F(HttpServerTest, ProducesAStreamedResponseNoFasterThanTheClientReadsAndDropsOneThatStops) {
  std::size_t reads = 0;
  download_ = {.pieces = std::vector(100, std::string(1000, 'x')), .reads = &reads};
  const auto client = Connect({.buffer_bytes_max = 2500});
  Say(client.get(), "GET /download HTTP/1.1\r\nHost: a\r\n\r\n");
  EXPECT_EQ(reads, 3u);
  std::array<char, 2000> taken{};
  ASSERT_TRUE(async::RunTask(context_, client->Read(taken)).has_value());
  Settle();
  EXPECT_EQ(reads, 5u);
  Pass(32s);
  EXPECT_EQ(sessions_.size(), 0u);
}

TEST_F(HttpServerTest, SendsNoContentWith304AndKeepsTheHandlersCachePolicy) {
  const std::string response = Exchange("GET /cached HTTP/1.0\r\n\r\n");
  EXPECT_THAT(response, testing::AllOf(HasSubstr("Cache-Control: max-age=60\r\n"), Not(HasSubstr("no-store")),
                                       Not(HasSubstr("Content-Length")), EndsWith("\r\n\r\n")));
}

TEST_F(HttpServerTest, TellsTheDateInGmtInAnyTimeZone) {
  ::setenv("TZ", "XXX-8", 1);
  ::tzset();
  EXPECT_THAT(Exchange(last_), HasSubstr("Date: Fri, 15 Jan 2027 08:00:00 GMT\r\n"));
  ::unsetenv("TZ");
  ::tzset();
}

}  // namespace
}  // namespace net::http
