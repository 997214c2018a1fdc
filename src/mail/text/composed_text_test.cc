#include "mail/text/composed_text.h"

#include <string>

#include <gtest/gtest.h>

namespace mail {
namespace {

TEST(Composed, JoinsLettersAndTheirMarks) {
  EXPECT_EQ(Composed("Jubila\u0308um"), "Jubil\u00e4um");
  EXPECT_EQ(Composed("Jubil\u00e4um"), "Jubil\u00e4um");
  EXPECT_EQ(Composed("\u1112\u1161\u11ab"), "\ud55c");
  EXPECT_EQ(Composed("Latin-1: \xe4 stays"), "Latin-1: \xe4 stays");
}

TEST(Composed, JoinsThemAnywhereInALongText) {
  for (std::size_t shift = 0; shift < 4; ++shift) {
    std::string text(shift, ' ');
    std::string expected = text;
    for (int i = 0; i < 2000; ++i) {
      text += "u\u0308";
      expected += "\u00fc";
    }
    EXPECT_EQ(Composed(text), expected) << shift;
  }
}

// In one piece, sorting these marks would take minutes.
TEST(Composed, KeepsALongRunOfMarks) {
  std::string text;
  for (int i = 0; i < 200'000; ++i) text += "\u0301\u0316";
  EXPECT_EQ(Composed(text).size(), text.size());
}

}  // namespace
}  // namespace mail
