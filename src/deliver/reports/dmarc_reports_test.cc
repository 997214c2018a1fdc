#include "deliver/reports/dmarc_reports.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "deliver/testing.h"
#include "net/dns_rdata_testing.h"
#include "net/resolver_testing.h"

namespace deliver {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

async::Task<base::Result<std::string>> Give(const std::string* kept) {
  if (kept->empty()) co_return base::Error(base::Errc::kNotFound, "there is none");
  co_return *kept;
}

async::Task<base::Result<>> Take(std::string value, std::string* kept) {
  *kept = std::move(value);
  co_return base::Result<>();
}

class DmarcReportsTest : public ::testing::Test {
 protected:
  DmarcReportsTest() {
    reports_.SetSettings({.is_on = true, .hostname = "mx.example.test", .contact = "postmaster@example.test"});
    Publish("_dmarc.x.test", "v=DMARC1; p=reject; rua=mailto:reports@x.test,mailto:tiny@x.test!1k");
  }
  void Publish(const std::string& name, const std::string& text) {
    dns_.Add(name, net::DnsType::kTxt, net::EncodeTxt(text));
  }
  DmarcReports::Counts Send(const std::string& domain) {
    DmarcReports::Counts counts;
    counts[domain].rows[{.client_ip = "192.0.2.7", .author = domain}] = 3;
    const base::WallTime now = bed_.node().clock().WallNow();
    return bed_.node().Run(reports_.Send(std::move(counts), now - std::chrono::hours(24), now));
  }
  // Runs the job that sends reports until it asks for a pause.
  void RunWhatIsDue(DmarcReports* reports) {
    const service::Job job = reports->Jobs().at(0);
    while (bed_.node().Do(job.run()).pause == service::Duration(0)) continue;
  }

  TestBed bed_;
  net::DnsTable dns_;
  net::ScriptedResolver resolver_{bed_.node().executor(), &dns_, std::chrono::milliseconds(20)};
  async::WorkerPool worker_{{.name = "reports"}};
  filter::sender::DmarcTally tally_;
  base::Counter sent_;
  DmarcReports reports_{{.clock = &bed_.node().clock(),
                         .queue = bed_.queue(),
                         .tally = &tally_,
                         .resolver = &resolver_,
                         .worker = &worker_,
                         .sent = &sent_}};
};

TEST_F(DmarcReportsTest, GoWhereTheRecordAsksAndTroubleNobodyWhenTheyFail) {
  EXPECT_THAT(Send("x.test"), IsEmpty());
  const std::vector<queue::QueuedMail> mails = bed_.queue()->List({}, 10);
  ASSERT_THAT(mails, SizeIs(1)) << "the other place takes no mail of this size";
  EXPECT_EQ(mails[0].envelope.sender, "postmaster@example.test");
  EXPECT_EQ(mails[0].envelope.recipients.at(0).address, "reports@x.test");
  EXPECT_EQ(mails[0].envelope.recipients.at(0).notify, mail::kNotifyNever);
  EXPECT_EQ(mails[0].cls, mail::Class::kBulk);
  EXPECT_THAT(bed_.node().Do(bed_.queue()->ReadBody(mails[0].id, 0, 10'000)), HasSubstr("Report Domain: x.test"));
  EXPECT_EQ(sent_.value(), 1u);
}

TEST_F(DmarcReportsTest, AreNotSentWhenTheRecordNoLongerAsks) {
  EXPECT_THAT(Send("gone.test"), IsEmpty());
  EXPECT_THAT(bed_.queue()->List({}, 10), IsEmpty());
}

TEST_F(DmarcReportsTest, ComeBackWhileTheDnsFails) {
  dns_.Fail("_dmarc.y.test", net::DnsType::kTxt);
  const DmarcReports::Counts left = Send("y.test");
  ASSERT_THAT(left, SizeIs(1));
  EXPECT_EQ(left.at("y.test").rows.begin()->second, 3u);
}

TEST_F(DmarcReportsTest, FollowTheClockAndAreTriedAgainWhileTheDnsFails) {
  const auto sent_after = [this](std::chrono::minutes time) {
    bed_.node().clock().Advance(time);
    RunWhatIsDue(&reports_);
    return sent_.value();
  };
  RunWhatIsDue(&reports_);
  DmarcReports::Counts counts;
  counts["x.test"].rows[{.client_ip = "192.0.2.7", .author = "x.test"}] = 3;
  tally_.Load(counts);
  EXPECT_EQ(sent_after(std::chrono::hours(2)), 0u) << "the day has not ended";
  dns_.Fail("_dmarc.x.test", net::DnsType::kTxt);
  EXPECT_EQ(sent_after(std::chrono::hours(22)), 0u);
  EXPECT_EQ(sent_after(std::chrono::hours(1)), 0u);
  dns_.Mend("_dmarc.x.test", net::DnsType::kTxt);
  EXPECT_EQ(sent_after(std::chrono::minutes(10)), 1u);
  EXPECT_EQ(sent_after(std::chrono::hours(24)), 1u);
}

// Whatever ends a node: what was counted is there afterwards, and is told when its day is over.
TEST_F(DmarcReportsTest, CountsSurviveARestart) {
  std::string kept;
  const auto world = [&](filter::sender::DmarcTally* tally) {
    return DmarcReports::World{.clock = &bed_.node().clock(),
                               .queue = bed_.queue(),
                               .tally = tally,
                               .resolver = &resolver_,
                               .worker = &worker_,
                               .sent = &sent_,
                               .get = [&kept] { return Give(&kept); },
                               .put = [&kept](std::string value) { return Take(std::move(value), &kept); }};
  };
  const DmarcReportSettings settings{.is_on = true, .every = std::chrono::hours(24), .hostname = "mx.example.test"};
  DmarcReports::Counts counts;
  counts["x.test"].rows[{.client_ip = "192.0.2.7", .author = "x.test"}] = 3;
  {
    filter::sender::DmarcTally tally;
    DmarcReports first(world(&tally));
    first.SetSettings(settings);
    RunWhatIsDue(&first);
    tally.Load(counts);
    bed_.node().Run(first.Stop());
  }
  EXPECT_FALSE(kept.empty());
  filter::sender::DmarcTally tally;
  DmarcReports second(world(&tally));
  second.SetSettings(settings);
  RunWhatIsDue(&second);
  ASSERT_THAT(tally.counts(), SizeIs(1));
  EXPECT_EQ(tally.counts().at("x.test").rows.begin()->second, 3u);
  bed_.node().Run(second.Stop());
}

TEST(DmarcReportPeriod, EndsAtTheSameHoursEverywhere) {
  const auto at = [](std::int64_t seconds) { return base::WallTime(std::chrono::seconds(seconds)); };
  constexpr std::int64_t kMidnight = 20'000 * 86'400;
  EXPECT_EQ(EndOfPeriod(at(kMidnight - 1), std::chrono::hours(24)), at(kMidnight));
  EXPECT_EQ(EndOfPeriod(at(kMidnight), std::chrono::hours(24)), at(kMidnight + 86'400));
  EXPECT_EQ(EndOfPeriod(at(kMidnight + 5'000), std::chrono::hours(1)), at(kMidnight + 7'200));
}

}  // namespace
}  // namespace deliver
