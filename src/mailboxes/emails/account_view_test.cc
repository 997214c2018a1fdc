#include "mailboxes/emails/account_view.h"

#include <vector>

#include <gmock/gmock.h>

#include "async/side_by_side.h"
#include "mailboxes/emails/change_folder.h"
#include "mailboxes/emails/state.h"
#include "mailboxes/emails/view_testing.h"
#include "store/emails/email_index.h"

namespace mailboxes {
namespace {

using ::testing::IsEmpty;
using ::testing::SizeIs;
using Action = store::MailboxChange::Action;

constexpr store::Rights kLookupAndRead = store::right::kLookup | store::right::kRead;

class AccountViewTest : public ViewFixture {
 protected:
  async::Task<void> OpenInto(Mailboxes* user, std::vector<std::size_t>* email_counts) {
    email_counts->push_back((co_await AccountView::Open(&cache_, user, account_))->email_count());
  }

  async::Task<void> AdvanceInto(AccountView view, AccountView::StateType type, std::vector<bool>* wins) {
    const std::string state = type == AccountView::StateType::kEmail ? view.states().email : view.states().mailbox;
    wins->push_back((co_await view.Advance(type, state)).has_value());
  }

  // The expiry follows the catch-up of new mail, and the second catch-up waits for it.
  void PassDays(int days, store::MailboxId with_mail_in) {
    node_.clock().Advance(std::chrono::days(days));
    Append(with_mail_in, 9);
    Open(&ann_);
    for (int n = 0; n < 2; ++n) node_.Do(node_.store().emails()->CatchUp(account_));
  }
};

TEST_F(AccountViewTest, AViewStaysAsItWasWhileTheAccountChanges) {
  Append(inbox_, 1);
  AccountView view = Open(&ann_);
  const Email email = view.EmailsIn(inbox_).At(0);
  node_.Do(node_.store().Expunge(inbox_, {1}, false));
  EXPECT_EQ(Open(&ann_).email_count(), 0u);
  EXPECT_EQ(view.email_count(), 1u);
  node_.Do(view.Refresh());
  EXPECT_FALSE(view.Find(email.id()));
  EXPECT_TRUE(email.IsIn(inbox_));
}

TEST_F(AccountViewTest, ConcurrentRequestsShareOneLoadOfSeveralPages) {
  constexpr std::size_t kCount = 60;
  store::Flags large;
  for (int n = 100; n < 300; ++n) large.keywords.push_back(std::string(120, 'k') + std::to_string(n));
  for (std::size_t n = 0; n < kCount; ++n) Append(inbox_, n, large);
  Grant("INBOX", kLookupAndRead);
  std::vector<std::size_t> counts;
  std::vector<async::Task<void>> requests;
  for (Mailboxes* const user : {&ann_, &bob_, &ann_, &bob_}) requests.push_back(OpenInto(user, &counts));
  node_.Run(async::SideBySide(std::move(requests)));
  EXPECT_EQ(counts, std::vector(4, kCount));
  EXPECT_EQ(cache_.loads(), 1u);
}

TEST_F(AccountViewTest, TheAccountUsedLongestAgoLeavesAndOneAboveTheLimitStays) {
  Mailboxes cyd(&services_, AddActor("cyd@example.test"));
  Open(&ann_);
  const std::uint64_t of_empty_account = cache_.size_bytes();
  EmailCache cache(node_.executor(), of_empty_account * 5 / 2);
  const auto loads_after = [&](Mailboxes* user) {
    node_.Do(AccountView::Open(&cache, user, user->actor().account));
    return cache.loads();
  };
  const std::vector loads{loads_after(&ann_), loads_after(&bob_), loads_after(&ann_),
                          loads_after(&cyd),  loads_after(&ann_), loads_after(&bob_)};
  EXPECT_THAT(loads, testing::ElementsAre(1, 2, 2, 3, 3, 4));
  for (std::uint64_t n = 0; n < 20; ++n) Append(inbox_, n);
  EXPECT_EQ(loads_after(&ann_), 4u);
  EXPECT_GT(cache.size_bytes(), of_empty_account * 3);
  EXPECT_EQ(loads_after(&ann_), 4u);
  EXPECT_EQ(loads_after(&bob_), 5u);
  EXPECT_EQ(cache.size_bytes(), of_empty_account);
}

TEST_F(AccountViewTest, AStrangerLearnsNothingAndFillsNoMemory) {
  Grant("INBOX", store::right::kRead);
  EXPECT_EQ(node_.Run(AccountView::Open(&cache_, &bob_, account_)).error().code(), base::Errc::kNotFound);
  EXPECT_EQ(node_.Run(ReadAccountStates(&bob_, account_)).error().code(), base::Errc::kNotFound);
  EXPECT_EQ(cache_.size_bytes(), 0u);
}

TEST_F(AccountViewTest, AHiddenParentLooksLikeOneThatDoesNotExist) {
  Create("Staff/Open");
  Grant("Staff/Open", kLookupAndRead);
  const AccountView hidden = Open(&bob_);
  EXPECT_EQ(hidden.FindFolder(IdOf("Staff")), nullptr);
  const store::MailboxChange destroy{.action = Action::kDestroyWithMail, .name = "Staff"};
  EXPECT_EQ(node_.Run(ChangeFolder(&hidden, destroy)).error().code(), base::Errc::kDenied);
  node_.Do(ann_.Delete("Staff"));
  const AccountView missing = Open(&bob_);
  ASSERT_THAT(missing.folders(), SizeIs(2));
  EXPECT_TRUE(missing.folders()[0].is_placeholder);
  EXPECT_TRUE(missing.folders()[0].object_id == hidden.folders()[0].object_id);
  EXPECT_EQ(node_.Run(ChangeFolder(&missing, destroy)).error().code(), base::Errc::kDenied);
}

TEST_F(AccountViewTest, ANewSharedFolderKeepsTheStatesUsable) {
  Append(Create("Team"), 1);
  Grant("Team", kLookupAndRead);
  const AccountStates before = Open(&bob_).states();
  Append(Create("Team/New"), 2);
  const AccountView view = Open(&bob_);
  EXPECT_THAT(node_.Run(view.EmailChanges(before.email, 10)).value().created, SizeIs(1));
  EXPECT_THAT(node_.Run(view.MailboxChanges(before.mailbox, 10)).value().created, SizeIs(1));
}

TEST_F(AccountViewTest, OnlyAStateOfThisTypeAndUserIsUnderstood) {
  Append(inbox_, 1);
  Grant("INBOX", kLookupAndRead);
  const AccountView view = Open(&ann_);
  const std::string& own = view.states().email;
  for (const std::string& state : {view.states().thread, Open(&bob_).states().email, own + "0", own + "-", "0" + own,
                                   own + "-ffff-0-0", own + "-0-0-2", std::string(), std::string("-")}) {
    EXPECT_FALSE(node_.Run(view.EmailChanges(state, 10))) << state;
  }
  node_.Do(node_.store().RaiseIds(store::PartitionOf(account_)));
  const AccountView restored = Open(&ann_);
  EXPECT_FALSE(node_.Run(restored.EmailChanges(own, 10)));
}

TEST_F(AccountViewTest, ASharerCanNeitherReadNorForgeTheNumberInAState) {
  Append(inbox_, 1);
  Grant("INBOX", kLookupAndRead);
  const std::string before = Open(&bob_).states().email;
  Append(inbox_, 2);
  const AccountView view = Open(&bob_);
  const std::string& after = view.states().email;
  EXPECT_FALSE(ParseState(after, std::nullopt));
  EXPECT_NE(before.substr(0, 16), after.substr(0, 16));
  EXPECT_TRUE(node_.Run(view.EmailChanges(before, 10)));
  std::string forged = before;
  forged.back() = forged.back() == '0' ? '1' : '0';
  for (const std::string& state : {forged, before + "0", before.substr(2), Open(&ann_).states().email})
    EXPECT_FALSE(node_.Run(view.EmailChanges(state, 10))) << state;
}

TEST(EncryptedStates, HaveTheSameLengthForAllNumbersAndOpenOnlyWithTheirKey) {
  const StateKey key = StateKey::value_type{1};
  const State::Progress largest{UINT64_MAX, UINT64_MAX, true};
  for (const auto& progress : {std::optional<State::Progress>(), std::optional(largest)}) {
    const std::string text = FormatState({UINT32_MAX, UINT32_MAX, UINT64_MAX, progress}, key);
    EXPECT_EQ(text.size(),
              FormatState({.progress = progress ? std::optional(State::Progress()) : progress}, key).size());
    EXPECT_EQ(ParseState(text, key).value_or(State()).number, UINT64_MAX);
    EXPECT_FALSE(ParseState(text, StateKey::value_type{2}));
  }
}

TEST_F(AccountViewTest, OfTwoWritersWithOneStateOneWins) {
  Create("Private");
  Grant("INBOX", kLookupAndRead);
  const AccountStates of_bob = Open(&bob_).states();
  for (const AccountView::StateType type : {AccountView::StateType::kEmail, AccountView::StateType::kMailbox}) {
    std::vector<bool> wins;
    std::vector<async::Task<void>> writers;
    for (int n = 0; n < 2; ++n) writers.push_back(AdvanceInto(Open(&ann_), type, &wins));
    node_.Run(async::SideBySide(std::move(writers)));
    EXPECT_THAT(wins, testing::UnorderedElementsAre(true, false));
  }
  EXPECT_TRUE(Open(&bob_).states() == of_bob);
}

TEST_F(AccountViewTest, ExpiredTombstonesLeaveTheMemoryAndEndOnlyTheStatesThatNeedThem) {
  const store::MailboxId quiet = Create("Quiet");
  Grant("Quiet", kLookupAndRead);
  Append(quiet, 1);
  const AccountStates of_bob = Open(&bob_).states();
  for (std::uint64_t n = 0; n < 20; ++n) Append(inbox_, n);
  const AccountStates of_ann = Open(&ann_).states();
  node_.Do(node_.store().Expunge(inbox_, node_.Do(node_.store().ListUids(inbox_)), false));
  PassDays(1, inbox_);
  const std::uint64_t with_tombstones = cache_.size_bytes();
  PassDays(31, inbox_);
  const AccountView view = Open(&ann_);
  EXPECT_FALSE(node_.Run(view.EmailChanges(of_ann.email, 100)));
  EXPECT_LT(cache_.size_bytes(), with_tombstones / 2);
  EXPECT_EQ(cache_.loads(), 1u);
  const AccountView shared = Open(&bob_);
  EXPECT_TRUE(shared.states() == of_bob);
  EXPECT_THAT(node_.Run(shared.EmailChanges(of_bob.email, 100)).value().destroyed, IsEmpty());
}

TEST_F(AccountViewTest, AChangeFromAnOldViewHarmsNeitherNewMailNorAnotherFolder) {
  const store::MailboxId id = Create("Old");
  const AccountView view = Open(&ann_);
  Append(id, 1);
  const auto refusal = [&](Action action) {
    return node_.Run(ChangeFolder(&view, {.action = action, .name = "Old", .mailbox = id})).error().code();
  };
  EXPECT_EQ(refusal(Action::kDestroy), base::Errc::kExists);
  node_.Do(ann_.Rename("Old", "New"));
  Create("Old");
  EXPECT_EQ(refusal(Action::kDestroyWithMail), base::Errc::kNotFound);
  EXPECT_THAT(Open(&ann_).folders(), SizeIs(3));
}

}  // namespace
}  // namespace mailboxes
