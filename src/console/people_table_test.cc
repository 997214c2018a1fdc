#include "console/people_table.h"

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace console {
namespace {

using accounts::Level;
using Addresses = std::vector<std::string>;

class PeopleSearch : public testing::Test {
 protected:
  PersonRow& Add(const std::string& address, const accounts::Profile& profile = {}) {
    return table_[address] = {.account = {.address = address},
                              .details = {.name = FullNameOf(profile), .search_key = SearchKeyOf(profile, address)}};
  }

  // Of all pages, which have two rows each.
  Addresses Find(PeopleQuery query) const {
    Addresses found;
    query.limit = 2;
    do {
      const PeoplePage page = SearchPeople(table_, query).value();
      for (const PersonRow& row : page.rows) found.push_back(row.account.address);
      query.after = page.next;
    } while (!query.after.empty());
    return found;
  }

  PeopleTable table_;
};

TEST_F(PeopleSearch, FindsEachWordInTheNameOrTheAddress) {
  Add("jm@a.test", {.name = "Jürgen Müller"});
  Add("zw@a.test", {.given_name = "伟", .family_name = "张"});
  Add("ln@a.test", {.name = "李 娜"});
  EXPECT_EQ(Find({.words = "MULLER, jür"}), Addresses{"jm@a.test"});
  EXPECT_EQ(Find({.words = "jm@ müller"}), Addresses{"jm@a.test"});
  EXPECT_EQ(Find({.words = "张伟"}), Addresses{"zw@a.test"});
  EXPECT_EQ(Find({.words = "李娜"}), Addresses{"ln@a.test"});
  EXPECT_EQ(Find({.words = "müller 伟"}), Addresses{});
}

TEST_F(PeopleSearch, PagesThroughEqualValuesInBothDirections) {
  for (const char* const address : {"a@a.test", "b@a.test", "c@a.test", "d@a.test"}) Add(address, {.name = "X: 100%"});
  Add("e@a.test", {.name = "Émile"}).account.usage.bytes = 1;
  EXPECT_EQ(Find({}), (Addresses{"e@a.test", "a@a.test", "b@a.test", "c@a.test", "d@a.test"}));
  EXPECT_EQ(Find({.order = PeopleQuery::Order::kSize, .is_descending = true}),
            (Addresses{"e@a.test", "d@a.test", "c@a.test", "b@a.test", "a@a.test"}));
  EXPECT_FALSE(SearchPeople(table_, {.after = "a@a.test", .limit = 1}));
}

TEST_F(PeopleSearch, PutsTheBeginningsOfWordsFirst) {
  Add("a@a.test", {.name = "Ashlee Brown"});
  Add("z@a.test", {.name = "Zoe Lee"});
  EXPECT_EQ(Find({.words = "lee", .order = PeopleQuery::Order::kMatch}), (Addresses{"z@a.test", "a@a.test"}));
}

TEST_F(PeopleSearch, RevealsNothingOfAccountsThatTheViewerMayNotManage) {
  const accounts::Role help_desk{.level = Level::kHelpDesk, .domains = {"a.test"}};
  Add("archive@a.test").details.is_archive = true;
  PersonRow& boss = Add("boss@a.test");
  boss.role.level = Level::kAdministrator;
  boss.account.usage.bytes = 1000;
  boss.details.last_login = base::WallTime(std::chrono::days(2));
  Add("team@a.test").details.is_team = true;
  Add("user@a.test").details.last_login = base::WallTime(std::chrono::days(1));
  EXPECT_EQ(Find({.only_without_second_factor = true, .viewer = help_desk}), Addresses{"user@a.test"});
  EXPECT_EQ(Find({.role = Level::kAdministrator, .viewer = help_desk}), Addresses{});
  EXPECT_EQ(Find({.viewer = help_desk, .order = PeopleQuery::Order::kLastLogin}).back(), "user@a.test");
  EXPECT_EQ(Find({.order = PeopleQuery::Order::kLastLogin}).back(), "boss@a.test");
  EXPECT_EQ(Find({.viewer = help_desk, .order = PeopleQuery::Order::kSize}).back(), "user@a.test");
  EXPECT_EQ(Find({.order = PeopleQuery::Order::kSize}).back(), "boss@a.test");
}

}  // namespace
}  // namespace console
