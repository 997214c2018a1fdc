#include "mail/ascii.h"

#include <gtest/gtest.h>

namespace mail {
namespace {

TEST(Ascii, ChangesTheCaseOfAsciiLettersOnly) {
  const struct {
    std::string_view text, upper, lower;
  } rows[] = {
      {"", "", ""},
      {"azAZ", "AZAZ", "azaz"},
      {"@[`{0", "@[`{0", "@[`{0"},
      {"äÄ", "äÄ", "äÄ"},
  };
  for (const auto& row : rows) {
    EXPECT_EQ(UpperAscii(row.text), row.upper);
    EXPECT_EQ(LowerAscii(row.text), row.lower);
  }
}

}  // namespace
}  // namespace mail
