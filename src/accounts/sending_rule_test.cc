#include "accounts/sending_rule.h"

#include <gtest/gtest.h>

#include "routing/book_testing.h"

namespace accounts {
namespace {

Policy Forbidding(std::initializer_list<Setting> settings) {
  Policy policy;
  for (const Setting setting : settings) policy[setting] = 1;
  return policy;
}

TEST(MaySendMail, HoldsWhileOneProtocolIsAllowed) {
  EXPECT_TRUE(MaySendMail(Forbidding({Setting::kSmtp})));
  EXPECT_TRUE(MaySendMail(Forbidding({Setting::kJmap})));
  EXPECT_FALSE(MaySendMail(Forbidding({Setting::kSmtp, Setting::kJmap})));
}

using SendingRuleTest = routing::Book;

TEST_F(SendingRuleTest, OneRestrictedSenderKeepsTheMailInsideAlsoBehindAList) {
  routing::Sources sources;
  sources.domains = {"a.test"};
  const auto book = Load(sources);
  routing::Expansion list;
  list.subscribers.push_back({.address = Parse("pat@far.test"), .account = {}});
  SendingRule rule(Policy{});
  EXPECT_TRUE(rule.Allows(*book, list));
  EXPECT_TRUE(rule.Allows(*book, Parse("pat@far.test")));
  rule.Add(Forbidding({Setting::kRecipients}));
  rule.Add(Policy{});
  EXPECT_FALSE(rule.Allows(*book, list));
  EXPECT_FALSE(rule.Allows(*book, Parse("pat@far.test")));
  EXPECT_TRUE(rule.Allows(*book, Parse("bob@a.test")));
}

}  // namespace
}  // namespace accounts
