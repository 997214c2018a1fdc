#include "smtp/server/answer_table.h"

#include <gtest/gtest.h>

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

// Else the second would find nothing to be the repetition of, and be stored.
TEST(AnswerTable, AThirdAttemptDoesNotOvertakeTheSecond) {
  asio::io_context context;
  const base::SimClock clock;
  AnswerTable table(&clock, {.lost_max = 10, .kept = std::chrono::hours(1), .silence_max = std::chrono::seconds(5)});
  const std::vector<std::uint32_t> recipients{1};
  const auto begin = [&](std::uint64_t connection) {
    return table.Begin({.digest = {}, .recipients = recipients},
                       {.connection = nullptr, .home = context.get_executor(), .far = {.connection = connection}});
  };
  AnswerTable::Mail* const first = begin(1);
  AnswerTable::Mail* const second = begin(2);
  AnswerTable::Mail* const third = begin(3);
  table.Stored(first, replog::PartitionId(0), replog::Index(5));
  table.End(first, {});
  for (const AnswerTable::Present& client : table.ClientsToAsk(*third)) {
    table.NoteReceipt(client, net::Receipt{.peer = net::Receipt::Peer::kGone});
  }
  std::vector<AnswerTable::Repeat> of_second;
  std::vector<AnswerTable::Repeat> of_third;
  EXPECT_EQ(table.TakeRepeated(third, &of_third), std::nullopt);
  EXPECT_EQ(table.TakeRepeated(second, &of_second), recipients);
  table.End(second, of_second);
  EXPECT_EQ(table.TakeRepeated(third, &of_third), recipients);
  table.End(third, of_third);
}

}  // namespace
}  // namespace smtp
