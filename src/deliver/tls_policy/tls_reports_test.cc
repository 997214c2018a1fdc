#include "deliver/tls_policy/tls_reports.h"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <gtest/gtest.h>

#include "base/base64.h"
#include "deliver/tls_policy/policy_testing.h"
#include "deliver/tls_policy/report_mail.h"
#include "deliver/tls_policy/report_sender.h"
#include "mail/header/header.h"
#include "mail/mime/gzip_part.h"

namespace deliver::tls_policy {
namespace {

namespace json = boost::json;
using std::chrono::hours;
using std::chrono::seconds;

const Reporter kUs{.organization = "mx.us.test", .contact = "postmaster@us.test"};
constexpr base::WallTime kDay{std::chrono::days(20'000)};  // 2024-10-04.

TlsSessionEnd End(std::string_view failure, const std::string& ip = "192.0.2.1") {
  return {.policy = {.kind = AppliedPolicy::Kind::kDane, .lines = {"3 1 1 ab"}},
          .host = "mx.a.test",
          .ip = ip,
          .failure = failure};
}

std::string Gunzip(const std::string& packed) {
  return mail::Gunzip(packed, 1u << 20).value_or("no gzip");
}

TEST(TlsReports, SayWhatTheRfcAsksFor) {
  TlsReports reports;
  for (const std::string_view failure : {"", "", "certificate-expired", "certificate-expired", "validation-failure"}) {
    reports.Add("a.test", End(failure));
  }
  Reporter us = kUs;
  us.source_of = [](const std::string& receiving_ip) { return receiving_ip == "192.0.2.1" ? "198.51.100.7" : ""; };
  const auto taken = reports.Take(us, kDay, kDay + hours(24) - seconds(1));
  ASSERT_EQ(taken.size(), 1u);
  EXPECT_EQ(taken[0].domain, "a.test");
  const json::value expected = json::parse(R"({
    "organization-name": "mx.us.test",
    "date-range": {"start-datetime": "2024-10-04T00:00:00Z", "end-datetime": "2024-10-04T23:59:59Z"},
    "contact-info": "postmaster@us.test",
    "report-id": "1728000000.a.test@mx.us.test",
    "policies": [{
      "policy": {"policy-type": "tlsa", "policy-string": ["3 1 1 ab"], "policy-domain": "a.test"},
      "summary": {"total-successful-session-count": 2, "total-failure-session-count": 3},
      "failure-details": [
        {"result-type": "certificate-expired", "failed-session-count": 2, "sending-mta-ip": "198.51.100.7",
         "receiving-mx-hostname": "mx.a.test", "receiving-ip": "192.0.2.1"},
        {"result-type": "validation-failure", "failed-session-count": 1, "sending-mta-ip": "198.51.100.7",
         "receiving-mx-hostname": "mx.a.test", "receiving-ip": "192.0.2.1"}]}]})");
  EXPECT_EQ(json::serialize(json::parse(taken[0].json)), json::serialize(expected));
  EXPECT_TRUE(reports.Take(kUs, kDay, kDay).empty());
}

TEST(TlsReports, AreBounded) {
  TlsReports reports;
  for (std::size_t i = 0; i < TlsReports::kDomainsMax + 10; ++i) reports.Add(std::to_string(i) + ".test", End(""));
  EXPECT_EQ(reports.domains(), TlsReports::kDomainsMax);
  for (std::size_t i = 0; i < 2 * TlsReports::kFailuresMax; ++i) {
    reports.Add("a.test", End("validation-failure", std::to_string(i)));
  }
  for (const TlsReport& report : reports.Take(kUs, kDay, kDay)) {
    if (report.domain != "a.test") continue;
    const json::value value = json::parse(report.json);
    const json::object& policy = value.at("policies").at(0).as_object();
    EXPECT_EQ(policy.at("summary").at("total-failure-session-count").as_int64(), 200);
    EXPECT_EQ(policy.at("failure-details").as_array().size(), TlsReports::kFailuresMax);
  }
}

TEST(ReportMail, CarriesTheReportPacked) {
  const TlsReport report{.domain = "a.test", .id = "1.a.test@mx.us.test", .begin = 1, .end = 2, .json = "{\"a\":1}"};
  const std::string mail = ComposeReport(report, kUs, "tls@a.test", kDay);
  for (const std::string line : {"From: <postmaster@us.test>", "To: <tls@a.test>", "TLS-Report-Domain: a.test",
                                 "TLS-Report-Submitter: us.test", "Content-Type: multipart/report; report-type=tlsrpt;",
                                 "Content-Type: application/tlsrpt+gzip", " filename=\"us.test!a.test!1!2.json.gz\""}) {
    EXPECT_NE(mail.find(line + "\r\n"), std::string::npos) << line;
  }
  EXPECT_EQ(mail::Unfold(*mail::FindHeader(mail, "Subject")),
            "Report Domain: a.test Submitter: us.test Report-ID: <" + report.id + ">");
  const std::size_t begin = mail.find("\r\n\r\n", mail.find(" filename=")) + 4;
  const std::size_t end = mail.find("\r\n\r\n--", begin);
  const auto packed = base::DecodeBase64(mail.substr(begin, end - begin));
  ASSERT_TRUE(packed.has_value());
  EXPECT_EQ(Gunzip(*packed), report.json);
}

class ReportSenderTest : public testing::Test {
 protected:
  ReportSenderTest() { bed_.clock.JumpWall(kDay + hours(12) - bed_.clock.WallNow()); }

  std::unique_ptr<ReportSender> MakeSender() {
    reports_ = std::make_unique<TlsReports>();
    return std::make_unique<ReportSender>(
        ReportSender::World{.resolver = &bed_.resolver,
                            .clock = &bed_.clock,
                            .reports = reports_.get(),
                            .submit = [this](std::string to, const std::string&) { return Submit(std::move(to)); },
                            .post = [this](const std::string& host, const std::string& path,
                                           const std::string& file) { return Post(host + path, Gunzip(file)); },
                            .sent = &sent_count_},
        kUs);
  }
  // Saved before the node ended, or died.
  void Restart(const std::string& saved) {
    sender_ = MakeSender();
    sender_->Load(saved);
  }
  async::Task<base::Result<>> Submit(std::string to) {
    sent_.push_back(std::move(to));
    co_return base::Result<>();
  }
  async::Task<base::Result<>> Post(std::string page, std::string json) {
    pages_asked_ += 1;
    if (is_page_down_) co_return base::Error(base::Errc::kClosed, "nobody listens there");
    sent_.push_back(page + " " + (json.contains("\"policy-domain\":\"a.test\"") ? "a.test" : json));
    co_return base::Result<>();
  }
  void Pass(int hours_passed) {
    for (int hour = 0; hour < hours_passed; ++hour) {
      bed_.clock.Advance(hours(1));
      bed_.Run(sender_->Look());
    }
  }

  PolicyBed bed_;
  std::unique_ptr<TlsReports> reports_;
  std::vector<std::string> sent_;
  int pages_asked_ = 0;
  bool is_page_down_ = false;
  base::Counter sent_count_;
  std::unique_ptr<ReportSender> sender_ = MakeSender();
};

// Until 5 in the morning: 4 h after the end of the day at the latest.
constexpr int kUntilAllIsSent = 17;

TEST_F(ReportSenderTest, ADomainThatWantsItGetsOneADay) {
  bed_.AddTxt("_smtp._tls.a.test", "v=TLSRPTv1; rua=mailto:tls@a.test,https://a.test/v1");
  bed_.Run(sender_->Look());  // The day of the test's clock begins.
  reports_->Add("a.test", End(""));
  reports_->Add("unasked.test", End(""));
  bed_.Run(sender_->Look());
  EXPECT_TRUE(sent_.empty());
  Pass(kUntilAllIsSent);
  EXPECT_EQ(sent_, (std::vector<std::string>{"tls@a.test", "a.test/v1 a.test"}));
  EXPECT_EQ(sent_count_.value(), 2u);
}

TEST_F(ReportSenderTest, APageThatIsDownIsTriedAgainForADay) {
  bed_.AddTxt("_smtp._tls.a.test", "v=TLSRPTv1; rua=mailto:tls@a.test,https://a.test/v1");
  bed_.Run(sender_->Look());
  reports_->Add("a.test", End(""));
  is_page_down_ = true;
  Pass(kUntilAllIsSent);
  EXPECT_EQ(sent_, std::vector<std::string>{"tls@a.test"});
  is_page_down_ = false;
  Pass(12);
  EXPECT_EQ(sent_, (std::vector<std::string>{"tls@a.test", "a.test/v1 a.test"}));
  reports_->Add("a.test", End(""));
  is_page_down_ = true;
  Pass(72);
  const int asked = pages_asked_;
  Pass(72);
  EXPECT_EQ(pages_asked_, asked) << "it ends";
}

TEST_F(ReportSenderTest, CountsAndReportsSurviveARestart) {
  bed_.AddTxt("_smtp._tls.a.test", "v=TLSRPTv1; rua=https://a.test/v1");
  bed_.Run(sender_->Look());
  for (const std::string_view failure : {"", "certificate-expired"}) reports_->Add("a.test", End(failure));
  Restart(sender_->Save());
  EXPECT_EQ(reports_->domains(), 1u);
  reports_->Add("a.test", End("certificate-expired"));
  const std::string saved = sender_->Save();
  // The node was down at midnight.
  bed_.clock.Advance(hours(13));
  Restart(saved);
  EXPECT_EQ(reports_->domains(), 0u) << "another day";
  Restart(sender_->Save());  // While the report waits for its moment.
  Pass(5);
  EXPECT_EQ(sent_, std::vector<std::string>{"a.test/v1 a.test"});
  for (std::size_t size = 0; size < saved.size(); ++size) Restart(saved.substr(0, size));  // Damage harms nobody.
}

TEST(TlsReports, AreCountedOnAfterARestart) {
  TlsReports before;
  before.Add("a.test", End(""));
  before.Add("a.test", End("certificate-expired"));
  TlsReports after;
  after.Add("a.test", End("certificate-expired"));
  after.Load(before.Save());
  before.Add("a.test", End("certificate-expired"));
  EXPECT_EQ(after.Take(kUs, kDay, kDay)[0].json, before.Take(kUs, kDay, kDay)[0].json);
}

}  // namespace
}  // namespace deliver::tls_policy
