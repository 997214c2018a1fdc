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
  const struct {
    std::string_view spf;
    std::string_view more;
    std::string_view author;
    PosterProof proof;
  } rows[] = {
      {"pass", "dkim=none", "ann@example.org", kVerified},
      {"pass", "dkim=none", "news@mail.example.org", kVerified},
      {"pass", "dkim=pass header.d=example.net", "ann@example.net", kVerified},  // A service sends for her.
      {"fail", "dkim=pass header.d=example.org", "ann@example.org", kVerified},  // It was forwarded.
      {"fail", "dkim=pass header.d=example.org", "sam@example.org", kUnverified},
      {"fail", "dkim=pass header.d=example.net", "ann@example.org", kUnverified},
      {"none", "dkim=none", "ann@example.org", kUnverified},
      {"pass", "dkim=none", "boss@example.net", kUnverified},
      {"pass", "dkim=none", "", kUnverified},
      {"pass", "dmarc=fail header.from=hr.example.org", "boss@hr.example.org", kUnverified},
      {"temperror", "dkim=none", "ann@example.org", kUnknownForNow},
      {"fail", "dkim=temperror header.d=example.org", "ann@example.org", kUnknownForNow},
      {"fail", "dkim=temperror header.d=example.net", "ann@example.org", kUnverified},
  };
  for (const auto& row : rows) {
    const std::string fields =
        fmt::format("Authentication-Results: mx.test; spf={} smtp.mailfrom=ann@example.org; {}\r\n", row.spf, row.more);
    EXPECT_EQ(ProvePoster(fields, "ann@example.org", row.author), row.proof) << fields << row.author;
  }
  for (const char* fields : {"", "Authentication-Results: mx.test; dkim=none\r\n"})
    EXPECT_EQ(ProvePoster(fields, "ann@example.org", "ann@example.org"), kNotChecked);
}

}  // namespace
}  // namespace filter::sender
