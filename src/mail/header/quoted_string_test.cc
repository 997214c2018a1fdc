#include "mail/header/quoted_string.h"

#include <gtest/gtest.h>

namespace mail {
namespace {

TEST(QuotedString, EscapesQuotesAndBackslashesOnly) {
  const struct {
    std::string_view text, quoted;
  } rows[] = {
      {"", R"("")"},
      {"ä 'b'", R"("ä 'b'")"},
      {R"(a"b\)", R"("a\"b\\")"},
  };
  for (const auto& row : rows) {
    EXPECT_EQ(QuotedString(row.text), row.quoted);
    std::string out = "x";
    AppendQuotedString(out, row.text);
    EXPECT_EQ(out, "x" + std::string(row.quoted));
  }
}

}  // namespace
}  // namespace mail
