#include "deliver/tls_policy/received_reports.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/base64.h"
#include "base/random.h"
#include "base/seed_testing.h"
#include "deliver/tls_policy/report_mail.h"
#include "mail/mime/gzip_part.h"
#include "mail/text/charset.h"

namespace deliver::tls_policy {
namespace {

std::string ReportOfDay(int day, std::string_view succeeded = "40") {
  return fmt::format(
      R"({{"organization-name": "Far Mail", "report-id": "day-{0}",
          "date-range": {{"start-datetime": "2026-03-0{0}T00:00:00Z", "end-datetime": "2026-03-0{0}T23:59:59Z"}},
          "policies": [{{"policy": {{"policy-type": "sts", "policy-domain": "Example.test"}},
            "summary": {{"total-successful-session-count": {1}, "total-failure-session-count": 3}},
            "failure-details": [
              {{"result-type": "certificate-expired", "receiving-mx-hostname": "mx.example.test",
                "failed-session-count": 2}},
              {{"result-type": "validation-failure", "receiving-ip": "192.0.2.1", "failed-session-count": 1}}]}}]}})",
      day, succeeded);
}

std::string MailWith(std::string_view type, std::string_view encoding, std::string_view body) {
  return fmt::format(
      "Content-Type: multipart/report; report-type=tlsrpt; boundary=b\n\n--b\n\nA report.\n--b\n"
      "Content-Type: {}\nContent-Transfer-Encoding: {}\n\n{}\n--b--\n",
      type, encoding, body);
}

TEST(ReceivedReports, AddsUpTheDaysOfAReporterAndCountsNoneTwice) {
  ReceivedReports reports;
  for (const int day : {4, 2, 4, 3}) ASSERT_TRUE(reports.Add(ReportOfDay(day)));
  EXPECT_EQ(reports.reports(), 3u);
  ASSERT_EQ(reports.sums().size(), 1u);
  const ReceivedReports::Sum& sum = reports.sums().at({"example.test", "Far Mail", "sts"});
  EXPECT_EQ(sum.first_day + " " + sum.last_day, "2026-03-02 2026-03-04");
  EXPECT_EQ(sum.succeeded, 120u);
  EXPECT_EQ(sum.failed, 9u);
  EXPECT_EQ(sum.failures.at({"certificate-expired", "mx.example.test"}), 6u);
  EXPECT_EQ(sum.failures.at({"validation-failure", "192.0.2.1"}), 3u);
}

TEST(ReceivedReports, ReadsEachFormThatOneComesIn) {
  const std::string json = ReportOfDay(1);
  const std::string packed = base::EncodeBase64(mail::Gzip(json)) + "\r\n";
  for (const std::string& bytes :
       {"\xef\xbb\xbf\r\n" + json, mail::Gzip(json), MailWith("application/tlsrpt+json", "7bit", json),
        MailWith("application/tlsrpt+json", "quoted-printable", "=20=\n" + json),
        MailWith("Application/TLSRPT+gzip", "base64", packed), MailWith("application/gzip", "base64", packed),
        "Content-Type: message/rfc822\n\n" + MailWith("application/tlsrpt+gzip", "base64", packed)}) {
    ReceivedReports reports;
    ASSERT_TRUE(reports.Add(bytes)) << bytes;
    EXPECT_EQ(reports.sums().begin()->second.succeeded, 40u) << bytes;
  }
}

TEST(ReceivedReports, ReadsWhatANodeSends) {
  TlsReports counted;
  counted.Add("example.test", {.policy = {}, .host = "mx.example.test", .ip = "192.0.2.1", .failure = ""});
  counted.Add("example.test", {.policy = {}, .host = "mx.example.test", .ip = "192.0.2.1", .failure = "tlsa-invalid"});
  const Reporter reporter{.organization = "mx.far.test", .contact = "postmaster@far.test"};
  ReceivedReports reports;
  ASSERT_TRUE(reports.Add(ComposeReport(counted.Take(reporter, {}, {}).front(), reporter, "tls@example.test", {})));
  const ReceivedReports::Sum& sum = reports.sums().at({"example.test", "mx.far.test", "no-policy-found"});
  EXPECT_EQ(sum.succeeded, 1u);
  EXPECT_EQ(sum.failures.at({"tlsa-invalid", "mx.example.test"}), 1u);
}

TEST(ReceivedReports, SaysWhatIsWrongAndCountsNothingOfIt) {
  const std::string packed = mail::Gzip(ReportOfDay(1));
  const std::vector<std::pair<std::string, std::string>> cases{
      {"Subject: hello\n\nhello\n", "no TLS report"},
      {"{\"policies\": ", "no JSON"},
      {"{}", "no policies"},
      {ReportOfDay(1, "-1"), "total-successful-session-count"},
      {ReportOfDay(1, "\"many\""), "total-successful-session-count"},
      {packed.substr(0, packed.size() - 9), "damaged"},
      {mail::Gzip(std::string(ReceivedReports::kReportBytesMax + 1, ' ')), "more than 10 MiB"},
      {MailWith("application/tlsrpt+gzip", "base64", "!!!!"), "no base64"}};
  for (const auto& [bytes, why] : cases) {
    ReceivedReports reports;
    const base::Result<> added = reports.Add(bytes);
    ASSERT_FALSE(added) << why;
    EXPECT_THAT(added.error().message(), testing::HasSubstr(why));
    EXPECT_TRUE(reports.sums().empty()) << why;
  }
}

TEST(ReceivedReports, ADamagedOneCountsWholeOrNotAtAll) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(seed);
  base::Random random(seed);
  for (int round = 0; round < 2000; ++round) {
    std::string bytes = ReportOfDay(1);
    bytes.replace(random.Below(bytes.size()), random.Below(4), random.OneIn(2) ? "\xc3\xa4" : "\"");
    ReceivedReports reports;
    const bool is_read = reports.Add(bytes).has_value();
    ASSERT_EQ(reports.reports(), is_read ? 1u : 0u) << bytes;
    for (const auto& [source, sum] : reports.sums()) {
      ASSERT_TRUE(is_read && mail::IsValidUtf8(source.domain) && mail::IsValidUtf8(sum.first_day)) << bytes;
    }
  }
}

}  // namespace
}  // namespace deliver::tls_policy
