// What is counted of mail, and what the report makes of it.
#include "filter/sender/dmarc/dmarc_report.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "mail/header/date.h"
#include "mail/header/header.h"

namespace filter::sender {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

Dmarc DmarcOf(Dmarc::State state, std::string policy_domain = "x.test") {
  return {.state = state,
          .policy = Dmarc::Policy::kQuarantine,
          .domain = "news.x.test",
          .policy_domain = std::move(policy_domain),
          .is_dkim_aligned = state == Dmarc::State::kPass,
          .wants_reports = true};
}

class DmarcTallyTest : public ::testing::Test {
 protected:
  DmarcTallyTest() { tally_.SetOn(true); }
  void Add(const std::string& client_ip, const Dmarc& dmarc, bool is_suspect = false) {
    tally_.Add(
        {.client_ip = client_ip, .spf = &spf_, .signatures = &signatures_, .dmarc = &dmarc, .is_suspect = is_suspect});
  }

  DmarcTally tally_{20'000};
  Spf spf_{.state = Spf::State::kSoftFail, .domain = "bounce.test"};
  const std::vector<DkimResult> signatures_ = {
      {.state = DkimResult::State::kFail, .domain = "a.test", .selector = "s1"},
      {.state = DkimResult::State::kPass, .domain = "x.test", .selector = "<s2>"}};
};

TEST_F(DmarcTallyTest, CountsMailThatIsAlikeTogether) {
  for (int i = 0; i < 3; ++i) Add("192.0.2.7", DmarcOf(Dmarc::State::kPass));
  Add("192.0.2.8", DmarcOf(Dmarc::State::kPass));
  Add("192.0.2.8", DmarcOf(Dmarc::State::kFail, "y.test"), true);
  auto counts = tally_.Take();
  ASSERT_THAT(counts, SizeIs(2));
  ASSERT_THAT(counts["x.test"].rows, SizeIs(2));
  EXPECT_EQ(counts["x.test"].rows.begin()->second, 3u);
  EXPECT_EQ(counts["x.test"].rows.begin()->first.signatures.front().domain, "x.test") << "those that pass first";
  EXPECT_THAT(tally_.Take(), IsEmpty());
}

TEST_F(DmarcTallyTest, LeavesOutWhatNobodyAsksForAndWhatIsNotKnown) {
  Dmarc unasked = DmarcOf(Dmarc::State::kPass);
  unasked.wants_reports = false;
  Add("192.0.2.7", unasked);
  Add("192.0.2.7", DmarcOf(Dmarc::State::kTempError));
  EXPECT_THAT(tally_.Take(), IsEmpty());
  Add("192.0.2.7", DmarcOf(Dmarc::State::kPass));
  tally_.SetOn(false);
  Add("192.0.2.7", DmarcOf(Dmarc::State::kPass));
  EXPECT_THAT(tally_.Take(), IsEmpty());
}

TEST_F(DmarcTallyTest, AFloodFromManyAddressesTakesNoMoreMemoryAndIsTold) {
  for (int i = 0; i < 1'000; ++i) Add("192.0.2." + std::to_string(i), DmarcOf(Dmarc::State::kFail));
  Add("192.0.2.0", DmarcOf(Dmarc::State::kFail));
  const DmarcCounts counts = tally_.Take().at("x.test");
  EXPECT_GT(counts.rows.size(), 10u);
  EXPECT_EQ(counts.rows.size() + counts.left_out, 1'000u);
  EXPECT_EQ(counts.rows.begin()->second, 2u) << "what has its row is still counted";
  EXPECT_THAT(WriteDmarcXml({.domain = "x.test", .counts = counts}), HasSubstr("<error>"));
}

class DmarcReportTest : public DmarcTallyTest {
 protected:
  DmarcReport ReportOf(const Dmarc& dmarc, bool is_suspect = false) {
    Add("192.0.2.7", dmarc, is_suspect);
    return {.domain = "x.test",
            .reporter = "mx.example.test",
            .contact = "postmaster@example.test",
            .id = "0a1b",
            .begin = base::WallTime(std::chrono::seconds(1'800'000'000)),
            .end = base::WallTime(std::chrono::seconds(1'800'086'400)),
            .policy = {.policy = Dmarc::Policy::kReject, .below = Dmarc::Policy::kQuarantine, .is_spf_strict = true},
            .counts = tally_.Take()["x.test"]};
  }
};

TEST_F(DmarcReportTest, SaysWhatWasPublishedAndWhatCame) {
  const std::string xml = WriteDmarcXml(ReportOf(DmarcOf(Dmarc::State::kPass)));
  for (const char* const part : {"<feedback xmlns=\"urn:ietf:params:xml:ns:dmarc-2.0\">",
                                 "<org_name>mx.example.test</org_name>",
                                 "<email>postmaster@example.test</email>",
                                 "<begin>1800000000</begin>",
                                 "<end>1800086400</end>",
                                 "<domain>x.test</domain>",
                                 "<aspf>s</aspf>",
                                 "<adkim>r</adkim>",
                                 "<p>reject</p>",
                                 "<sp>quarantine</sp>",
                                 "<np>quarantine</np>",
                                 "<source_ip>192.0.2.7</source_ip>",
                                 "<count>1</count>",
                                 "<disposition>pass</disposition>",
                                 "<dkim>pass</dkim>",
                                 "<spf>fail</spf>",
                                 "<header_from>news.x.test</header_from>",
                                 "<envelope_from>bounce.test</envelope_from>",
                                 "<selector>&lt;s2&gt;</selector>",
                                 "<result>softfail</result>",
                                 "<scope>mfrom</scope>",
                                 "</feedback>"}) {
    EXPECT_THAT(xml, HasSubstr(part));
  }
  EXPECT_THAT(xml, Not(HasSubstr("<reason>")));
}

TEST_F(DmarcReportTest, HasNoSpfScopeForABounce) {
  spf_.is_of_helo = true;
  EXPECT_THAT(WriteDmarcXml(ReportOf(DmarcOf(Dmarc::State::kPass))), Not(HasSubstr("<scope>")));
}

TEST_F(DmarcReportTest, SaysWhetherThePolicyWasFollowed) {
  EXPECT_THAT(WriteDmarcXml(ReportOf(DmarcOf(Dmarc::State::kFail), true)), HasSubstr("<disposition>quarantine<"));
  const std::string spared = WriteDmarcXml(ReportOf(DmarcOf(Dmarc::State::kFail), false));
  EXPECT_THAT(spared, HasSubstr("<disposition>none<"));
  EXPECT_THAT(spared, HasSubstr("<type>local_policy<"));
}

TEST_F(DmarcReportTest, NamesTestModeWhereItHasSparedAMail) {
  Dmarc spared = DmarcOf(Dmarc::State::kFail);
  spared.policy = Dmarc::Policy::kNone;
  DmarcReport report = ReportOf(spared);
  EXPECT_THAT(WriteDmarcXml(report), Not(HasSubstr("<reason>")));
  report.policy.is_test = true;
  EXPECT_THAT(WriteDmarcXml(report), HasSubstr("<type>policy_test_mode<"));
  EXPECT_THAT(WriteDmarcXml(report), Not(HasSubstr("local_policy")));
  report.policy.below = Dmarc::Policy::kNone;
  EXPECT_THAT(WriteDmarcXml(report), Not(HasSubstr("<reason>")));
  report.policy.below = Dmarc::Policy::kReject;
  report.policy.below_missing = Dmarc::Policy::kNone;
  EXPECT_THAT(WriteDmarcXml(report), Not(HasSubstr("<reason>")));
}

TEST_F(DmarcReportTest, IsAMailWithTheNamesThatReadersLookFor) {
  const DmarcReport report = ReportOf(DmarcOf(Dmarc::State::kPass));
  const std::string mail = WriteDmarcMail(report, "reports@x.test", report.end);
  EXPECT_EQ(mail::Unfold(*mail::FindHeader(mail, "Subject")),
            "Report Domain: x.test Submitter: mx.example.test Report-ID: <0a1b@mx.example.test>");
  EXPECT_THAT(mail, HasSubstr("filename=\"mx.example.test!x.test!1800000000!1800086400!0a1b.xml.gz\""));
  EXPECT_THAT(mail, HasSubstr("Content-Type: application/gzip\r\n"));
  EXPECT_THAT(mail, HasSubstr("\r\n\r\nH4sI")) << "RFC 1952: what gzip begins with, in base64";
  for (std::size_t at = 0, end = 0; (end = mail.find("\r\n", at)) != std::string::npos; at = end + 2) {
    EXPECT_LE(end - at, 998u);
  }
}

}  // namespace
}  // namespace filter::sender
