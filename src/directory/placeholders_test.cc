#include "directory/placeholders.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"

namespace directory {
namespace {

TEST(FillFilter, NoAddressChangesTheStructureOfTheFilter) {
  EXPECT_EQ(FillFilter("(|(mail=%s)(uid=%u)(o=%d))", "a*@b.test"), R"((|(mail=a\2a@b.test)(uid=a\2a)(o=b.test)))");
  constexpr std::string_view kCharacters("a()*\\%s@\0", 9);
  base::Random random(base::SeedOfTest());
  for (int round = 0; round < 2000; ++round) {
    std::string address(random.Below(12), ' ');
    for (char& c : address) c = kCharacters[random.Below(kCharacters.size())];
    const std::string filter = FillFilter("(mail=%s)", address + "@b.test");
    ASSERT_EQ(filter.find_first_of(std::string_view("()*\0", 4), 1), filter.size() - 1) << filter;
  }
}

TEST(BindQuery, ReplacesNamesOutsideOfQuotesAndCasts) {
  constexpr std::string_view kQuery = "SELECT ':user', x::domain WHERE a = :address OR d = :domain";
  const BoundQuery bound = BindQuery(kQuery, "o'neil@b.test", Markers::kNumbered);
  EXPECT_EQ(bound.text, "SELECT ':user', x::domain WHERE a = $1 OR d = $2");
  EXPECT_EQ(bound.values, (std::vector<std::string>{"o'neil@b.test", "b.test"}));
  EXPECT_EQ(std::ranges::count(BindQuery(kQuery, "a@b.test", Markers::kQuestionMarks).text, '?'), 2);
}

}  // namespace
}  // namespace directory
