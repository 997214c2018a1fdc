// How the console's records add up, and that strangers cannot make one too large to be stored.
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/record.h"
#include "console/activity.h"
#include "console/reports.h"
#include "console/statistics.h"
#include "store/account_value.h"

namespace console {
namespace {

TEST(RecentActivity, KeepsTheNewestOfEachKindForAMonth) {
  const base::WallTime now{std::chrono::days(20'000)};
  const RecentLogin phone{now - std::chrono::hours(1), "imap", "192.0.2.1"};
  const RecentLogin laptop{now - std::chrono::hours(2), "imap", "192.0.2.2"};
  RecentActivity activity{.logins = {laptop,
                                     {now - std::chrono::hours(3), "imap", "192.0.2.1"},
                                     {now - std::chrono::days(31), "pop3", "192.0.2.3"}}};
  activity.Add({.logins = {phone}}, now);
  EXPECT_EQ(activity.logins, std::vector({phone, laptop}));
  for (int i = 0; i < 200; ++i)
    activity.Add({.refused = {{now + std::chrono::seconds(i), std::to_string(i), "", "550"}}}, now);
  EXPECT_EQ(activity.refused.size(), RecentActivity::kEntriesMax);
  EXPECT_EQ(activity.refused.front().sender, "199");
  EXPECT_EQ(activity.logins.size(), 2u);
}

TEST(DayStatistics, AddsCountsAndKeepsTheHighestLevels) {
  DayStatistics day{.quarters = {{5, 1, 1, 1, 1, 60, 100}}, .reasons = {{"b", 1, 1, 1, 1}}};
  day.Add({.quarters = {{4, 9}, {5, 1, 2, 3, 4, 30, 200}}, .reasons = {{"a", 9}, {"b", 1, 2, 3, 4}}});
  EXPECT_EQ(day,
            (DayStatistics{.quarters = {{4, 9}, {5, 2, 3, 4, 5, 60, 200}}, .reasons = {{"a", 9}, {"b", 2, 3, 4, 5}}}));
  for (int i = 0; i < 2000; ++i) day.Add({.reasons = {{fmt::format("{:64}", i), 1}}});
  EXPECT_LT(base::EncodeRecord(day).size(), store::kValueBytesMax);
}

TEST(DayReports, CountsAReportOnceAndKeepsTheLargestSources) {
  DayReports day;
  std::uint64_t mails = 0;
  for (unsigned i = 1; i <= DayReports::kReportsMax + 100; ++i) {
    const std::string text = fmt::format("{:100}", i);
    const DayReports report{.ids = {{static_cast<std::uint8_t>(i), static_cast<std::uint8_t>(i >> 8)}},
                            .sources = {{.ip = text, .dkim_domain = text, .spf_domain = text, .mails = i}},
                            .tls = {{text, text, text, i}}};
    day.AddOnce(report);
    day.AddOnce(report);
    mails += i <= DayReports::kReportsMax ? i : 0;
  }
  EXPECT_EQ(day.sources.front().mails, DayReports::kReportsMax);
  for (const filter::sender::ReportedSource& source : day.sources) mails -= source.mails;
  EXPECT_EQ(day.other_mails, mails);
  EXPECT_LT(base::EncodeRecord(day).size(), store::kValueBytesMax);
}

TEST(DayReports, GetOneEntryForATlsReportWithAnyNumberOfPolicies) {
  std::string policies = "{}";
  const char* const summary = R"("summary":{"total-successful-session-count":1,"total-failure-session-count":0})";
  for (int i = 0; i < 2000; ++i)
    policies += fmt::format(R"(,{{"policy":{{"policy-type":"t{}","policy-domain":"a.test"}},{}}})", i, summary);
  const std::vector<DomainReport> reports =
      ReadReports(R"({"organization-name":"b.test","policies":[)" + policies.substr(3) + "]}").value();
  ASSERT_EQ(reports.size(), 1u);
  EXPECT_EQ(reports.front().report.tls, std::vector<TlsResult>({{"b.test", "", "", 2000}}));
}

}  // namespace
}  // namespace console
