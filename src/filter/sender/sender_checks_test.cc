#include "filter/sender/sender_checks.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "filter/sender/authentication_results.h"

namespace filter::sender {
namespace {

TEST(SenderChecks, AreTheSameWhenTranslatedFromTheField) {
  for (std::uint8_t number = 0; number <= static_cast<std::uint8_t>(Spf::State::kPermError); ++number) {
    Spf spf;
    spf.state = static_cast<Spf::State>(number);
    spf.is_of_helo = number == 1;
    std::vector<DkimResult> signatures(2);
    signatures[0].state = static_cast<DkimResult::State>(number % 6);
    signatures[0].domain = "example.org";
    signatures[1].state = DkimResult::State::kPass;
    signatures[1].domain = "example.net";
    Dmarc dmarc;
    dmarc.state = static_cast<Dmarc::State>(number % 5);
    dmarc.policy = static_cast<Dmarc::Policy>(number % 3);
    dmarc.domain = dmarc.policy_domain = "example.org";
    const auto fill = [&](auto record) {
      Add(spf, "a=b@example.org", &record);
      Add(signatures, &record);
      Add(dmarc, &record);
      return record;
    };
    const std::string field = WriteResults(fill(AuthenticationResults{.server = "mx.test"}));
    EXPECT_TRUE(TranslateResults(field) == fill(SenderChecks())) << field;
  }
}

TEST(ForgedSender, IsOneThatItsDomainDisowns) {
  const struct {
    std::string_view spf;
    std::string_view more;
    bool is_forged;
  } rows[] = {
      {"fail", "dkim=none", true},
      {"fail", "dkim=fail header.d=example.org", true},
      {"fail", "dkim=pass header.d=example.net; dmarc=pass header.from=example.net", true},
      {"fail", "dkim=pass header.d=example.org", false},  // Forwarded to us without SRS.
      {"softfail", "dmarc=fail header.from=example.org policy.dmarc=reject", true},
      {"none", "dmarc=fail header.from=example.org policy.dmarc=quarantine", true},
      {"softfail", "dmarc=fail header.from=example.org policy.dmarc=none", false},
      {"softfail", "dmarc=fail header.from=example.net policy.dmarc=reject", false},
      {"temperror", "dmarc=fail header.from=example.org policy.dmarc=reject", false},
      {"pass", "dmarc=fail header.from=example.net policy.dmarc=reject", false},  // A mailing list.
  };
  for (const auto& row : rows) {
    const std::string fields = fmt::format(
        "Authentication-Results: mx.test; spf={} smtp.mailfrom=ann@news.example.org; {}\r\n", row.spf, row.more);
    EXPECT_EQ(IsSenderForged(TranslateResults(fields), "ann@news.example.org"), row.is_forged) << fields;
    EXPECT_FALSE(IsSenderForged(TranslateResults(fields), "owner-list@example.org")) << fields;
    EXPECT_FALSE(IsSenderForged(TranslateResults(fields), "")) << fields;
  }
  EXPECT_FALSE(IsSenderForged({}, "ann@example.org"));
}

TEST(Author, IsProvenByTheDomainInFrom) {
  using enum AuthorProof;
  const struct {
    std::string_view results;
    AuthorProof proof;
  } rows[] = {
      {"spf=pass smtp.mailfrom=ann@example.org", kVerified},
      {"spf=pass smtp.mailfrom=\"prvs=0412ab=ann@mail.example.org\"", kVerified},
      {"spf=pass smtp.mailfrom=bounces@example.net; dkim=pass header.d=example.org", kVerified},
      {"spf=fail smtp.mailfrom=ann@example.org; dkim=pass header.d=example.org", kVerified},
      {"spf=fail smtp.mailfrom=ann@example.org; dkim=pass header.d=example.net", kUnverified},
      {"spf=none smtp.mailfrom=ann@example.org", kUnverified},
      {"spf=pass smtp.mailfrom=ann@example.net", kUnverified},
      {"spf=pass smtp.helo=example.org", kUnverified},
      {"spf=pass smtp.mailfrom=ann@hr.example.org; dmarc=fail header.from=example.org", kUnverified},
      {"spf=temperror smtp.mailfrom=ann@example.org", kUnknownForNow},
      {"spf=fail smtp.mailfrom=ann@example.org; dkim=temperror header.d=example.org", kUnknownForNow},
      {"spf=fail smtp.mailfrom=ann@example.org; dkim=temperror header.d=example.net", kUnverified},
      {"dkim=none", kNotChecked},
  };
  for (const auto& row : rows) {
    const std::string fields = fmt::format("Authentication-Results: mx.test; {}\r\n", row.results);
    EXPECT_EQ(ProveAuthor(TranslateResults(fields), "example.org"), row.proof) << fields;
  }
  EXPECT_EQ(ProveAuthor({}, "example.org"), kNotChecked);
}

TEST(Author, FailsDmarcIfForwardedWhenOnlySpfMeetsAnEnforcedPolicy) {
  const struct {
    std::string_view dkim;
    std::string_view dmarc;
    std::string_view policy;
    bool fails;
  } rows[] = {
      {"none", "pass", "reject", true},
      {"none", "pass", "quarantine", true},
      {"pass header.d=example.net", "pass", "reject", true},
      {"fail header.d=example.org", "pass", "reject", true},
      {"pass header.d=mail.example.org", "pass", "reject", false},
      {"none", "pass", "none", false},
      {"none", "fail", "reject", false},  // A forgery must not pass under our name.
  };
  for (const auto& row : rows) {
    const std::string fields =
        fmt::format("Authentication-Results: mx.test; dkim={}; dmarc={} header.from=example.org policy.dmarc={}\r\n",
                    row.dkim, row.dmarc, row.policy);
    EXPECT_EQ(FailsDmarcIfForwarded(TranslateResults(fields)), row.fails) << fields;
  }
}

}  // namespace
}  // namespace filter::sender
