// What the queue page can do, asked for as a browser does, over a real queue on a simulated disk.
#include "admin/pages/queue_controls.h"

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "admin/pages/http_pages.h"
#include "admin/pages/queue_pages.h"
#include "admin/queue/queue_changes.h"
#include "base/log.h"
#include "net/http/testing.h"
#include "queue/queue_rig.h"
#include "queue/testing.h"

namespace admin {
namespace {

namespace http = net::http;
namespace json = boost::json;
using queue::RecipientState;
using testing::Contains;
using testing::HasSubstr;

std::vector<std::string> g_lines;  // A log sink is a plain function.

void FlipLastBit(std::string_view field, http::Request* request) {
  std::string value(request->headers.Get(field));
  value.back() ^= 1;
  request->headers.Set(field, value);
}

class QueueControlsTest : public testing::Test {
 protected:
  QueueControlsTest() {
    changes_.AddTo(&commands_);
    key_ = keys_.Make({.user_id = 4711, .process_id = 7});
    const http::Response answer = Ask(Post("/queue/key", ""));
    EXPECT_EQ(answer.status, 200u) << answer.body;
    set_cookie_ = answer.headers.Get("Set-Cookie");
    cookie_ = "other=1; " + set_cookie_.substr(0, set_cookie_.find(';'));
    g_lines.clear();
    base::SetLogSink([](std::string_view line) { g_lines.emplace_back(line); });
  }
  ~QueueControlsTest() override {
    base::SetLogSink(nullptr);
    async::RunTask(rig_.context, changes_.Stop());
    rig_.Shut(false);
  }

  // As the page sends it.
  http::Request Post(std::string target, std::string body) const {
    return {.method = "POST",
            .target = std::move(target),
            .headers = {{"Host", "127.0.0.1:2080"},
                        {"Cookie", cookie_},
                        {"Origin", "http://127.0.0.1:2080"},
                        {"Sec-Fetch-Site", "same-origin"},
                        {"Posthorn-Key", key_}},
            .body = std::move(body),
            .peer = {.is_loopback = true}};
  }
  http::Response Ask(http::Request request) {
    return async::RunTask(rig_.context, http::Dispatch(&routes_, std::move(request)));
  }
  json::value Do(const std::string& verb, const std::string& body) {
    const http::Response answer = Ask(Post("/queue/" + verb, body));
    EXPECT_EQ(answer.status, 200u) << answer.body;
    EXPECT_EQ(answer.headers.Get("Content-Type"), "application/json");
    return json::parse(answer.body);
  }
  queue::QueueId Add(std::vector<std::string> recipients) {
    return async::RunTask(rig_.context,
                          queue::EnqueueText(rig_.queue.get(), queue::EnvelopeTo(std::move(recipients)), "text"))
        .value();
  }
  RecipientState StateOf(queue::QueueId id) { return rig_.queue->Show(id)->recipients.front().state; }

  base::SimClock clock_;
  queue::QueueRig rig_{&clock_, std::nullopt, {}};
  CommandTable commands_;
  QueueChanges changes_{rig_.context.get_executor(), gateway::Queues(rig_.queue.get(), nullptr), &clock_};
  QueueKeys keys_{&clock_};
  QueueControls controls_{&commands_, &keys_};
  QueuePages queue_pages_{rig_.context.get_executor(),
                          gateway::Queues(rig_.queue.get(), nullptr),
                          &clock_,
                          &controls_,
                          {.is_for_loopback_only = false, .hostname = "mx.example.test"}};
  base::MetricsRegistry metrics_;
  http::Router routes_ = RoutesOf({.node_shard = rig_.context.get_executor(),
                                   .metrics = &metrics_,
                                   .why_not_ready = [](ReadyFor) { return std::nullopt; },
                                   .queue = &queue_pages_});
  std::string key_;
  std::string cookie_;
  std::string set_cookie_;
};

TEST_F(QueueControlsTest, EachOperationDoesWhatTheCommandDoes) {
  const queue::QueueId id = Add({"a@x.test"});
  const std::string one = R"({"id":")" + id.ToString() + R"("})";
  EXPECT_EQ(Do("hold", one).at("result").at("id").as_string(), id.ToString());
  EXPECT_EQ(StateOf(id), RecipientState::kHeld);
  EXPECT_TRUE(Do("release", one).at("ok").as_bool());
  EXPECT_EQ(StateOf(id), RecipientState::kWaiting);
  EXPECT_TRUE(Do("requeue", one).at("ok").as_bool());
  EXPECT_TRUE(Do("remove", one).at("ok").as_bool());
  EXPECT_FALSE(rig_.queue->Show(id).has_value());
  EXPECT_EQ(Do("remove", one).at("code").as_string(), "not_found");
}

TEST_F(QueueControlsTest, TheSubjectOfAMailIsForThoseWhoHaveAKey) {
  const std::string text = "To: a@x.test\r\nSubject: =?utf-8?q?Gr=C3=BC=C3=9Fe?= <b>\r\n\r\nSubject: no\r\n";
  const queue::QueueId id =
      async::RunTask(rig_.context, queue::EnqueueText(rig_.queue.get(), queue::EnvelopeTo({"a@x.test"}), text)).value();
  http::Request look = Post("/queue/data?id=" + id.ToString(), "");
  look.method = "GET";
  EXPECT_EQ(json::parse(Ask(look).body).at("mail").at("subject").as_string(),
            "Gr\xc3\xbc\xc3\x9f"
            "e <b>");
  look.target = "/queue?id=" + id.ToString();
  EXPECT_THAT(Ask(look).body, HasSubstr("<bdi>Gr\xc3\xbc\xc3\x9f"
                                        "e &lt;b&gt;</bdi>"));
  http::Request list = look;
  list.target = "/queue";
  for (int time = 0; time < 2; ++time) EXPECT_THAT(Ask(list).body, HasSubstr("e &lt;b&gt;</bdi></p>"));
  for (http::Request without_key : {look, list}) {
    without_key.headers.Set("Cookie", "");
    EXPECT_THAT(Ask(without_key).body, testing::Not(HasSubstr("subject")));
  }
}

TEST_F(QueueControlsTest, WhatThePageShowsIsWhatItsCriteriaChange) {
  const queue::QueueId wanted = Add({"a@x.test"});
  const queue::QueueId other = Add({"b@y.test"});
  http::Request look = Post("/queue/data?recipient=%40x.test", "");
  look.method = "GET";
  const json::value shown = json::parse(Ask(look).body);
  EXPECT_EQ(shown.at("access").at("user_id").to_number<int>(), 4711);
  EXPECT_EQ(Do("hold", json::serialize(shown.at("criteria"))).at("result").at("changed").to_number<int>(), 1);
  EXPECT_EQ(StateOf(wanted), RecipientState::kHeld);
  EXPECT_EQ(StateOf(other), RecipientState::kWaiting);
  look.target = "/queue/data";
  const json::value all = json::parse(Ask(look).body).at("criteria");
  EXPECT_EQ(Do("remove", json::serialize(all)).at("result").at("changed").to_number<int>(), 2);
}

TEST_F(QueueControlsTest, TheLogTellsWhoseKeyItWas) {
  const queue::QueueId id = Add({"a@x.test"});
  Do("remove", R"({"id":")" + id.ToString() + R"("})");
  EXPECT_THAT(g_lines, Contains(HasSubstr("by=\"queue page, uid 4711\"")));
  EXPECT_THAT(g_lines, Contains(HasSubstr("command=queue.remove target=" + id.ToString() +
                                          " uid=4711 pid=7 over=queue_page result=ok")));
}

TEST_F(QueueControlsTest, TheCookieIsForThisPageAndNoScript) {
  EXPECT_THAT(set_cookie_, testing::EndsWith("; Path=/queue; Max-Age=28800; HttpOnly; SameSite=Strict"));
  EXPECT_EQ(Ask(Post("/queue/key", "")).status, 403u) << "a key is traded once";
}

TEST_F(QueueControlsTest, WhoeverIsNotThePageWithItsKeyIsRefused) {
  const queue::QueueId id = Add({"a@x.test"});
  const struct {
    const char* what;
    unsigned status;
    std::function<void(http::Request*)> change;
  } rows[] = {
      {"no key", 403, [](http::Request* r) { r->headers.Set("Posthorn-Key", ""); }},
      {"a wrong key", 403, [](http::Request* r) { FlipLastBit("Posthorn-Key", r); }},
      {"no cookie", 403, [](http::Request* r) { r->headers.Set("Cookie", ""); }},
      {"a wrong cookie", 403, [](http::Request* r) { FlipLastBit("Cookie", r); }},
      {"another site", 403, [](http::Request* r) { r->headers.Set("Origin", "http://evil.example"); }},
      {"the plain page, over TLS", 403, [](http::Request* r) { r->is_tls = true; }},
      {"another port", 403, [](http::Request* r) { r->headers.Set("Origin", "http://127.0.0.1:2081"); }},
      {"a page without an origin", 403, [](http::Request* r) { r->headers.Set("Origin", "null"); }},
      {"no browser", 403, [](http::Request* r) { r->headers.Set("Origin", ""); }},
      {"another site by Sec-Fetch-Site", 403, [](http::Request* r) { r->headers.Set("Sec-Fetch-Site", "same-site"); }},
      {"HTTP/1.0 without Host", 403,
       [](http::Request* r) {
         r->headers.Set("Host", "");
         r->headers.Set("Origin", "http://");
       }},
      {"a name that leads here", 421,
       [](http::Request* r) {
         r->headers.Set("Host", "evil.example");
         r->headers.Set("Origin", "http://evil.example");
       }},
      {"another machine", 403, [](http::Request* r) { r->peer.is_loopback = false; }},
      {"GET", 405, [](http::Request* r) { r->method = "GET"; }},
      {"HEAD", 405, [](http::Request* r) { r->method = "HEAD"; }},
      {"DELETE", 405, [](http::Request* r) { r->method = "DELETE"; }},
      {"another command", 404, [](http::Request* r) { r->target = "/queue/cat"; }},
      {"a POST to the page", 405, [](http::Request* r) { r->target = "/queue"; }},
  };
  for (const auto& row : rows) {
    http::Request request = Post("/queue/remove", R"({"all":true})");
    row.change(&request);
    const http::Response answer = Ask(request);
    EXPECT_EQ(answer.status, row.status) << row.what;
    EXPECT_GT(answer.body.size(), 10u) << row.what;
  }
  EXPECT_EQ(StateOf(id), RecipientState::kWaiting);
  clock_.Advance(std::chrono::hours(8));
  EXPECT_EQ(Ask(Post("/queue/remove", R"({"all":true})")).status, 403u) << "the key has ended";
  EXPECT_TRUE(rig_.queue->Show(id).has_value());
}

TEST_F(QueueControlsTest, ABadBodyIsRefusedWithASentence) {
  Add({"a@x.test"});
  for (const char* const body : {"", "all", "[]", "1", R"({"all":true)", "{\"all\":true}\xff"}) {
    const http::Response answer = Ask(Post("/queue/remove", body));
    EXPECT_EQ(answer.status, 400u) << body;
    EXPECT_THAT(answer.body, HasSubstr("JSON object"));
  }
  // The path says which command it is, whatever the body says.
  for (const char* const body : {"{}", R"({"all":1})", R"({"command":"queue.hold"})", R"({"all":true,"body_bytes":9})",
                                 R"({"all":true,"colour":"red"})"}) {
    EXPECT_EQ(Do("remove", body).at("code").as_string(), "invalid") << body;
  }
  EXPECT_EQ(rig_.queue->Status().mails, 1u);
}

TEST_F(QueueControlsTest, ThePageSaysHowToGetAKeyWhereThereIsNone) {
  http::Request look = Post("/queue", "");
  look.method = "GET";
  EXPECT_THAT(Ask(look).body, HasSubstr(R"(<div id="controls"></div>)"));
  look.headers.Set("Cookie", "");
  EXPECT_THAT(Ask(look).body, HasSubstr("<code>posthorn queue page</code>"));
  look = Post("/queue", "");
  look.method = "GET";
  look.peer.is_loopback = false;
  EXPECT_THAT(Ask(look).body, HasSubstr("<code>posthorn queue page</code>"));
}

}  // namespace
}  // namespace admin
