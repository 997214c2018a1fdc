#include "mail/text/collation.h"

#include <tuple>

#include <gtest/gtest.h>

namespace mail {
namespace {

TEST(CollationKey, IgnoresCaseAndHowACharacterIsComposed) {
  EXPECT_EQ(CollationKey("Grüße"), CollationKey("GRu\u0308ßE"));
  EXPECT_EQ(CollationKey("\u01c4"), "Dz\u030c");  // The example of RFC 5051 §2.
  EXPECT_LT(CollationKey("z"), CollationKey("_"));
  EXPECT_LT(CollationKey("Ärger"), CollationKey("b"));
}

TEST(BaseSubject, IsWithoutTheMarksOfRepliesForwardsAndLists) {
  const std::tuple<std::string_view, std::string_view, bool> rows[] = {
      {"", "", false},
      {" a \t b ", "A B", false},
      {"Re: a", "A", true},
      {"RE : fw: Fwd[2]:a", "A", true},
      {"Re:", "", true},
      {"Report: a", "REPORT: A", false},
      {"[list] a", "A", false},
      {"[list] Re: [list] a", "A", true},
      {"[one] [two]", "[TWO]", false},
      {"Re: [External]", "[EXTERNAL]", true},
      {"[a[b] c", "[A[B] C", false},
      {"a (fwd) (Fwd)", "A", true},
      {"[Fwd: Re: a (fwd)]", "A", true},
      {"Re: [fwd: [fwd: a]]", "A", true},
  };
  for (const auto& [subject, key, is_reply] : rows) {
    const BaseSubject base = BaseSubjectOf(subject);
    EXPECT_EQ(base.key, key) << subject;
    EXPECT_EQ(base.is_reply, is_reply) << subject;
  }
}

}  // namespace
}  // namespace mail
