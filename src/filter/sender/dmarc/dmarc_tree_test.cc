#include "filter/sender/dmarc/dmarc_tree.h"

#include <gtest/gtest.h>

#include "async/testing.h"
#include "net/dns_rdata_testing.h"
#include "net/resolver_testing.h"

namespace filter::sender {
namespace {

using Names = std::vector<std::string>;

// "mail.example.test psd=n" and the like.
std::vector<PublishedRecord> Found(const std::vector<std::pair<std::string, std::string>>& records) {
  std::vector<PublishedRecord> found;
  for (const auto& [domain, tags] : records) {
    found.push_back({.domain = domain, .record = *ParseDmarcRecord("v=DMARC1; " + tags)});
  }
  return found;
}

TEST(DmarcTree, IsWalkedInEightStepsAtMost) {
  EXPECT_EQ(NamesToWalk("a.mail.example.com"), (Names{"a.mail.example.com", "mail.example.com", "example.com", "com"}));
  EXPECT_EQ(NamesToWalk("com"), Names{"com"});
  // The example of RFC 9989 §4.10.
  EXPECT_EQ(NamesToWalk("a.b.c.d.e.f.g.h.i.j.mail.example.com"),
            (Names{"a.b.c.d.e.f.g.h.i.j.mail.example.com", "g.h.i.j.mail.example.com", "h.i.j.mail.example.com",
                   "i.j.mail.example.com", "j.mail.example.com", "mail.example.com", "example.com", "com"}));
  EXPECT_EQ(NamesToWalk("1.2.3.4.5.6.7.8").size(), 8u);
}

TEST(DmarcTree, ShowsTheOrganisationAndWhoseRecordHolds) {
  struct {
    std::vector<std::pair<std::string, std::string>> records;
    std::string organization;
    std::string holder;  // Empty: no record holds.
  } const cases[] = {
      // Of a.mail.example.com.
      {{}, "a.mail.example.com", ""},
      {{{"mail.example.com", ""}, {"example.com", ""}}, "example.com", "example.com"},
      {{{"mail.example.com", "psd=n"}}, "mail.example.com", "mail.example.com"},
      {{{"com", "psd=y"}}, "example.com", "com"},
      {{{"example.com", ""}, {"com", "psd=y"}}, "example.com", "example.com"},
      {{{"mail.example.com", ""}, {"com", "psd=y"}}, "example.com", "com"},
      {{{"a.mail.example.com", ""}, {"example.com", ""}}, "example.com", "a.mail.example.com"},
      {{{"a.mail.example.com", "psd=y"}}, "a.mail.example.com", "a.mail.example.com"},
      {{{"a.mail.example.com", ""}, {"mail.example.com", "psd=y"}}, "a.mail.example.com", "a.mail.example.com"},
  };
  for (const auto& test : cases) {
    const auto found = Found(test.records);
    EXPECT_EQ(OrganizationOf("a.mail.example.com", found), test.organization);
    const PublishedRecord* const record = RecordFor("a.mail.example.com", found);
    EXPECT_EQ(record == nullptr ? "" : record->domain, test.holder);
  }
}

class DmarcTreeTest : public testing::Test {
 protected:
  void Publish(const std::string& domain, const std::string& record) {
    dns_.Add("_dmarc." + domain, net::DnsType::kTxt, net::EncodeTxt(record));
  }
  // The names where records are; "failed" when the DNS does.
  Names Walk(const std::string& start) {
    const auto found = async::RunTask(context_, tree_.Walk(start));
    if (!found.has_value()) return {"failed"};
    Names names;
    for (const PublishedRecord& one : *found) names.push_back(one.domain);
    return names;
  }

  asio::io_context context_;
  net::DnsTable dns_;
  net::ScriptedResolver resolver_{context_.get_executor(), &dns_};
  DmarcTree tree_{&resolver_};
};

TEST_F(DmarcTreeTest, EndsAtARecordThatKnowsItsPlace) {
  Publish("mail.example.com", "v=DMARC1; p=none");
  Publish("example.com", "v=DMARC1; p=none; psd=n");
  Publish("com", "v=DMARC1; p=none; psd=y");
  EXPECT_EQ(Walk("a.mail.example.com"), (Names{"mail.example.com", "example.com"}));
  EXPECT_EQ(Walk("other.com"), Names{"com"});
}

TEST_F(DmarcTreeTest, AsksForEachNameOnce) {
  Walk("a.example.com");
  Walk("b.example.com");
  EXPECT_EQ(resolver_.asked(), (Names{"TXT _dmarc.a.example.com", "TXT _dmarc.example.com", "TXT _dmarc.com",
                                      "TXT _dmarc.b.example.com"}));
}

TEST_F(DmarcTreeTest, TakesSeveralRecordsForNone) {
  Publish("example.com", "v=DMARC1; p=none");
  Publish("example.com", "some other text");
  EXPECT_EQ(Walk("example.com"), Names{"example.com"});
  Publish("two.com", "v=DMARC1; p=none");
  Publish("two.com", "v=DMARC1; p=reject");
  EXPECT_EQ(Walk("two.com"), Names{});
}

TEST_F(DmarcTreeTest, NeedsNoAnswerOfATopLevelDomain) {
  Publish("example.com", "v=DMARC1; p=none");
  dns_.Fail("_dmarc.com", net::DnsType::kTxt);
  EXPECT_EQ(Walk("a.example.com"), Names{"example.com"});
  dns_.Fail("_dmarc.other.com", net::DnsType::kTxt);
  EXPECT_EQ(Walk("a.other.com"), Names{"failed"});
}

}  // namespace
}  // namespace filter::sender
