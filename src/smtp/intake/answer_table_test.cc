#include "smtp/intake/answer_table.h"

#include <gtest/gtest.h>

#include "queue/ticket.h"

namespace smtp {
namespace {

TEST(AnswerTable, OnlyClientsOfTheSameMailForTheSameRecipientAreAsked) {
  asio::io_context context;
  const base::SimClock clock;
  AnswerTable table(&clock, {.lost_max = 10, .kept = std::chrono::hours(1), .silence_max = std::chrono::seconds(5)});
  const auto begin = [&](std::vector<std::uint32_t> recipients) {
    return table.Begin({.digest = {}, .recipients = std::move(recipients)},
                       {.connection = nullptr, .home = context.get_executor()});
  };
  AnswerTable::Mail* const mails[] = {begin({1, 2}), begin({3}), begin({2, 4})};
  EXPECT_TRUE(table.IsFirst(*mails[0]));
  EXPECT_TRUE(table.IsFirst(*mails[1]));
  EXPECT_FALSE(table.IsFirst(*mails[2]));
  EXPECT_EQ(table.ClientsToAsk(*mails[1]).size(), 0u);
  EXPECT_EQ(table.ClientsToAsk(*mails[2]).size(), 1u);
  for (AnswerTable::Mail* const mail : mails) table.End(mail, {});
}

// Of one mail, each over a connection of its own.
class Attempts : public ::testing::Test {
 protected:
  AnswerTable::Mail* Begin(std::uint64_t connection) {
    return table_.Begin({.digest = {}, .recipients = kRecipients},
                        {.connection = nullptr, .home = context_.get_executor(), .far = {.connection = connection}});
  }
  // Of the clients of all earlier ones.
  void Hear(const AnswerTable::Mail& newer, net::Receipt receipt) {
    for (const AnswerTable::Present& client : table_.ClientsToAsk(newer)) table_.NoteReceipt(client, receipt);
  }

  static inline const std::vector<std::uint32_t> kRecipients{1};
  asio::io_context context_;
  const base::SimClock clock_;
  AnswerTable table_{&clock_, {.lost_max = 10, .kept = std::chrono::hours(1), .silence_max = std::chrono::seconds(5)}};
};

TEST_F(Attempts, AClientThatLeftBeforeItsAnswerWasWrittenDoesNotHaveIt) {
  AnswerTable::Mail* const first = Begin(1);
  AnswerTable::Mail* const second = Begin(2);
  Hear(*second, {.has_all = true, .peer = net::Receipt::Peer::kLeaving});
  table_.Stored(first, replog::PartitionId(0), replog::Index(5));
  std::vector<AnswerTable::Repeat> repeats;
  EXPECT_EQ(table_.TakeRepeated(second, &repeats), std::nullopt);
  table_.End(first, {});
  EXPECT_EQ(table_.TakeRepeated(second, &repeats), kRecipients);
  table_.End(second, repeats);
}

// Else the second would find nothing to be the repetition of, and be stored.
TEST_F(Attempts, AThirdDoesNotOvertakeTheSecond) {
  AnswerTable::Mail* const first = Begin(1);
  AnswerTable::Mail* const second = Begin(2);
  AnswerTable::Mail* const third = Begin(3);
  table_.Stored(first, replog::PartitionId(0), replog::Index(5));
  table_.End(first, {});
  Hear(*third, {.peer = net::Receipt::Peer::kGone});
  std::vector<AnswerTable::Repeat> of_second;
  std::vector<AnswerTable::Repeat> of_third;
  EXPECT_EQ(table_.TakeRepeated(third, &of_third), std::nullopt);
  EXPECT_EQ(table_.TakeRepeated(second, &of_second), kRecipients);
  table_.End(second, of_second);
  EXPECT_EQ(table_.TakeRepeated(third, &of_third), kRecipients);
  table_.End(third, of_third);
}

TEST_F(Attempts, ARetryThatWaitsWhileTheTableIsLoadedAgainIsStillRecognised) {
  AnswerTable::Mail* const first = Begin(1);
  table_.Stored(first, replog::PartitionId(0), replog::Index(5));
  const std::vector<replog::OpenAnswer> in_the_log{{.partition = replog::PartitionId(0),
                                                    .index = replog::Index(5),
                                                    .accepted = clock_.WallNow(),
                                                    .mark = AnswerTable::EncodedMark(*first)}};
  table_.End(first, {});
  AnswerTable::Mail* const second = Begin(2);
  table_.Restore(in_the_log, [](const MailMark::Digest&) { return true; });
  std::vector<AnswerTable::Repeat> repeats;
  EXPECT_EQ(table_.TakeRepeated(second, &repeats), kRecipients);
  table_.End(second, repeats);
}

// A mail to a large list may be held for any time when a part of it is queued. Its release must leave that part out.
TEST_F(Attempts, AnOldTicketIsClosedButNotTheAnswerOfItsMail) {
  using Kind = queue::TicketMark::Kind;
  const auto old = [this](std::uint64_t index, Kind kind) {
    return replog::OpenAnswer{.partition = queue::kTicketPartition,
                              .index = replog::Index(index),
                              .accepted = clock_.WallNow() - queue::kTicketsKept * 2,
                              .mark = queue::TicketMark{.kind = kind}.Encode()};
  };
  const std::vector in_the_log{old(1, Kind::kOpen), old(2, Kind::kMail), old(3, Kind::kVoid)};
  table_.Restore(in_the_log, [](const MailMark::Digest&) { return true; });
  EXPECT_EQ(table_.TakeNews({})->closed.indexes, (std::vector{replog::Index(1), replog::Index(3)}));
}

}  // namespace
}  // namespace smtp
