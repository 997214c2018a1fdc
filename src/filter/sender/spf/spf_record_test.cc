#include "filter/sender/spf/spf_record.h"

#include <gtest/gtest.h>

namespace filter::sender {
namespace {

TEST(SpfRecord, IsKnownByItsVersion) {
  for (const std::string_view text : {"v=spf1", "V=SPF1 -all", "v=spf1 "}) EXPECT_TRUE(IsSpfRecord(text)) << text;
  for (const std::string_view text : {"", "v=spf", "v=spf10", "v=spf1;-all", " v=spf1", "spf2.0/pra"}) {
    EXPECT_FALSE(IsSpfRecord(text)) << text;
  }
}

TEST(SpfRecord, HasTermsWithStatesAndNetworks) {
  const auto record = ParseSpfRecord(
      "v=spf1  a/24//64 ?MX:mail.example/28 -ip4:192.0.2.0/24 ip6:2001:db8::/32 "
      "exists:%{i}.example ptr ~all exp=why.example redirect=_spf.example x-y=%{d} ");
  ASSERT_TRUE(record.has_value()) << record.error().message();
  ASSERT_EQ(record->terms.size(), 7u);
  const auto& terms = record->terms;
  EXPECT_EQ(terms[0].kind, SpfTerm::Kind::kA);
  EXPECT_EQ(terms[0].v4_bits, 24);
  EXPECT_EQ(terms[0].v6_bits, 64);
  EXPECT_FALSE(terms[0].target.has_value());
  EXPECT_EQ(terms[1].kind, SpfTerm::Kind::kMx);
  EXPECT_EQ(terms[1].state, Spf::State::kNeutral);
  EXPECT_EQ(terms[1].v4_bits, 28);
  EXPECT_EQ(terms[1].v6_bits, 128);
  EXPECT_EQ(terms[1].target, *ParseDomainSpec("mail.example"));
  EXPECT_EQ(terms[1].text, "?MX:mail.example/28");
  EXPECT_EQ(terms[2].state, Spf::State::kFail);
  EXPECT_EQ(terms[2].network, *net::ParseIpAddress("192.0.2.0"));
  EXPECT_EQ(terms[2].v4_bits, 24);
  EXPECT_TRUE(terms[3].network.is_v6());
  EXPECT_EQ(terms[3].v6_bits, 32);
  EXPECT_EQ(terms[4].kind, SpfTerm::Kind::kExists);
  EXPECT_EQ(terms[5].kind, SpfTerm::Kind::kPtr);
  EXPECT_EQ(terms[6].state, Spf::State::kSoftFail);
  EXPECT_EQ(record->redirect, *ParseDomainSpec("_spf.example"));
  EXPECT_EQ(record->explanation, *ParseDomainSpec("why.example"));
}

TEST(SpfRecord, SaysWhatIsWrong) {
  const std::pair<std::string_view, std::string_view> cases[] = {
      {"v=spf1 moo -all", "\"moo\" is no mechanism"},
      {"v=spf1 -all:x.example", "\"-all:x.example\": there is more than belongs here"},
      {"v=spf1 include -all", "\"include\": a domain is missing"},
      {"v=spf1 a:192.0.2.1", "\"a:192.0.2.1\": \"192.0.2.1\" is no domain"},
      {"v=spf1 ip4:192.0.2", "\"ip4:192.0.2\": there is no IP address"},
      {"v=spf1 ip4:2001:db8::1", "\"ip4:2001:db8::1\": the address is of the other kind"},
      {"v=spf1 ip6:192.0.2.1", "\"ip6:192.0.2.1\": the address is of the other kind"},
      {"v=spf1 ip4:192.0.2.1/33", "\"ip4:192.0.2.1/33\": the length of the network is wrong"},
      {"v=spf1 a/024", "\"a/024\": the length of the network is wrong"},
      {"v=spf1 redirect=a.example redirect=b.example", "\"redirect=\" stands twice"},
      {"v=spf1 1up=foo", "\"1up=\" is no modifier"},
      {"v=spf1 exists:%{x}.example", "\"exists:%{x}.example\": there is no macro %{x}"},
      {"v=spf2", "it does not begin with \"v=spf1\""},
  };
  for (const auto& [text, message] : cases) {
    const auto record = ParseSpfRecord(text);
    ASSERT_FALSE(record.has_value()) << text;
    EXPECT_EQ(record.error().message(), message);
  }
  EXPECT_FALSE(ParseSpfRecord("v=spf1 " + std::string(kSpfRecordBytesMax, ' ')).has_value());
}

}  // namespace
}  // namespace filter::sender
