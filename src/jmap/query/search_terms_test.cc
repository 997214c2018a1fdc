#include "jmap/query/search_terms.h"

#include <gtest/gtest.h>

namespace jmap {
namespace {

TEST(SearchTermsOf, SplitsAtWhiteSpaceOutsideOfPhrases) {
  const struct {
    std::string_view text;
    std::vector<SearchTerm> terms;
  } rows[] = {
      {"", {}},
      {" \t\"\" ' '", {}},
      {" Red\u3000 BUS ", {{"red"}, {"bus"}}},
      {"\" Red  bus \" 'last stop' now", {{"red bus", true}, {"last stop", true}, {"now"}}},
      {R"("say \"hi\" \\ \'x\' \n")", {{R"(say "hi" \ 'x' \n)", true}}},
      {"six o'clock, Ann's", {{"six"}, {"o'clock,"}, {"ann's"}}},
      {"'Ann's bus'", {{"ann's bus", true}}},
      {"\"open ended'", {{"\"open"}, {"ended'"}}},
      {"\"a\\", {{"\"a\\"}}},
  };
  for (const auto& row : rows) EXPECT_EQ(SearchTermsOf(row.text), row.terms) << row.text;
}

}  // namespace
}  // namespace jmap
