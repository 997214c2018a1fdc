#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "app/cli/testing.h"

namespace app {
namespace {

constexpr std::string_view kTlsReport =
    R"({"organization-name": "Far\u001b[2J", "report-id": "1", "date-range": {"start-datetime": "2026-03-03T00:00:00Z"},
        "policies": [{"policy": {"policy-type": "sts", "policy-domain": "example.test"},
          "summary": {"total-successful-session-count": 40, "total-failure-session-count": 2},
          "failure-details": [{"result-type": "certificate-expired", "receiving-mx-hostname": "mx.example.test",
                               "failed-session-count": 2}]}]})";

std::string InMbox(std::string_view type, std::string_view body) {
  return "From far@far.test Wed Mar  4 01:00:00 2026\nContent-Type: " + std::string(type) + "\n\n" + std::string(body) +
         "\n\n";
}

TEST(TlsReportsCommand, AddsUpTheReportsOfAnMboxAndSaysWhatToDo) {
  const Ran ran =
      RunPosthorn({"tls-reports", "-"}, InMbox("text/plain", "hello") + InMbox("application/tlsrpt+json", kTlsReport));
  EXPECT_EQ(ran.exit_code, 0) << ran.err;
  EXPECT_THAT(ran.out, testing::ContainsRegex("example.test +Far.\\[2J +sts +2026-03-03 +2026-03-03 +40 +2\n"));
  EXPECT_THAT(ran.out, testing::ContainsRegex("mx.example.test +certificate-expired +2\n"));
  EXPECT_THAT(ran.out, testing::HasSubstr("certificate-expired: renew the certificate"));
  EXPECT_FALSE(ran.out.contains('\x1b'));
}

TEST(TlsReportsCommand, PrintsAnObjectForEachSum) {
  const Ran ran = RunPosthorn({"tls-reports", "--json", "-"}, std::string(kTlsReport));
  EXPECT_THAT(ran.out, testing::HasSubstr(R"("good":40,"failed":2,"failures":[{"failure":"certificate-expired",)"));
}

TEST(TlsReportsCommand, NamesTheMailThatCannotBeReadAndTellsOfTheOthers) {
  const Ran ran = RunPosthorn({"tls-reports", "-"},
                              InMbox("application/tlsrpt+json", kTlsReport) + InMbox("application/tlsrpt+json", "{"));
  EXPECT_EQ(ran.exit_code, 1);
  EXPECT_THAT(ran.err, testing::HasSubstr("mail 2: its report is no JSON"));
  EXPECT_THAT(ran.out, testing::HasSubstr("example.test"));
}

TEST(TlsReportsCommand, SaysThatThereIsNone) {
  const Ran ran = RunPosthorn({"tls-reports", "-"}, "Subject: hello\n\nhello\n");
  EXPECT_EQ(ran.exit_code, 1);
  EXPECT_THAT(ran.err, testing::HasSubstr("no TLS report"));
}

}  // namespace
}  // namespace app
