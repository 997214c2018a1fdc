#include "filter/forged_fields.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace filter {
namespace {

TEST(ForgedFields, SignedSpamFieldsMayStayButNeverOurOwn) {
  const std::string header =
      "DKIM-Signature: v=1; h=from : X-Spam-Status:\r\n x-posthorn-verdict:authentication-results; bh=x-spam-flag\r\n"
      "ARC-Message-Signature: i=1; h=x-spam-score\r\nX-Spam-Status: No\r\nX-Spam-Score: 0\r\nX-Spam-Flag: NO\r\n"
      "X-Posthorn-Verdict: known\r\nAuthentication-Results: mx.test; spf=pass\r\n\r\n";
  const auto names_for = [&header](SpamFields spam_fields) {
    std::vector<std::string_view> names;
    for (const mail::HeaderField& field : FindForgedFields(header, {"mx.test"}, spam_fields))
      names.push_back(field.name);
    return names;
  };
  EXPECT_THAT(names_for(SpamFields::kForgedUnlessSigned),
              ::testing::ElementsAre("X-Spam-Flag", "X-Posthorn-Verdict", "Authentication-Results"));
  EXPECT_THAT(names_for(SpamFields::kForged), ::testing::SizeIs(5));
}

TEST(ForgedFields, ResultsInTheNameOfAnyOfOurServersAreFoundOnce) {
  const std::string header =
      "Authentication-Results: mx2.test; spf=pass\r\nAuthentication-Results: far.test; spf=pass\r\n"
      "Authentication-Results: mx1.test; spf=pass\r\n\r\n";
  const auto forged = FindForgedFields(header, {"mx1.test", "mx2.test", "mx1.test"});
  ASSERT_EQ(forged.size(), 2u);
  EXPECT_THAT(forged[0].raw, ::testing::HasSubstr("mx2.test"));
  EXPECT_THAT(forged[1].raw, ::testing::HasSubstr("mx1.test"));
}

}  // namespace
}  // namespace filter
