#include "app/cli/dns/dns_text.h"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "app/cli/dns/dns_tls.h"
#include "net/self_signed.h"
#include "routing/testing.h"

namespace app {
namespace {

using testing::HasSubstr;

// A zone file takes strings of up to 255 bytes, and joins those of a record.
TEST(ZoneText, KeepsAValueOnOneLineThatIsTooLongForIts) {
  const std::string key(400, 'k');
  const std::string strings = '"' + key.substr(0, 255) + "\" \"" + key.substr(255) + '"';
  EXPECT_EQ(ZoneText({{.name = "a.test", .type = net::DnsType::kMx, .value = "10 mx.a.test."},
                      {.name = "k.a.test", .type = net::DnsType::kTxt, .value = key}}),
            "  a.test.   MX   10 mx.a.test.\n  k.a.test. TXT\n      " + strings + "\n");
}

TEST(TlsPolicyInstructions, HaveATextAndItsRecords) {
  node::NodeConfig config;
  config.hostname = "MX.example.org";
  EXPECT_EQ(TlsPolicyInstructions(config), "");
  config.domains = {"example.org"};
  const std::string text = TlsPolicyInstructions(config);
  EXPECT_THAT(text,
              HasSubstr("https://mta-sts.example.org/.well-known/mta-sts.txt:\n  version: STSv1\n  mode: testing\n"
                        "  mx: mx.example.org\n  max_age: 604800\n"));
  EXPECT_THAT(text, testing::ContainsRegex("_mta-sts.example.org. +TXT +\"v=STSv1; id=[0-9a-f]{8}\""));
  config.hostname = "mx2.example.org";
  EXPECT_NE(TlsPolicyInstructions(config), text);
}

TEST(TlsPolicyInstructions, HaveTheRecordOfACertificateThatIsThere) {
  const routing::TableFolder folder;
  node::NodeConfig config;
  config.hostname = "mx.example.org";
  config.domains = {"example.org"};
  config.tls_certificate = folder.Path("none.pem");
  EXPECT_THAT(TlsPolicyInstructions(config), testing::Not(HasSubstr("TLSA")));
  config.tls_certificate = net::MakeSelfSigned(folder.Path("."), "mx.example.org").value().certificate;
  EXPECT_THAT(TlsPolicyInstructions(config),
              testing::ContainsRegex("_25._tcp.mx.example.org. TLSA\n? +3 1 1 [0-9a-f]{64}\n"));
}

TEST(DnsInstructions, SayWhatOnlyTheOperatorCanKnow) {
  const auto config = node::ParseConfig("hostname = \"mx.a.test\"\n[mail]\ndomains = [\"a.test\"]\n", "test");
  ASSERT_TRUE(config.has_value());
  EXPECT_THAT(DnsInstructions(*config, {}), HasSubstr("no public address"));
  EXPECT_THAT(DnsInstructions(*config, {"192.0.2.1"}),
              HasSubstr("Ask the provider of 192.0.2.1 to set its reverse DNS (PTR): mx.a.test"));
}

}  // namespace
}  // namespace app
