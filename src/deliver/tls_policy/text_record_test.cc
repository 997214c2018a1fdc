#include "deliver/tls_policy/text_record.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "net/dns_rdata_testing.h"

namespace deliver::tls_policy {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::vector<std::string> Txt(const std::vector<std::string>& texts) {
  std::vector<std::string> rdatas;
  for (const std::string& text : texts) rdatas.push_back(net::EncodeTxt(text));
  return rdatas;
}

TEST(StsRecord, HasAnIdWhenItIsTheOnlyOne) {
  const struct {
    const char* label;
    std::vector<std::string> texts;
    std::optional<std::string> id;
  } rows[] = {
      {"as the RFC has it", {"v=STSv1; id=20160831085700Z;"}, "20160831085700Z"},
      {"without the last semicolon", {"v=STSv1;id=1"}, "1"},
      {"beside others", {"v=spf1 -all", "v=STSv1; id=a1", "hello"}, "a1"},
      {"with an unknown field", {"v=STSv1; x=y; id=a1"}, "a1"},
      {"none", {}, std::nullopt},
      {"two", {"v=STSv1; id=1", "v=STSv1; id=2"}, std::nullopt},
      {"another version", {"v=STSv2; id=1"}, std::nullopt},
      {"the version not first", {"id=1; v=STSv1"}, std::nullopt},
      {"no id", {"v=STSv1;"}, std::nullopt},
      {"an empty id", {"v=STSv1; id=;"}, std::nullopt},
      {"an id with a sign", {"v=STSv1; id=2026-12-24"}, std::nullopt},
      {"an id of 33", {"v=STSv1; id=" + std::string(33, 'a')}, std::nullopt},
  };
  for (const auto& row : rows) {
    SCOPED_TRACE(row.label);
    EXPECT_EQ(ReadStsId(Txt(row.texts)), row.id);
  }
}

TEST(ReportTargets, AreAddressesAndPages) {
  const auto read = [](const std::string& text) { return ReadReportTargets(Txt({text}), 2); };
  const auto by_mail = [](const std::string& address) { return ReportTarget{.address = address}; };
  const auto page = [](const std::string& host, const std::string& path) {
    return ReportTarget{.host = host, .path = path};
  };
  EXPECT_THAT(read("v=TLSRPTv1; rua=mailto:tls@Example.test"), ElementsAre(by_mail("tls@example.test")));
  EXPECT_THAT(read("v=TLSRPTv1;rua=https://Example.test/v1?to=A,mailto:a@example.test, mailto:b@other.test"),
              ElementsAre(page("example.test", "/v1?to=A"), by_mail("a@example.test")));
  EXPECT_THAT(read("v=TLSRPTv1; rua=mailto:a@x.test,mailto:b@x.test,mailto:c@x.test"),
              ElementsAre(by_mail("a@x.test"), by_mail("b@x.test")));
  EXPECT_THAT(read("v=TLSRPTv1; rua=mailto:a%2Bb@x.test?subject=hello"), ElementsAre(by_mail("a+b@x.test")));
  EXPECT_THAT(read("v=TLSRPTv1; rua=https://x.test:443,HTTPS://x.test?a#b"),
              ElementsAre(page("x.test", "/"), page("x.test", "/?a")));
  for (const std::string uri : {"mailto:nobody", "", "http://x.test/", "https://", "https://a@x.test/",
                                "https://x.test:8443/", "https://x.test/a b", "https://x.test/a\r\nb"}) {
    EXPECT_THAT(read("v=TLSRPTv1; rua=" + uri), IsEmpty()) << uri;
  }
  EXPECT_THAT(read("v=TLSRPTv1"), IsEmpty());
  EXPECT_THAT(ReadReportTargets(Txt({"v=TLSRPTv1; rua=mailto:a@x.test", "v=TLSRPTv1; rua=mailto:b@x.test"}), 5),
              IsEmpty());
}

}  // namespace
}  // namespace deliver::tls_policy
