// Other filters as a part of the verdict. What they say is tested in filter/external.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing.h"
#include "filter/filter.h"

namespace filter {
namespace {

using ::testing::HasSubstr;

// A mail that nobody can read again is one of a command, and no client waits for it.
TEST(OtherFilters, AreAskedAboutMailFromOutsideThatTheyCanRead) {
  asio::io_context context{1};
  const base::SystemClock clock;
  base::MetricsRegistry registry;
  Filter filter({.executor = context.get_executor(), .clock = &clock, .metrics = AddFilterMetrics(&registry)},
                {.guests = {.clamd = guests::Endpoint{.path = "/nonexistent/clamd.sock"}}});
  const std::string text = "Subject: s\r\n\r\nbody\r\n";
  struct Row {
    std::string account;
    bool can_read;
    int asked;
  };
  for (const Row& row : {Row{"", false, 0}, Row{"alice@example.test", true, 0}, Row{"", true, 1}}) {
    const auto inspection = filter.Inspect({.client_ip = "192.0.2.7", .account = row.account, .sender = "a@x.test"});
    inspection->Add(text);
    guests::TextBytes mail(text);
    if (row.can_read) inspection->ReadFrom(&mail);
    const Judgement judgement = async::RunTask(context, inspection->End());
    EXPECT_EQ(judgement.is_deferred, row.asked > 0);
    EXPECT_THAT(registry.Render(), HasSubstr("posthorn_filter_others_total{filter=\"clamd\",outcome=\"failed\"} " +
                                             std::to_string(row.asked)));
  }
  async::RunTask(context, filter.Stop());
}

// The queue has the mail as they have changed it, which no signature holds for.
TEST(OtherFilters, NoMailIsJudgedLaterWhileThereAreMilters) {
  asio::io_context context{1};
  const base::SystemClock clock;
  const guests::Endpoint nowhere{.path = "/nonexistent/socket"};
  Filter filter({.executor = context.get_executor(), .clock = &clock},
                {.guests = {.clamd = nowhere}, .judges_after_commit = true});
  EXPECT_EQ(filter.AtEnvelope({.client_ip = "192.0.2.7"}), mail::Class::kUnjudged);
  filter.SetRules({.guests = {.milters = {nowhere}}, .judges_after_commit = true});
  EXPECT_EQ(filter.AtEnvelope({.client_ip = "192.0.2.7"}), mail::Class::kNormal);
  async::RunTask(context, filter.Stop());
}

}  // namespace
}  // namespace filter
