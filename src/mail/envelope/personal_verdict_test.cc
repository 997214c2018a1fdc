#include "mail/envelope/personal_verdict.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "mail/header/verdict_fields.h"
#include "mail/header/warnings.h"

namespace mail {
namespace {

const std::string kResults = "Authentication-Results: mx.example.test; none\r\n";
const Verdict kOfStranger{.score = 7, .cls = Class::kSuspect, .reasons = {{"no_date", 7, ""}}};
const Verdict kOfFriend{.score = -4, .cls = Class::kKnown, .reasons = {{"correspondent", -4, "a friend"}}};

std::string CopyFields(const Verdict& verdict) {
  return kResults + MakeVerdictFields(verdict, 6);
}

// `friends` have the verdict `own`, and the account "eve" has the common one.
std::string Queued(std::vector<std::string> friends, const std::vector<CopyReader>& readers,
                   const Verdict& own = kOfFriend) {
  const CopyVerdicts verdicts{.common = kOfStranger,
                              .spam_from = 6,
                              .groups = {{own, MakeVerdictFields(own, 6), std::move(friends)},
                                         {kOfStranger, MakeVerdictFields(kOfStranger, 6), {"eve"}}},
                              .evidence = std::string("facts\0\r\n", 8)};
  return FieldsForQueue(CopyFields(kOfStranger), "id", verdicts, readers, own.cls);
}

TEST(PersonalVerdict, ReachesOnlyItsAccounts) {
  const std::string fields = Queued({"ann", "ben"}, {{"ann"}, {"ben"}, {"eve"}, {"far@away.test", false}});
  EXPECT_EQ(FieldsForAccount(fields, "id", "ben"), CopyFields(kOfFriend));
  EXPECT_EQ(FieldsForAccount(fields, "id", "eve"), CopyFields(kOfStranger));
  EXPECT_EQ(FieldsForClass(fields, Class::kSuspect), CopyFields(kOfStranger));
  const StoredVerdicts stored(fields, "id");
  EXPECT_FALSE(stored.is_for_all());
  EXPECT_EQ(stored.Find("far@away.test")->verdict, kOfStranger);
  EXPECT_EQ(stored.Find("nobody"), nullptr);
  EXPECT_EQ(stored.Evidence(), std::string("facts\0\r\n", 8));
}

TEST(PersonalVerdict, OfAllReadersIsTheMailsOwnButGoesToNobodyElse) {
  const std::string fields = Queued({"ann"}, {{"ann"}});
  EXPECT_TRUE(StoredVerdicts(fields, "id").is_for_all());
  EXPECT_EQ(FieldsForClass(fields, Class::kKnown), CopyFields(kOfFriend));
  const std::string onward = FieldsForOthers(fields);
  EXPECT_EQ(FieldsForClass(onward, Class::kSuspect), CopyFields(kOfStranger));
  EXPECT_FALSE(onward.contains("correspondent"));
  EXPECT_FALSE(StoredVerdicts(onward, "id").is_for_all());
  EXPECT_EQ(StoredVerdicts(onward, "id").Evidence(), StoredVerdicts(fields, "id").Evidence());
}

TEST(PersonalVerdict, IsNotForAllIfOneAccountHasNotBeenJudged) {
  const std::string fields = Queued({"ann"}, {{"ann"}, {"added"}});
  EXPECT_FALSE(StoredVerdicts(fields, "id").is_for_all());
  EXPECT_EQ(FieldsForAccount(fields, "id", "added"), CopyFields(kOfStranger));
}

TEST(PersonalVerdict, LeavesAnEnvelopeWithTheClassOfABlock) {
  Envelope envelope{.cls = Class::kSuspect};
  envelope.fields = StoredVerdicts("", "id").FieldsWith({kOfStranger, 6});
  DropPersonalVerdict(&envelope);
  EXPECT_EQ(envelope.fields, "");
  EXPECT_EQ(envelope.cls, Class::kNormal);
}

TEST(PersonalVerdict, AnApprovalStays) {
  const std::string approved = FieldsForOthers(Queued({"ann"}, {{"ann"}}), Approval::kApproved);
  const std::string again = FieldsForOthers(approved);
  EXPECT_EQ(StoredVerdicts(again, "id").approval(), Approval::kApproved);
}

TEST(PersonalVerdict, OfTooManyAccountsIsLeftToTheirDelivery) {
  std::vector<std::string> accounts;
  for (int i = 1000; i < 2000; ++i) accounts.push_back(std::to_string(i));
  std::vector<CopyReader> readers{{"eve"}};
  for (const std::string& account : accounts) readers.push_back({account});
  const std::string fields = Queued(accounts, readers);
  EXPECT_LT(fields.size(), 8u << 10);
  EXPECT_EQ(StoredVerdicts(fields, "id").Find("1500"), nullptr);
  EXPECT_NE(StoredVerdicts(fields, "id").Find("eve"), nullptr);
}

TEST(PersonalVerdict, KeepsAWarningAmongVeryManyReasons) {
  Verdict own{.reasons = std::vector<Reason>(20, {"rule", 0.1, ""})};
  own.reasons.push_back({std::string(kFloodReason), 0, "from a new sender"});
  const std::vector<Warning> warnings =
      FindWarnings(FieldsForAccount(Queued({"ann"}, {{"ann"}, {"eve"}}, own), "id", "ann"));
  ASSERT_EQ(warnings.size(), 1);
  EXPECT_EQ(warnings.front().reason, kFloodReason);
  EXPECT_EQ(warnings.front().detail, "from a new sender");
}

}  // namespace
}  // namespace mail
