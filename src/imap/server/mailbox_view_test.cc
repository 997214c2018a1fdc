#include "imap/server/mailbox_view.h"

#include <gtest/gtest.h>

#include "gateway/recent_tracker.h"

namespace imap {
namespace {

store::Message Changed(std::uint32_t uid, std::uint64_t modseq, std::uint8_t flags) {
  store::Message message;
  message.uid = uid;
  message.modseq = modseq;
  message.flags.system = flags;
  return message;
}

MailboxView ViewOf(const std::vector<std::uint32_t>& uids) {
  return MailboxView(store::UidList(uids), 10, 8, {"Work"});
}

std::string Apply(MailboxView& view, const store::Changes& changes,
                  MailboxView::Expunges expunges = MailboxView::Expunges::kAllowed, std::uint32_t first_recent = 8) {
  std::string out;
  MailboxView::Update update(&view, &changes, expunges, first_recent);
  while (update.Step(out)) {
  }
  return out;
}

TEST(MailboxView, NumbersMessagesInTheOrderOfTheirUids) {
  const MailboxView view = ViewOf({3, 5, 9});
  EXPECT_EQ(view.size(), 3u);
  EXPECT_EQ(view.uid(2), 5u);
  EXPECT_EQ(view.SequenceOf(9), 3u);
  EXPECT_EQ(view.SequenceOf(4), std::nullopt);
  EXPECT_EQ(view.last_uid(), 9u);
  EXPECT_EQ(view.recent_count(), 1u);
  const auto numbers = [&view](std::string_view set, bool by_uid) {
    return view.Numbers(*SequenceSet::Parse(set, 10), by_uid);
  };
  EXPECT_EQ(numbers("2:*", false), (std::vector<std::uint32_t>{2, 3}));
  EXPECT_EQ(numbers("4:7,100", true), (std::vector<std::uint32_t>{2}));
  EXPECT_EQ(numbers("100:*", true), (std::vector<std::uint32_t>{3}));
  EXPECT_EQ(numbers("1:4294967295", true), (std::vector<std::uint32_t>{1, 2, 3}));
  EXPECT_TRUE(ViewOf({}).Numbers(*SequenceSet::Parse("1:*", 10), true).empty());
  const auto uids = [&view](std::string_view set, bool by_uid) {
    return view.Uids(*SequenceSet::Parse(set, 10), by_uid);
  };
  EXPECT_EQ(uids("1,3", false), (std::vector<std::uint32_t>{3, 9}));
  EXPECT_EQ(uids("2:*", false), (std::vector<std::uint32_t>{5, 9}));
  EXPECT_EQ(uids("4:7,100", true), (std::vector<std::uint32_t>{5}));
  EXPECT_TRUE(uids("6:7", true).empty());
}

TEST(MailboxView, TellsOfNewChangedAndExpungedMessages) {
  MailboxView view = ViewOf({3, 5, 9});
  EXPECT_EQ(Apply(view, {.highest_modseq = 14,
                         .uid_next = 12,
                         .changed = {Changed(9, 13, kSeen), Changed(11, 14, 0)},
                         .expunged = {3, 5, 77}}),
            "* 2 EXPUNGE\r\n* 1 EXPUNGE\r\n* 1 FETCH (UID 9 FLAGS (\\Seen \\Recent))\r\n* 2 EXISTS\r\n* 2 RECENT\r\n");
  EXPECT_EQ(view.modseq(), 14u);
  EXPECT_EQ(view.uid(1), 9u);
  EXPECT_EQ(Apply(view, {.highest_modseq = 14, .uid_next = 12}), "");
}

TEST(MailboxView, TellsModseqsToWhoWantsThem) {
  MailboxView view = ViewOf({3, 5});
  view.TellModseqs(true);
  EXPECT_EQ(Apply(view, {.highest_modseq = 14, .uid_next = 7, .changed = {Changed(5, 13, kSeen), Changed(6, 14, 0)}}),
            "* 2 FETCH (UID 5 FLAGS (\\Seen) MODSEQ (13))\r\n* 3 EXISTS\r\n* 0 RECENT\r\n");
}

TEST(MailboxView, HoldsExpungesBackWhileNumbersMustNotChange) {
  MailboxView view = ViewOf({3, 5, 7});
  EXPECT_EQ(Apply(view, {.highest_modseq = 12, .uid_next = 9, .changed = {Changed(8, 12, 0)}, .expunged = {3}},
                  MailboxView::Expunges::kHeldBack),
            "* 4 EXISTS\r\n* 1 RECENT\r\n");
  EXPECT_TRUE(view.has_held_back());
  EXPECT_EQ(view.uid(1), 3u);
  EXPECT_EQ(Apply(view, {.highest_modseq = 12, .uid_next = 9}), "* 1 EXPUNGE\r\n");
  EXPECT_EQ(view.uid(1), 5u);
  EXPECT_FALSE(view.has_held_back());
}

TEST(MailboxView, TellsRecentAgainWhenARecentMessageIsExpunged) {
  MailboxView view = ViewOf({3, 8, 9});
  EXPECT_EQ(Apply(view, {.highest_modseq = 11, .uid_next = 10, .expunged = {3}}), "* 1 EXPUNGE\r\n");
  EXPECT_EQ(Apply(view, {.highest_modseq = 12, .uid_next = 10, .expunged = {8}}), "* 1 EXPUNGE\r\n* 1 RECENT\r\n");
}

TEST(MailboxView, FindsWhatIsGoneByWhatIsLeft) {
  MailboxView view = ViewOf({3, 5, 7});
  EXPECT_EQ(Apply(view, {.highest_modseq = 5000,
                         .uid_next = 10,
                         .changed = {Changed(9, 5000, 0)},
                         .left = std::vector<std::uint32_t>{5, 9}}),
            "* 3 EXPUNGE\r\n* 1 EXPUNGE\r\n* 2 EXISTS\r\n* 1 RECENT\r\n");
}

TEST(MailboxView, DoesNotRepeatWhatTheClientHasBeenTold) {
  MailboxView view = ViewOf({3, 5});
  view.Told(3, 12);
  view.Told(5, 12);
  EXPECT_EQ(
      Apply(view, {.highest_modseq = 13, .uid_next = 6, .changed = {Changed(3, 12, kSeen), Changed(5, 13, kDraft)}}),
      "* 2 FETCH (UID 5 FLAGS (\\Draft))\r\n");
  EXPECT_EQ(Apply(view, {.highest_modseq = 14, .uid_next = 6, .changed = {Changed(3, 14, kSeen)}}),
            "* 1 FETCH (UID 3 FLAGS (\\Seen))\r\n");
}

TEST(MailboxView, KnowsWhatTheClientHasBeenTold) {
  MailboxView view = ViewOf({3, 5});
  view.Told(3, 12);
  EXPECT_TRUE(view.Knows(3, 12));
  EXPECT_FALSE(view.Knows(3, 13));
  EXPECT_TRUE(view.Knows(5, 10));
  EXPECT_FALSE(view.Knows(5, 11));
  // What is told may be newer than what the store answers, when it was asked before.
  EXPECT_EQ(Apply(view, {.highest_modseq = 11, .uid_next = 6, .changed = {Changed(3, 11, 0)}}), "");
  EXPECT_EQ(Apply(view, {.highest_modseq = 12, .uid_next = 6, .changed = {Changed(3, 12, kSeen)}}), "");
}

TEST(MailboxView, TellsOfManyMessagesInSteps) {
  constexpr std::uint32_t kCount = 10'000;
  std::vector<std::uint32_t> uids;
  store::Changes changes{.highest_modseq = 20, .uid_next = kCount + 1};
  for (std::uint32_t uid = 1; uid <= kCount; ++uid) {
    uids.push_back(uid);
    if (uid % 2 == 0) changes.expunged.push_back(uid);
    if (uid % 2 == 1) changes.changed.push_back(Changed(uid, 20, kSeen));
  }
  MailboxView view = ViewOf(uids);
  std::string out;
  std::size_t longest = 0;
  MailboxView::Update update(&view, &changes, MailboxView::Expunges::kAllowed, kCount + 1);
  for (bool goes_on = true; goes_on;) {
    const std::size_t before = out.size();
    goes_on = update.Step(out);
    longest = std::max(longest, out.size() - before);
  }
  EXPECT_LT(longest, 20'000u);
  EXPECT_TRUE(out.starts_with("* 10000 EXPUNGE\r\n* 9998 EXPUNGE\r\n"));
  EXPECT_TRUE(out.contains("* 2 EXPUNGE\r\n* 1 FETCH (UID 1 FLAGS (\\Seen"));
  EXPECT_TRUE(out.contains("* 5000 FETCH (UID 9999 "));
  EXPECT_EQ(view.size(), kCount / 2);
}

TEST(MailboxView, AnnouncesKeywordsBeforeTheyAreUsed) {
  MailboxView view = ViewOf({3});
  store::Message message = Changed(3, 11, 0);
  message.flags.keywords = {"$Junk", "work"};
  EXPECT_EQ(Apply(view, {.highest_modseq = 11, .uid_next = 4, .changed = {message}}),
            "* FLAGS (\\Seen \\Answered \\Flagged \\Deleted \\Draft Work $Junk)\r\n"
            "* 1 FETCH (UID 3 FLAGS ($Junk work))\r\n");
}

TEST(MailboxView, KnowsWhichOfTheNewMessagesAreRecentHere) {
  MailboxView view = ViewOf({3, 8, 9});
  const auto add = [&](std::uint32_t uid, std::uint32_t first_recent) {
    Apply(view, {.highest_modseq = uid, .uid_next = uid + 1, .changed = {Changed(uid, uid, 0)}},
          MailboxView::Expunges::kAllowed, first_recent);
  };
  add(11, 10);
  add(12, 13);  // Another session was told of it first.
  add(13, 13);
  add(15, 14);
  std::vector<std::uint32_t> recent;
  for (std::uint32_t uid = 1; uid < 20; ++uid) {
    if (view.SequenceOf(uid).has_value() && view.IsRecent(uid)) recent.push_back(uid);
  }
  EXPECT_EQ(recent, (std::vector<std::uint32_t>{8, 9, 11, 13, 15}));
  EXPECT_EQ(view.recent_count(), 5u);
  Apply(view, {.highest_modseq = 20, .uid_next = 16, .expunged = {9, 15}});
  EXPECT_EQ(view.recent_count(), 3u);
  add(16, 16);
  EXPECT_EQ(view.recent_count(), 4u);
  EXPECT_FALSE(view.IsRecent(12));
  EXPECT_FALSE(view.IsRecent(17));
}

TEST(ToStoreFlags, SortsKeywordsWithoutRegardToCase) {
  EXPECT_EQ(ToStoreFlags({.system = kSeen, .keywords = {"b", "C", "A"}}),
            (store::Flags{.system = store::Flags::kSeen, .keywords = {"A", "b", "C"}}));
}

TEST(RecentTracker, AMessageIsRecentForOneSessionOnly) {
  gateway::RecentTracker tracker(2);
  const store::MailboxId a(1), b(2), c(3);
  EXPECT_EQ(tracker.Peek(a), 1u);
  EXPECT_EQ(tracker.Claim(a, 5), 1u);
  EXPECT_EQ(tracker.Claim(a, 5), 5u);
  EXPECT_EQ(tracker.Claim(a, 9), 5u);
  EXPECT_EQ(tracker.Peek(a), 9u);
  EXPECT_EQ(tracker.Claim(b, 3), 1u);
  EXPECT_EQ(tracker.Claim(c, 3), 1u);  // The third of two: one is forgotten.
  EXPECT_EQ(tracker.Peek(a), 1u);
}

}  // namespace
}  // namespace imap
