#include "node/tls/acme_config.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace node {
namespace {

constexpr std::string_view kAcmeOn = "acme.directory = \"https://ca.test/dir\"\nacme.agree_to_terms = true\n";

base::Result<NodeConfig> WithAcme(const std::string& more) {
  return ParseConfig("hostname = \"mx.a.test\"\n" + std::string(kAcmeOn) + more, "test");
}

TEST(AcmeConfig, NeedsTheAgreementToTheTerms) {
  EXPECT_THAT(ParseConfig("acme.directory = \"https://ca.test/dir\"", "test").error().message(),
              testing::HasSubstr("acme.agree_to_terms = true"));
}

TEST(AcmeConfig, RefusesWhatCannotWork) {
  const std::pair<const char*, const char*> cases[] = {{"acme.names = [\"*.a.test\"]", "dns-01"},
                                                       {"acme.names = [\"mail\"]", "not a host name"},
                                                       {"acme.names = [\"a.*.test\"]", "not a host name"},
                                                       {"acme.contact = \"nobody\"", "mail address"},
                                                       {"acme.dns_command = [\"hook\"]", "absolute path"},
                                                       {"acme.dns_command_timeout = 7201", "1 to 7200"},
                                                       {"acme.eab_key_id = \"1\"", "together"}};
  for (const auto& [line, said] : cases) {
    const auto config = WithAcme(line);
    EXPECT_THAT(config ? "taken" : config.error().message(), testing::HasSubstr(said)) << line;
  }
}

TEST(AcmeConfig, WarnsOfAChallengeThatTheNodeCannotAnswer) {
  const std::pair<const char*, const char*> cases[] = {
      {"", "public.listen to port 80"},
      {"public.listen = [\"127.0.0.1:80\"]", "none"},
      {"acme.challenge = \"tls-alpn-01\"", "public.listen_tls"},
      {"acme.challenge = \"dns-01\"\nacme.dns_command = [\"/nonexistent\"]", "run /nonexistent"}};
  for (const auto& [lines, said] : cases) {
    const std::vector<routing::Problem> warnings = AcmeConfigWarnings(WithAcme(lines).value());
    EXPECT_THAT(warnings.empty() ? "none" : warnings.front().text, testing::HasSubstr(said)) << lines;
  }
}

TEST(AcmeConfig, TheMainCertificateHasAllNamesThatMailClientsUse) {
  const auto config = WithAcme(
      "acme.names = [\"Mail.Bücher.test\"]\npublic.hostname = \"imap.a.test\"\nmail.domains = [\"a.test\"]\n"
      "public.listen_tls = [\"0.0.0.0:443\"]\nimap.listen_tls = [\"0.0.0.0:993\"]\n"
      "submission.listen_tls = [\"0.0.0.0:465\"]");
  const std::vector<acme::Wanted> wanted = WantedCertificatesOf(config.value(), {"Node2.a.test", ""});
  EXPECT_THAT(wanted.front().names,
              testing::ElementsAre("imap.a.test", "mail.xn--bcher-kva.test", "mx.a.test", "node2.a.test"));
  EXPECT_THAT(wanted, testing::Contains(acme::Wanted{"autoconfig.a.test", {"autoconfig.a.test"}}));
}

}  // namespace
}  // namespace node
