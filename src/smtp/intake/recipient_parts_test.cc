#include "smtp/intake/recipient_parts.h"

#include <map>
#include <set>
#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace smtp {
namespace {

Transaction TransactionForList(std::uint32_t members, const std::string& domain) {
  Transaction transaction({}, "id");
  for (std::uint32_t i = 0; i < members; ++i) {
    const std::string account = fmt::format("user{}@{}", i, domain);
    transaction.Add({.recipient = {.address = account},
                     .account = account,
                     .partition = replog::PartitionId(i % 7),
                     .is_list_member = true});
  }
  return transaction;
}

TEST(RecipientParts, AMailThatFitsOneEntryIsNotCut) {
  Transaction transaction = TransactionForList(1000, "a.test");
  EXPECT_EQ(AssignParts(&transaction), 1u);
}

TEST(RecipientParts, EachPartFitsOneEntry) {
  for (const std::string& domain : {std::string("a.test"), std::string(230, 'a') + ".test"}) {
    Transaction transaction = TransactionForList(10'000, domain);
    const std::uint32_t count = AssignParts(&transaction);
    std::map<std::uint32_t, Transaction> parts;
    for (const Accepted& accepted : transaction.recipients())
      parts.try_emplace(accepted.part, MailFrom(), "id").first->second.Add(accepted);
    EXPECT_EQ(parts.size(), count);
    for (const auto& [number, part] : parts) EXPECT_TRUE(part.FitsOneEntry()) << number;
  }
}

TEST(RecipientParts, EachPartLeavesRoomForTheArchives) {
  Transaction transaction = TransactionForList(3000, "a.test");
  std::set<std::string> archives;
  while (archives.size() < 300) archives.insert(fmt::format("vault@{}.test", archives.size()));
  transaction.set_archives(archives);
  AssignParts(&transaction);
  std::map<std::uint32_t, std::size_t> counts;
  for (const Accepted& accepted : transaction.recipients()) counts[accepted.part] += 1;
  for (const auto& [part, count] : counts) EXPECT_LE(count + archives.size(), Transaction::kRecipientsPerEntryMax);
}

TEST(RecipientParts, AnArchivesCopyIsWithThoseWhomTheClientHasNamed) {
  Transaction transaction = TransactionForList(3000, "a.test");
  transaction.Add({.recipient = {.address = "rival@far.test"}, .account = {}, .partition = std::nullopt});
  for (const std::string account : {"zoe@a.test", "vault@a.test"})
    transaction.Add({.recipient = {.address = account}, .account = account, .partition = replog::PartitionId(6)});
  ASSERT_GT(AssignParts(&transaction), 1u);
  for (const Accepted& accepted : transaction.recipients()) EXPECT_TRUE(accepted.is_list_member || accepted.part == 0);
}

TEST(RecipientParts, AnAccountThatIsAlsoNamedIsInOnePart) {
  Transaction transaction = TransactionForList(3000, "a.test");
  for (std::size_t i = 0; i < 900; ++i) {
    Accepted named = transaction.recipients()[3 * i];
    named.recipient.address = fmt::format("user{}+cc@a.test", 3 * i);
    named.is_list_member = false;
    transaction.Add(std::move(named));
  }
  AssignParts(&transaction);
  std::map<std::string, std::set<std::uint32_t>> parts_of;
  for (const Accepted& accepted : transaction.recipients()) parts_of[accepted.account].insert(accepted.part);
  for (const auto& [account, parts] : parts_of) EXPECT_EQ(parts.size(), 1u) << account;
}

}  // namespace
}  // namespace smtp
