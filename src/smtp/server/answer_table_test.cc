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

}  // namespace
}  // namespace smtp
