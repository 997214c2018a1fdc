// Whose mail is whose, also with wrong clocks.
#include "accounts/tenure.h"

#include <gtest/gtest.h>

#include "accounts/lifecycle/tenure_upkeep.h"
#include "accounts/used_address.h"
#include "base/checked_clock.h"
#include "store/testing.h"

namespace accounts {
namespace {

using std::chrono::days;
using std::chrono::milliseconds;
using std::chrono::seconds;

class TenureTest : public testing::Test {
 protected:
  static async::Task<void> SpreadNowhere(std::uint64_t /*revision*/) { co_return; }

  // The time of a mail, a millisecond apart from what comes before and after.
  base::WallTime Stamp() {
    node_.clock().Advance(milliseconds(1));
    const base::WallTime now = clock_.WallNow();
    node_.clock().Advance(milliseconds(1));
    return now;
  }
  void Replace(const std::string& address) {
    const store::AccountId id = node_.Do(mail_.FindAccount(address)).id;
    node_.Do(EndTenure(&site_, id, address));
    node_.Do(mail_.RemoveAccount(address));
    node_.Do(EndTenure(&site_, id, address));
    node_.AddAccount(address);
  }
  std::string OwnerOf(const std::string& address, base::WallTime time) {
    return node_.Do(FindOwner(&mail_, &clock_, address, time)).address;
  }
  bool IsDelivered(const std::string& address, base::WallTime time) {
    return node_.Do(FindDeliveryAddress(&mail_, &clock_, address, time)).has_value();
  }

  const std::string ann_ = "ann@example.test";
  store::TestNode node_;
  base::CheckedClock clock_{&node_.clock()};
  gateway::Client mail_{{.executor = node_.executor(), .log = &node_.log(), .store = &node_.store(), .queue = nullptr}};
  Site site_{.mail = &mail_,
             .clock = &clock_,
             .addresses = [] { return *routing::AddressBook::Load({}); },
             .spread = SpreadNowhere};
  const store::Account first_ = node_.AddAccount(ann_);
};

TEST_F(TenureTest, TellsTwoOwnersApartWithinOneSecond) {
  const base::WallTime before = Stamp();
  Replace(ann_);
  const base::WallTime after = Stamp();
  EXPECT_EQ(OwnerOf(ann_, before), "");
  EXPECT_FALSE(IsDelivered(ann_, before));
  EXPECT_EQ(OwnerOf(ann_, after), ann_);
  EXPECT_TRUE(IsDelivered(ann_, after));
}

TEST_F(TenureTest, ARepeatedCallTakesNothingFromTheNextOwner) {
  Replace(ann_);
  const base::WallTime after = Stamp();
  node_.Do(EndTenure(&site_, first_.id, ann_));
  EXPECT_EQ(OwnerOf(ann_, after), ann_);
}

TEST_F(TenureTest, WhatAFasterNodeMayHaveStampedIsDeliveredButNotShown) {
  site_.clock_lead = [] { return milliseconds(3000); };
  Replace(ann_);
  const base::WallTime doubtful = Stamp();
  node_.clock().Advance(seconds(3));
  const base::WallTime certain = Stamp();
  EXPECT_EQ(OwnerOf(ann_, doubtful), "");
  EXPECT_TRUE(IsDelivered(ann_, doubtful));
  EXPECT_EQ(OwnerOf(ann_, certain), ann_);
}

TEST_F(TenureTest, BothOwnersMayHaveWhatAFasterNodeMayHaveStamped) {
  site_.clock_lead = [] { return milliseconds(3000); };
  const base::WallTime before = Stamp();
  node_.Do(EndTenure(&site_, first_.id, ann_));
  node_.Do(Commit(&site_, {PutRow("anna@example.test", store::Placement{first_.id})}));
  node_.Do(mail_.RenameAccount(first_, "anna@example.test"));
  const store::AccountId second = node_.AddAccount(ann_).id;
  const base::WallTime doubtful = Stamp();
  node_.clock().Advance(seconds(3));
  const auto owners_at = [this](base::WallTime time) {
    std::vector<store::AccountId> ids;
    for (const store::Account& one : node_.Do(ListPossibleOwners(&mail_, &clock_, ann_, time))) ids.push_back(one.id);
    return ids;
  };
  EXPECT_EQ(owners_at(before), std::vector{first_.id});
  EXPECT_EQ(owners_at(doubtful), (std::vector{first_.id, second}));
  EXPECT_EQ(owners_at(Stamp()), std::vector{second});
}

TEST_F(TenureTest, MailOfAClockThatWasAheadStaysWithItsOwner) {
  node_.clock().JumpWall(days(400));
  const base::WallTime before = Stamp();
  EXPECT_TRUE(clock_.RecentJump());
  node_.clock().JumpWall(-days(400));
  Replace(ann_);
  EXPECT_EQ(OwnerOf(ann_, before), "");
  EXPECT_EQ(OwnerOf(ann_, Stamp()), ann_);
}

TEST_F(TenureTest, ARemovalUnderAClockThatWasAheadCostsTheNextOwnerNothing) {
  const base::WallTime before = Stamp();
  node_.clock().JumpWall(days(400));
  Replace(ann_);
  node_.clock().JumpWall(-days(400));
  const base::WallTime after = Stamp();
  EXPECT_EQ(OwnerOf(ann_, before), "");
  EXPECT_EQ(OwnerOf(ann_, after), ann_);
}

TEST_F(TenureTest, MailFromBeforeTheClockWasSetBackIsNotShownWhenItCatchesUp) {
  const base::WallTime before = Stamp();
  node_.clock().JumpWall(-std::chrono::hours(1));
  Replace(ann_);
  node_.clock().Advance(days(1));
  EXPECT_EQ(OwnerOf(ann_, before), "");
}

TEST_F(TenureTest, OnlyOldTenuresExpireAndTheLastOneOnlyAfterAnErasure) {
  const auto count_after = [this](days passed) {
    node_.clock().Advance(passed);
    node_.Do(ExpireTenures(&site_, days(30)));
    return FindRow<Tenures>(mail_.site_table(), ann_).value_or(Tenures()).ended.size();
  };
  Replace(ann_);
  Replace(ann_);
  EXPECT_EQ(count_after(days(20)), 2u);
  EXPECT_EQ(count_after(days(20)), 1u);
  node_.Do(Commit(&site_, PlanErasureOfTenures(mail_.site_table(), {ann_})));
  EXPECT_EQ(count_after(days(0)), 0u);
  EXPECT_EQ(node_.Do(ListUsedAddresses(&mail_, ann_)), std::vector{std::pair(ann_, UsedAddress())});
}

TEST(Tenures, TheOldestOfTooManyBelongToNobody) {
  Tenures row;
  for (std::uint32_t i = 1; i <= Tenures::kEndedMax + 1; ++i)
    row.Append({.account = store::AccountId(i), .until = base::WallTimeOf(i)});
  ASSERT_EQ(row.ended.size(), Tenures::kEndedMax);
  EXPECT_EQ(row.ended.front(), (Tenure{.until = base::WallTimeOf(2), .was_privileged = true}));
}

}  // namespace
}  // namespace accounts
