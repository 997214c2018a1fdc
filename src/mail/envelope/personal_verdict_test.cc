#include "mail/envelope/personal_verdict.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "mail/header/verdict_fields.h"
#include "mail/header/warnings.h"

namespace mail {
namespace {

constexpr std::string_view kResultsOfTest = "Authentication-Results: mx.example.test; none\r\n";

std::string FieldsWithPersonal(const Verdict& common, const Verdict& own) {
  return std::string(kResultsOfTest) + MakeVerdictFields(common, 6) +
         MakePersonalField("id", std::vector<std::string>{"ann@example.test", "ben@example.test"}, own, 6);
}

TEST(PersonalVerdict, ReachesOnlyItsAccounts) {
  const Verdict own{.score = 7, .cls = Class::kSuspect, .reasons = {{"impersonation", 7, "a known name"}}};
  const std::string fields = FieldsWithPersonal({}, own);
  const std::string common = std::string(kResultsOfTest) + MakeVerdictFields({}, 6);
  EXPECT_EQ(FieldsForAccount(fields, "id", "ben@example.test"),
            (PersonalFields{std::string(kResultsOfTest) + MakeVerdictFields(own, 6), true}));
  EXPECT_EQ(FieldsForAccount(fields, "id", "eve@example.test"), (PersonalFields{common, false}));
  EXPECT_EQ(FieldsForClass(fields, Class::kNormal), common);
  EXPECT_TRUE(FindWarnings(fields).empty());
}

TEST(PersonalVerdict, APartOfAMailKeepsOnlyThoseOfItsAccounts) {
  const Verdict own{.score = 7, .cls = Class::kSuspect, .reasons = {{"impersonation", 7, "a known name"}}};
  std::vector<std::string> accounts(100);
  for (std::size_t i = 0; i < accounts.size(); ++i) accounts[i] = std::to_string(i) + "@example.test";
  const std::string common = std::string(kResultsOfTest) + MakeVerdictFields({}, 6);
  const std::string fields = common + MakePersonalField("id", accounts, own, 6);
  const auto part = std::span(accounts).last(30);
  EXPECT_EQ(KeepPersonalVerdictsOf(fields, "id", part), common + MakePersonalField("id", part, own, 6));
  EXPECT_EQ(KeepPersonalVerdictsOf(fields, "id", {}), common);
}

TEST(PersonalVerdict, KeepsAWarningAmongVeryManyReasons) {
  Verdict own{.reasons = std::vector<Reason>(20, {"rule", 0.1, ""})};
  own.reasons.push_back({std::string(kFloodReason), 0, "from a new sender"});
  const std::vector<Warning> warnings =
      FindWarnings(FieldsForAccount(FieldsWithPersonal({}, own), "id", "ann@example.test").fields);
  ASSERT_EQ(warnings.size(), 1);
  EXPECT_EQ(warnings.front().reason, kFloodReason);
  EXPECT_EQ(warnings.front().detail, "from a new sender");
}

}  // namespace
}  // namespace mail
