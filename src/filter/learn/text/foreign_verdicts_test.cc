#include "filter/learn/text/foreign_verdicts.h"

#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "filter/learn/text/features.h"

namespace filter::learn {
namespace {

TEST(ForeignVerdicts, TagsInTheSubjectAreTakenOff) {
  const std::pair<std::string_view, std::string_view> rows[] = {{"*** SPAM *** Offer", "Offer"},
                                                                {"[SPAM] Offer", "Offer"},
                                                                {"{Spam?} Offer", "Offer"},
                                                                {"*****SPAM*****", ""},
                                                                {"Spam report", "Spam report"},
                                                                {"[spamassassin] news", "[spamassassin] news"},
                                                                {"[", "["},
                                                                {"", ""}};
  for (const auto& [subject, left] : rows) EXPECT_EQ(WithoutSpamTag(subject), left);
}

TEST(ForeignVerdicts, LeaveNoFeatures) {
  const auto features = [](const std::string& mail) { return FindFeatures(ReadMail(mail), 1).all.hashes; };
  EXPECT_EQ(features("X-Spam-Flag: YES\r\nx-rspamd-score: 9\r\nSubject: [SPAM] Offer\r\n\r\ntext"),
            features("Subject: Offer\r\n\r\ntext"));
}

}  // namespace
}  // namespace filter::learn
