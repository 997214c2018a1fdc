#include "search/documents/undecided_mail.h"

#include <numeric>
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace search {
namespace {

// The state of a document index for a mailbox with the UIDs 1 to 500.
struct IndexedMailbox {
  UndecidedMail Ask(std::size_t count_max) {
    std::iota(uids.begin(), uids.end(), 1u);
    UndecidedMail mail(uids, count_max);
    for (; !mail.is_done(); ++questions) {
      store::DocumentMatches answer{.uids = {{}}, .scanned_below = scanned_below};
      for (const std::uint32_t uid : mail.next_range()) {
        answer.waiting += waiting.contains(uid) ? 1 : 0;
        answer.incomplete += incomplete.contains(uid) ? 1 : 0;
        if (matching.contains(uid)) answer.uids.front().push_back(uid);
      }
      mail.Add(answer);
    }
    return mail;
  }

  std::set<std::uint32_t> waiting{};
  std::set<std::uint32_t> incomplete{};
  std::set<std::uint32_t> matching{};
  std::uint32_t scanned_below = 501;
  std::vector<std::uint32_t> uids = std::vector<std::uint32_t>(500);
  int questions = 0;
};

TEST(UndecidedMail, IsWhatWaitsOrIsIncompleteOrMatchesOrIsNotScanned) {
  IndexedMailbox index{.waiting = {1, 300}, .incomplete = {77}, .matching = {78}, .scanned_below = 499};
  const UndecidedMail mail = index.Ask(100);
  EXPECT_THAT(mail.found(), testing::ElementsAre(1, 77, 78, 300, 499, 500));
  EXPECT_FALSE(mail.has_ended_early());
  EXPECT_LT(index.questions, 60);
}

TEST(UndecidedMail, IsAllMailIfTheIndexKnowsNothing) {
  IndexedMailbox index{.scanned_below = 0};
  EXPECT_EQ(index.Ask(20).found().size(), 500u);
}

TEST(UndecidedMail, EndsEarlyWithTheLowestUids) {
  IndexedMailbox index{.waiting = {5, 200, 201, 400}};
  const UndecidedMail mail = index.Ask(2);
  EXPECT_THAT(mail.found(), testing::ElementsAre(5, 200));
  EXPECT_TRUE(mail.has_ended_early());
}

}  // namespace
}  // namespace search
