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

}  // namespace
}  // namespace filter::sender
