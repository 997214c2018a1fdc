// The queue's pages over a real queue on a simulated disk.
#include "admin/pages/queue_pages.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/task_group.h"
#include "net/http/testing.h"
#include "queue/queue_rig.h"
#include "queue/testing.h"

namespace admin {
namespace {

namespace json = boost::json;
using testing::HasSubstr;
using testing::Not;

class QueuePagesTest : public testing::Test {
 protected:
  QueuePagesTest() { MakePages({.hostname = "mx.example.test", .mails_max = 3, .groups_max = 2}); }
  ~QueuePagesTest() override { rig_.Shut(false); }

  void MakePages(const QueuePagesOptions& options) {
    pages_ = std::make_unique<QueuePages>(rig_.context.get_executor(), gateway::Queues(rig_.queue.get(), nullptr),
                                          &clock_, &controls_, options);
    routes_ = net::http::Router();
    pages_->AddTo(&routes_);
  }
  template <class T>
  T Run(async::Task<T> task) {
    return async::RunTask(rig_.context, std::move(task));
  }
  queue::QueueId Add(std::vector<std::string> recipients, std::string sender = "sender@example.test") {
    mail::Envelope envelope = queue::EnvelopeTo(std::move(recipients));
    envelope.sender = std::move(sender);
    const auto id = Run(queue::EnqueueText(rig_.queue.get(), std::move(envelope), "text"));
    EXPECT_TRUE(id.has_value());
    return *id;
  }
  net::http::Response Get(const std::string& target, const std::string& host = "127.0.0.1:2080") {
    return Run(
        net::http::Dispatch(&routes_, {.target = target, .headers = {{"Host", host}}, .peer = {.is_loopback = true}}));
  }
  json::object Data(const std::string& target) {
    const net::http::Response answer = Get(target);
    EXPECT_EQ(answer.status, 200u) << answer.body;
    EXPECT_EQ(answer.headers.Get("Content-Type"), "application/json");
    return json::parse(answer.body).as_object();
  }

  base::SimClock clock_;
  queue::QueueRig rig_{&clock_, std::nullopt, {.destinations = {.failures_to_pause = 1}}};
  CommandTable commands_;
  QueueKeys keys_{&clock_};
  QueueControls controls_{&commands_, &keys_};  // Nobody has a key here: queue_controls_test.cc.
  std::unique_ptr<QueuePages> pages_;
  net::http::Router routes_;
};

TEST_F(QueuePagesTest, AnEmptyQueueSaysSo) {
  const net::http::Response answer = Get("/queue");
  EXPECT_EQ(answer.status, 200u);
  EXPECT_EQ(answer.headers.Get("Content-Type"), "text/html; charset=utf-8");
  EXPECT_THAT(answer.body, HasSubstr("The queue is empty"));
  EXPECT_THAT(answer.body, HasSubstr("Queue of mx.example.test"));
  EXPECT_THAT(Get("/queue?class=bulk").body, HasSubstr("No mail of the queue matches."));
  EXPECT_TRUE(Data("/queue/data").at("mails").as_array().empty());
}

TEST_F(QueuePagesTest, TheOperatorIsToldWhatRunsShort) {
  EXPECT_FALSE(Data("/queue/data").contains("load"));
  MakePages({.load = [] { return std::optional<std::string>("too much for the <disk>"); }});
  const net::http::Response answer = Get("/queue");
  EXPECT_THAT(answer.body, HasSubstr(R"(<p id="load" class="note">too much for the &lt;disk&gt;</p>)"));
}

TEST_F(QueuePagesTest, TheDataHasTheCountAndTheList) {
  const queue::QueueId id = Add({"a@x.test", "b@y.test"});
  clock_.Advance(std::chrono::hours(2));
  const json::object data = Data("/queue/data");
  EXPECT_EQ(data.at("status").at("mails").to_number<int>(), 1);
  EXPECT_EQ(data.at("tally").at("groups").as_array().size(), 2u);
  EXPECT_EQ(data.at("tally").at("groups").at(0).at("mails_by_age").at(3).to_number<int>(), 1);
  ASSERT_EQ(data.at("mails").as_array().size(), 1u);
  EXPECT_EQ(data.at("mails").at(0).at("id").as_string(), id.ToString());
  EXPECT_FALSE(data.contains("next"));
  const json::object detail = Data("/queue/data?id=" + id.ToString());
  EXPECT_EQ(detail.at("mail").at("recipients").as_array().size(), 2u);
  EXPECT_FALSE(Data("/queue/data?id=80000000-99").contains("mail"));
  EXPECT_THAT(Get("/queue?id=80000000-99").body, HasSubstr("not in the queue (any more)"));
}

TEST_F(QueuePagesTest, MailOfAPausedDestinationSaysSoAndWhy) {
  const queue::QueueId id = Add({"a@x.test"});
  const queue::Claim claim = Run(rig_.queue->NextClaim());
  rig_.queue->Report(claim, queue::Reach::kUnreachable, "connect: refused");
  rig_.queue->GiveBack(claim);
  EXPECT_THAT(Get("/queue").body, HasSubstr("destination paused for "));
  const std::string detail = Get("/queue?id=" + id.ToString()).body;
  EXPECT_THAT(detail, HasSubstr(R"(<span class="chip paused">paused</span>)"));
  EXPECT_THAT(detail, HasSubstr("connect: refused"));
}

TEST_F(QueuePagesTest, AListHasHeldMailFirstThenTheOldestAndGoesOnWhereItsPageEnds) {
  std::vector<std::string> ids;
  for (int i = 0; i < 7; ++i) {
    ids.push_back(Add({"a@x.test"}).ToString());
    clock_.Advance(std::chrono::seconds(1));
  }
  ASSERT_TRUE(Run(rig_.queue->Hold(*queue::QueueId::Parse(ids[5]))).has_value());
  std::vector<std::string> seen;
  std::string after;
  for (int page = 0; page < 5; ++page) {
    const json::object data = Data("/queue/data?recipient=@x.test&after=" + after);
    EXPECT_LE(data.at("mails").as_array().size(), 3u);
    for (const json::value& mail : data.at("mails").as_array()) seen.emplace_back(mail.at("id").as_string());
    if (!data.contains("next")) break;
    after = std::string(data.at("next").as_string());
  }
  EXPECT_THAT(seen, testing::ElementsAre(ids[5], ids[0], ids[1], ids[2], ids[3], ids[4], ids[6]));
  EXPECT_THAT(Get("/queue?recipient=@x.test").body, HasSubstr("<a href=\"/queue?recipient=%40x.test&amp;after="));
}

TEST_F(QueuePagesTest, AQueueLongerThanAWindowIsListedWholeAndOnce) {
  std::vector<queue::QueueId> ids;
  for (int i = 0; i < 12; ++i) ids.push_back(Add({"a@x.test"}));
  std::vector<queue::QueueId> seen;
  std::optional<ListCursor> next = ListCursor{};
  for (int pages = 0; next && pages < 20; ++pages) {
    ASSERT_EQ(ListCursor::Parse(next->ToString()), next);
    const ListPage page = Run(
        ReadListPage(gateway::Queues(rig_.queue.get(), nullptr),
                     {.selection = {}, .cursor = *next, .now = clock_.WallNow(), .mails_max = 2, .window_mails = 5}));
    EXPECT_LE(page.examined, 5u);
    for (const queue::QueuedMail& mail : page.mails) seen.push_back(mail.id);
    next = page.next;
  }
  EXPECT_THAT(seen, testing::UnorderedElementsAreArray(ids));
}

TEST_F(QueuePagesTest, AnAnswerThatTheTallyShowsIsNotRepeatedForEachMail) {
  for (const char* const answer : {"451 rare", "451 usual", "451 usual"}) {
    Add({"a@x.test"});
    const queue::Claim claim = Run(rig_.queue->NextClaim());
    ASSERT_TRUE(Run(rig_.queue->Record(claim, {{0, queue::Outcome::kRetryLater, answer}})).has_value());
  }
  const std::string in_tally(Data("/queue/data").at("tally").at("groups").at(0).at("last_answer").as_string());
  const std::string page = Get("/queue").body;
  const std::string list = page.substr(page.find("<div id=\"mails\">"));
  EXPECT_THAT(list, Not(HasSubstr(in_tally)));
  EXPECT_THAT(list, HasSubstr(in_tally == "451 rare" ? "451 usual" : "451 rare"));
}

TEST_F(QueuePagesTest, HeldMailSaysWhyItIsHeld) {
  const queue::QueueId failed = Add({"a@x.test"});
  const queue::Claim claim = Run(rig_.queue->NextClaim());
  ASSERT_TRUE(Run(rig_.queue->Record(claim, {{0, queue::Outcome::kRejected, "550 no"}})).has_value());
  const queue::QueueId held = Add({"b@y.test"});
  ASSERT_TRUE(Run(rig_.queue->Hold(held)).has_value());
  EXPECT_THAT(Get("/queue").body, testing::AllOf(HasSubstr("held by an operator"), HasSubstr("waits for release"),
                                                 HasSubstr("held mail waits until it is released or removed")));
  EXPECT_THAT(Get("/queue?id=" + held.ToString()).body, HasSubstr("held by an operator"));
  EXPECT_THAT(Get("/queue?id=" + failed.ToString()).body, HasSubstr("waits for release"));
}

TEST_F(QueuePagesTest, WhatOthersWroteIsOnlyText) {
  const std::string attack = "\"><script>alert(1)</script>'&\x01\x7f\xe2\x80\xae@x.test";
  const queue::QueueId id = Add({attack}, attack);
  const queue::Claim claim = Run(rig_.queue->NextClaim());
  ASSERT_TRUE(Run(rig_.queue->Record(claim, {{0, queue::Outcome::kRetryLater, "451 <img src=x onerror=alert(2)>"}}))
                  .has_value());
  for (const char* const by : {"destination", "sender", "class"}) {
    const std::string page = Get(std::string("/queue?by=") + by + "&sender=%22%3E%3Cscript%3E*").body;
    EXPECT_THAT(page, Not(HasSubstr("<script>")));
    EXPECT_THAT(page, Not(HasSubstr("<img")));
    EXPECT_THAT(page, HasSubstr("&quot;&gt;&lt;script&gt;alert(1)&lt;/script&gt;&#39;&amp;"));
    EXPECT_THAT(page, HasSubstr("451 &lt;img src=x onerror=alert(2)&gt;"));
    EXPECT_THAT(page, Not(HasSubstr("\x01")));
    EXPECT_THAT(page, Not(HasSubstr("\xe2\x80\xae")));
  }
  EXPECT_THAT(Get("/queue?id=" + id.ToString()).body, Not(HasSubstr("<img")));
}

TEST_F(QueuePagesTest, ThePolicyForbidsScriptsAndFramesOfOthers) {
  for (const char* const target :
       {"/queue", "/queue/data", "/queue/page.js", "/queue/controls.js", "/queue/page.css"}) {
    const net::http::Response answer = Get(target);
    EXPECT_EQ(answer.status, 200u) << target;
    const std::string policy(answer.headers.Get("Content-Security-Policy"));
    EXPECT_THAT(policy, testing::StartsWith("default-src 'none'; script-src 'self'; "));
    EXPECT_THAT(policy, HasSubstr("frame-ancestors 'none'"));
    EXPECT_THAT(policy, Not(HasSubstr("unsafe")));
    EXPECT_GT(answer.body.size(), 100u) << target;
  }
  const std::string page = Get("/queue").body;
  EXPECT_THAT(page, Not(HasSubstr("style=")));
  EXPECT_THAT(page, Not(HasSubstr(" on")));
  EXPECT_THAT(page, Not(HasSubstr("http:")));
  EXPECT_THAT(page, Not(HasSubstr("https:")));
}

TEST_F(QueuePagesTest, OnlyTheNodesOwnNamesAreServed) {
  const struct {
    std::string host;
    unsigned status;
  } rows[] = {{"127.0.0.1", 200},
              {"127.0.0.1:2080", 200},
              {"[::1]:2080", 200},
              {"[::1]", 200},
              {"localhost:2080", 200},
              {"LOCALHOST", 200},
              {"", 200},
              {"mx.example.test", 200},
              {"MX.example.test:1", 200},
              {"evil.example", 421},
              {"evil.example:1", 421},
              {"127.0.0.1.evil", 421},
              {"localhost.evil", 421},
              {"[::1].evil:80", 421},
              {"*", 421},
              {":80", 421}};
  for (const auto& row : rows) EXPECT_EQ(Get("/queue/data", row.host).status, row.status) << row.host;
}

TEST_F(QueuePagesTest, OthersMachinesAreServedOnlyIfAsked) {
  const net::http::Request request{
      .target = "/queue", .headers = {{"Host", "192.0.2.1"}}, .peer = {.is_loopback = false}};
  EXPECT_EQ(Run(net::http::Dispatch(&routes_, request)).status, 403u);
  pages_->SetForLoopbackOnly(false);
  EXPECT_EQ(Run(net::http::Dispatch(&routes_, request)).status, 200u);
}

TEST_F(QueuePagesTest, ABadParameterIsRefusedWithASentence) {
  for (const char* const query :
       {"?class=first", "?by=colour", "?after=x", "?after=0-0.", "?after=0-0.h1", "?after=0-0.w1.x", "?id=x",
        "?older_than_seconds=1h", "?state=?", "?older_than_seconds=-1"}) {
    const net::http::Response answer = Get(std::string("/queue") + query);
    EXPECT_EQ(answer.status, 400u) << query;
    EXPECT_GT(answer.body.size(), 10u);
  }
}

async::Task<void> Enqueue(queue::MailQueue* queue, std::string recipient) {
  const auto id = co_await queue::EnqueueText(queue, queue::EnvelopeTo({std::move(recipient)}), "text");
  EXPECT_TRUE(id.has_value()) << id.error().message();
}

async::Task<void> GetInto(const net::http::Router* routes, std::vector<unsigned>* statuses) {
  const net::http::Response answer = co_await net::http::Dispatch(routes, {.target = "/queue/data"});
  statuses->push_back(answer.status);
}

TEST_F(QueuePagesTest, ManyLooksAtOnceShareACountAndHaveALimit) {
  // Several turns of the shard to count, so that looks meet. At once, so that they share the writes of the disk.
  constexpr int kMails = 10'000;
  async::TaskGroup senders(rig_.context.get_executor(), "senders");
  for (int i = 0; i < kMails; ++i) senders.Spawn(Enqueue(rig_.queue.get(), std::to_string(i) + "@x.test"));
  Run(senders.Join());
  Run(senders.Stop());
  MakePages({.is_for_loopback_only = false, .answers_max = 4});
  std::vector<unsigned> statuses;
  async::TaskGroup looks(rig_.context.get_executor(), "looks");
  for (int i = 0; i < 6; ++i) looks.Spawn(GetInto(&routes_, &statuses));
  Run(looks.Join());
  EXPECT_EQ(statuses.size(), 6u);
  EXPECT_EQ(std::ranges::count(statuses, 200u), 4);
  EXPECT_EQ(std::ranges::count(statuses, 503u), 2);
  // One that is cancelled while it counts does not keep others from it.
  MakePages({.is_for_loopback_only = false, .answers_max = 4});
  async::TaskGroup cancelled(rig_.context.get_executor(), "cancelled looks");
  cancelled.Spawn(GetInto(&routes_, &statuses));
  rig_.context.restart();
  rig_.context.poll_one();
  Run(cancelled.Stop());
  EXPECT_EQ(Data("/queue/data").at("tally").at("total").at("mails").to_number<int>(), kMails);
  Run(looks.Stop());
}

TEST(QueueView, ParametersMakeTheViewAndItsLinks) {
  const auto view =
      QueueView::Parse("/queue?by=sender&recipient=a%2bb%40x.test&state=held&class=&after=80000000-7&x=y");
  ASSERT_TRUE(view.has_value()) << view.error().message();
  EXPECT_EQ(view->by, TallyBy::kSender);
  EXPECT_EQ(view->selection.recipient, "a+b@x.test");
  EXPECT_EQ(view->selection.state, queue::RecipientState::kHeld);
  EXPECT_FALSE(view->mail.has_value());
  EXPECT_EQ(view->Link("sender", "<>"), "/queue?by=sender&recipient=a%2Bb%40x.test&state=held&sender=%3C%3E");
  EXPECT_EQ(view->Link("after", "80000000-9"), "/queue?by=sender&recipient=a%2Bb%40x.test&state=held&after=80000000-9");
  EXPECT_EQ(view->Link("recipient", ""), "/queue?by=sender&state=held");
  EXPECT_EQ(QueueView{}.Link("after", ""), "/queue");
}

}  // namespace
}  // namespace admin
