#include "filter/sender/forged_sender.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace filter::sender {
namespace {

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
    EXPECT_EQ(IsSenderForged(fields, "ann@news.example.org"), row.is_forged) << fields;
    EXPECT_FALSE(IsSenderForged(fields, "owner-list@example.org")) << fields;
    EXPECT_FALSE(IsSenderForged(fields, "")) << fields;
  }
  EXPECT_FALSE(IsSenderForged("", "ann@example.org"));
}

TEST(Poster, IsProvenWithTheAuthorThatMembersSee) {
  using enum PosterProof;
  using enum Spf::State;
  const auto signed_by = [](std::string domain, DkimResult::State state = DkimResult::State::kPass) {
    DkimResult signature;
    signature.state = state;
    signature.domain = std::move(domain);
    return SenderChecks{.dkim = {signature}};
  };
  SenderChecks failing_dmarc;
  failing_dmarc.dmarc.emplace().state = Dmarc::State::kFail;
  const struct {
    Spf::State spf;
    SenderChecks more;
    std::string_view author;
    PosterProof proof;
  } rows[] = {
      {kPass, {}, "ann@example.org", kVerified},
      {kPass, {}, "news@mail.example.org", kVerified},
      {kPass, signed_by("example.net"), "ann@example.net", kVerified},  // A service sends for her.
      {kFail, signed_by("example.org"), "ann@example.org", kVerified},  // It was forwarded.
      {kFail, signed_by("example.org"), "sam@example.org", kUnverified},
      {kFail, signed_by("example.net"), "ann@example.org", kUnverified},
      {kNone, {}, "ann@example.org", kUnverified},
      {kPass, {}, "boss@example.net", kUnverified},
      {kPass, {}, "", kUnverified},
      {kPass, failing_dmarc, "boss@hr.example.org", kUnverified},
      {kTempError, {}, "ann@example.org", kUnknownForNow},
      {kFail, signed_by("example.org", DkimResult::State::kTempError), "ann@example.org", kUnknownForNow},
      {kFail, signed_by("example.net", DkimResult::State::kTempError), "ann@example.org", kUnverified},
  };
  for (const auto& row : rows) {
    SenderChecks checks = row.more;
    checks.spf.emplace().state = row.spf;
    checks.spf->domain = "example.org";
    EXPECT_EQ(ProvePoster(checks, "ann@example.org", row.author), row.proof) << "row " << &row - rows;
  }
  EXPECT_EQ(ProvePoster(signed_by("example.org"), "ann@example.org", "ann@example.org"), kNotChecked);
}

}  // namespace
}  // namespace filter::sender
