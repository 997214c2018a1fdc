#include "jmap/push/state_change.h"

#include <string>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "jmap/proto/request.h"

namespace jmap {
namespace {

StateReading TwoAccounts(const std::string& email_of_second) {
  return {.states = {{"A1", {{"Email", "e1"}, {"Mailbox", "m1"}}}, {"A2", {{"Email", email_of_second}}}}};
}

TEST(KnownStates, ReportsOnlyWhatHasChanged) {
  KnownStates known;
  EXPECT_EQ(known.ChangesIn(TwoAccounts("e2")), TwoAccounts("e2").states);
  known.Learn(TwoAccounts("e2"));
  EXPECT_EQ(known.ChangesIn(TwoAccounts("e2")), UserStates());
  EXPECT_EQ(known.ChangesIn(TwoAccounts("e3")), (UserStates{{"A2", {{"Email", "e3"}}}}));
}

TEST(KnownStates, ATokenTellsWhichTypesHaveChanged) {
  KnownStates before;
  before.Learn(TwoAccounts("e2"));
  const KnownStates resumed(before.push_state());
  EXPECT_EQ(resumed.ChangesIn(TwoAccounts("e2")), UserStates());
  EXPECT_EQ(resumed.ChangesIn(TwoAccounts("e3")), (UserStates{{"A1", {{"Email", "e1"}}}, {"A2", {{"Email", "e3"}}}}));
}

TEST(KnownStates, AnAccountThatCannotBeReadIsNotForgotten) {
  KnownStates known;
  known.Learn(TwoAccounts("e2"));
  known.Learn({.states = {{"A1", TwoAccounts("").states.at("A1")}}, .is_complete = false});
  EXPECT_EQ(known.ChangesIn(TwoAccounts("e2")), UserStates());
}

// States may come back, as digests do. Readings fail, and the client reconnects with its last token.
TEST(KnownStates, AClientThatAppliesAllChangesHasTheCurrentStates) {
  base::Random random(base::SeedOfTest());
  UserStates server = TwoAccounts("e2").states;
  UserStates client;
  KnownStates known;
  std::string token;
  for (int step = 0; step < 2000; ++step) {
    server["A" + std::to_string(random.Below(3))][random.OneIn(2) ? "Email" : "Mailbox"] =
        std::to_string(random.Below(3));
    if (random.OneIn(5)) known = KnownStates(token);
    StateReading reading{.states = server, .is_complete = !random.OneIn(3)};
    if (!reading.is_complete) std::erase_if(reading.states, [&random](const auto&) { return random.OneIn(2); });
    const UserStates changed = known.ChangesIn(reading);
    known.Learn(reading);
    if (!changed.empty()) token = known.push_state();
    for (const auto& [account, types] : changed) {
      for (const auto& [type, state] : types) client[account][type] = state;
    }
    if (reading.is_complete) ASSERT_EQ(client, server) << "step " << step;
  }
}

TEST(StateChange, ManyAccountsAreSplitIntoTextsThatFit) {
  UserStates changed;
  for (int i = 0; i < 100; ++i) changed["A" + std::to_string(i)] = {{"Email", "state"}};
  std::size_t accounts = 0;
  for (const std::string& text : StateChangeTexts(changed, 200)) {
    EXPECT_LE(text.size(), 200u);
    accounts += ParseJson(text).value().at("changed").as_object().size();
  }
  EXPECT_EQ(accounts, 100u);
}

}  // namespace
}  // namespace jmap
