#include "gateway/far_accounts.h"

#include <gtest/gtest.h>

namespace gateway {
namespace {

TEST(FarAccounts, CountAMailOnceWhetherTheLeaderWasAskedBeforeItOrAfter) {
  const std::string ann = "ann@example.test";
  base::SimClock clock;
  FarAccounts accounts(&clock, 1);
  const auto next = [&] {
    clock.Advance(std::chrono::milliseconds(1));
    return accounts.Now(replog::PartitionId(0));
  };
  const FarAccounts::Moment earlier = next();
  const FarAccounts::Moment asked = next();
  const FarAccounts::Moment later = next();
  const auto mails_after = [&](const auto& answer, FarAccounts::Moment sent) {
    accounts.Keep(ann, answer, asked);
    accounts.AddUsage(ann, {.bytes = 10, .mails = 1}, sent);
    return accounts.Find(ann).value().usage.mails;
  };
  next();
  EXPECT_EQ(mails_after(store::Recipient(), earlier), 0U);
  EXPECT_EQ(mails_after(store::Recipient(), later), 1U);
  EXPECT_EQ(mails_after(store::Account(), earlier), 1U);
}

TEST(FarAccounts, AnAnswerThatWasOnItsWayBringsNoRemovedAccountBack) {
  const std::string ann = "ann@example.test";
  base::SimClock clock;
  FarAccounts accounts(&clock, 1);
  const FarAccounts::Moment before = accounts.Now(replog::PartitionId(0));
  accounts.Remove(ann);
  accounts.Keep(ann, store::Recipient(), before);
  accounts.Keep(ann, store::Account(), before);
  EXPECT_FALSE(accounts.Recall(ann).has_value());
  accounts.Keep(ann, store::Account(), accounts.Now(replog::PartitionId(0)));
  EXPECT_TRUE(accounts.Find(ann).has_value());
}

}  // namespace
}  // namespace gateway
