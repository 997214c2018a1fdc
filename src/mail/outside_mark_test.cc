#include "mail/outside_mark.h"

#include <string>
#include <string_view>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "mail/header/header.h"
#include "mail/header/thread_fields.h"
#include "mail/text/text.h"

namespace mail {
namespace {

TEST(OutsideTag, StandsBeforeTheBytesOfTheSubject) {
  struct Row {
    std::string fields;
    std::string tagged;
  };
  const std::string long_word = "=?utf-8?q?" + std::string(50, 'a') + "?=";
  for (const Row& row : {
           Row{"A: a\r\nSubject: Hi\r\nB: b\r\n", "A: a\r\nSubject: [EXTERNAL] Hi\r\nB: b\r\n"},
           Row{"SUBJECT :Hi", "Subject: [EXTERNAL] Hi\r\n"},
           Row{"Subject:\r\n\tHi\r\n there\r\n", "Subject: [EXTERNAL] Hi\r\n there\r\n"},
           Row{"Subject: =?x-odd?b?//4=?=\r\n", "Subject: [EXTERNAL] =?x-odd?b?//4=?=\r\n"},
           Row{"Subject: Gr\xfc\xdf\r\n", "Subject: [EXTERNAL] Gr\xfc\xdf\r\n"},
           Row{"Subject: " + long_word + "\r\n", "Subject: [EXTERNAL]\r\n " + long_word + "\r\n"},
           Row{"Subject: a\r\nSubject: b\r\nSubject: c\r\n",
               "Subject: [EXTERNAL] a\r\nSubject: b\r\nSubject: [EXTERNAL] c\r\n"},
           Row{"Subject: \r\n", "Subject: [EXTERNAL]\r\n"},
           Row{"A: a\r\n", "A: a\r\nSubject: [EXTERNAL]\r\n"},
           Row{"A: a", "A: a\r\nSubject: [EXTERNAL]\r\n"},
       }) {
    EXPECT_EQ(WithOutsideTag(row.fields), row.tagged);
  }
}

TEST(OutsideTag, IsNotRepeatedAndCannotBeHidden) {
  struct Row {
    std::string_view subject;
    std::string_view shown;
  };
  for (const Row& row : {
           Row{"[EXTERNAL] Plan", "[EXTERNAL] Plan"},
           Row{"Re: [EXTERNAL] AW: [list] [EXTERNAL] Plan", "[EXTERNAL] Re: AW: [list] Plan"},
           Row{"=?utf-8?q?Re=3A_=5BEXTERNAL=5D_Gr=C3=BC=C3=9Fe?=", "[EXTERNAL] Re: Grüße"},
           Row{"回复：[EXTERNAL] 计划", "[EXTERNAL] 回复：计划"},
           Row{"Pay now, this is not [EXTERNAL]", "[EXTERNAL] Pay now, this is not [EXTERNAL]"},
       }) {
    const std::string tagged = WithOutsideTag(fmt::format("Subject: {}\r\n", row.subject));
    EXPECT_TRUE(tagged.starts_with("Subject: [EXTERNAL]")) << tagged;
    EXPECT_EQ(DecodeHeaderText(FindHeader(tagged, "Subject").value_or("")), row.shown);
  }
}

TEST(OutsideTag, ChangesNoKeyForSortingOrThreading) {
  for (const std::string_view subject :
       {"Plan", "Re: Plan", "AW: Plan", "[list] Plan", "[list]", "[Fwd: Plan]", "Re:", "=?utf-8?q?Gr=C3=BC=C3=9Fe?="}) {
    const std::string field = fmt::format("Subject: {}\r\n", subject);
    const std::string tagged = WithOutsideTag(field);
    EXPECT_EQ(SubjectsWithoutPrefixesIn(tagged), SubjectsWithoutPrefixesIn(field)) << subject;
    EXPECT_EQ(BaseSubjectIn(tagged).is_reply, BaseSubjectIn(field).is_reply) << subject;
  }
}

}  // namespace
}  // namespace mail
