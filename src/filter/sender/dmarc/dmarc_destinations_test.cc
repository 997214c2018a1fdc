#include "filter/sender/dmarc/dmarc_destinations.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing.h"
#include "net/dns_rdata_testing.h"
#include "net/resolver_testing.h"

namespace filter::sender {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(ReportUris, AreMailAddressesWithTheirSizes) {
  EXPECT_THAT(
      ParseReportUris("mailto:a@x.test, MAILTO:b%2Bc@X.test!10m,https://x.test/r,mailto:d@x.test!5"),
      ElementsAre(ReportAddress{"a@x.test"}, ReportAddress{"b+c@x.test", 10u << 20}, ReportAddress{"d@x.test", 5}));
  EXPECT_THAT(ParseReportUris("mailto:a@x.test,mailto:a@x.test"), ElementsAre(ReportAddress{"a@x.test"}));
  for (const char* const wrong : {"", "mailto:", "a@x.test", "mailto:a", "mailto:a@x.test!z", "mailto:a@[192.0.2.1]",
                                  "mailto:a%0d%0aRCPT@x.test"}) {
    EXPECT_THAT(ParseReportUris(wrong), IsEmpty()) << wrong;
  }
  std::string many;
  for (int i = 0; i < 50; ++i) many += "mailto:a" + std::to_string(i) + "@x.test,";
  EXPECT_EQ(ParseReportUris(many).size(), kReportAddressesMax);
}

class ReportAddressesTest : public ::testing::Test {
 protected:
  void Publish(const std::string& name, const std::string& text) {
    dns_.Add(name, net::DnsType::kTxt, net::EncodeTxt(text));
  }
  base::Result<std::vector<ReportAddress>> Find(std::string reports_to) {
    return async::RunTask(context_, FindReportAddresses(&resolver_, "mail.x.test", std::move(reports_to)));
  }

  asio::io_context context_{1};
  net::DnsTable dns_;
  net::ScriptedResolver resolver_{context_.get_executor(), &dns_, std::chrono::milliseconds(20)};
};

TEST_F(ReportAddressesTest, AreTakenWithinTheOrganisation) {
  Publish("_dmarc.x.test", "v=DMARC1; p=none");
  Publish("_dmarc.mail.x.test", "v=DMARC1; p=none");
  EXPECT_THAT(*Find("mailto:a@x.test,mailto:b@reports.x.test"),
              ElementsAre(ReportAddress{"a@x.test"}, ReportAddress{"b@reports.x.test"}));
}

TEST_F(ReportAddressesTest, NeedTheConsentOfOthers) {
  Publish("_dmarc.x.test", "v=DMARC1; p=none");
  EXPECT_THAT(*Find("mailto:a@victim.test"), IsEmpty());
  Publish("mail.x.test._report._dmarc.victim.test", "yes, please");
  EXPECT_THAT(*Find("mailto:a@victim.test"), IsEmpty());
  Publish("mail.x.test._report._dmarc.reader.test", "v=DMARC1");
  EXPECT_THAT(*Find("mailto:a@reader.test"), ElementsAre(ReportAddress{"a@reader.test"}));
}

TEST_F(ReportAddressesTest, MayBeReplacedByTheirOwnHostOnly) {
  Publish("_dmarc.x.test", "v=DMARC1; p=none");
  Publish("mail.x.test._report._dmarc.reader.test", "v=DMARC1; rua=mailto:box7@reader.test");
  EXPECT_THAT(*Find("mailto:a@reader.test"), ElementsAre(ReportAddress{"box7@reader.test"}));
  Publish("mail.x.test._report._dmarc.sly.test", "v=DMARC1; rua=mailto:a@victim.test");
  EXPECT_THAT(*Find("mailto:a@sly.test"), IsEmpty());
}

TEST_F(ReportAddressesTest, AreNotKnownWhileTheDnsFails) {
  Publish("_dmarc.x.test", "v=DMARC1; p=none");
  dns_.Fail("mail.x.test._report._dmarc.reader.test", net::DnsType::kTxt);
  EXPECT_FALSE(Find("mailto:a@reader.test").has_value());
}

}  // namespace
}  // namespace filter::sender
