#include "node/filter/correspondent_records.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "async/deadline.h"
#include "gateway/account_records.h"
#include "gateway/account_records_testing.h"
#include "service/runner.h"
#include "store/testing.h"

namespace node {
namespace {

class StoredCorrespondents : public ::testing::Test {
 protected:
  static constexpr const char* kWriter = "ann@example.test";

  StoredCorrespondents() { account_ = node_.AddAccount(kWriter).id; }

  // As many pairs as a site of 20,000 accounts has, which are all remembered for longer than a single mail.
  static void Overflow(filter::KnownSenders* senders) {
    for (std::size_t i = 0; i < 8 * filter::known::Correspondents::kMax; ++i)
      senders->RestoreCorrespondent("other@example.test", std::to_string(i), UINT32_MAX);
  }
  // After the lookup that a mail from that address causes.
  bool Trusts(filter::KnownSenders* senders, const std::string& address) {
    node_.Run(senders->RecallCorrespondents({kWriter}, {address}));
    return senders->Trusts({filter::Identity{.address = address, .is_proven = true}, {}}, kWriter);
  }

  store::TestNode node_;
  gateway::Client client_{{.executor = node_.executor(), .log = &node_.log(), .store = &node_.store()}};
  store::AccountId account_;
};

TEST_F(StoredCorrespondents, AreFoundWhenTheTableInMemoryHasDroppedThem) {
  filter::KnownSenders senders(&node_.clock());
  CorrespondentRecords records(&client_, &senders, &node_.clock());
  senders.SetCorrespondentStore(&records);
  service::Runner runner({.executor = node_.executor(), .clock = &node_.clock(), .tick = std::chrono::milliseconds(1)});
  runner.Add(service::Phase::kSiteWork, &records);
  runner.Start();
  while (runner.CountBusy() > 0) node_.Run(async::Sleep(std::chrono::milliseconds(1)));
  senders.LearnSent({.account = kWriter, .recipients = {"Pat@Far.test"}}, 0, true);
  senders.LearnSent({.account = kWriter, .recipients = {"robot@far.test"}}, 0, false);
  while (!node_.Do(gateway::ReadRecord<CorrespondentList>(&client_, account_)))
    node_.Run(async::Sleep(std::chrono::milliseconds(10)));
  Overflow(&senders);

  senders.SetCorrespondentStore(nullptr);
  EXPECT_FALSE(Trusts(&senders, "pat@far.test"));
  senders.SetCorrespondentStore(&records);
  EXPECT_TRUE(Trusts(&senders, "pat@far.test"));
  EXPECT_FALSE(Trusts(&senders, "robot@far.test"));
  node_.Run(runner.Stop());
}

// Each node has a table of its own, and all hear of the same mails.
TEST_F(StoredCorrespondents, ANewslettersHabitOutlivesItsPlaceInTheTable) {
  const auto send = [](filter::KnownSenders* senders, int mails) {
    for (int i = 0; i < mails; ++i) {
      const std::string stranger = std::to_string(i) + "@far.test";
      senders->LearnSent({.account = kWriter, .recipients = {stranger}}, 1, false);
    }
  };
  filter::KnownSenders senders(&node_.clock());
  filter::KnownSenders other_node(&node_.clock());
  senders.SetEcho([&other_node](const std::string& fact) { ASSERT_TRUE(other_node.Repeat(fact).has_value()); });
  CorrespondentRecords records(&client_, &senders, &node_.clock());
  senders.SetCorrespondentStore(&records);
  const service::Job saving = records.Jobs().at(0);
  send(&senders, 200);
  node_.Do(saving.run());

  node_.clock().Advance(std::chrono::days(10));
  senders.SetCorrespondentStore(nullptr);
  for (std::size_t i = 0; i < 4 * filter::known::AccountHabits::kMax; ++i)
    senders.LearnUnknownRecipientOf(std::to_string(i) + "@example.test");
  senders.SetCorrespondentStore(&records);
  node_.Run(senders.RecallHabit(kWriter));
  send(&senders, 500);  // A new account would be stopped at 300.
  EXPECT_FALSE(senders.IsStopped(kWriter) || other_node.IsStopped(kWriter));
  send(&senders, 500);
  EXPECT_TRUE(senders.IsStopped(kWriter) && other_node.IsStopped(kWriter));
  node_.Run(records.Stop());
}

TEST_F(StoredCorrespondents, AreWrittenAtAStop) {
  filter::KnownSenders senders(&node_.clock());
  CorrespondentRecords records(&client_, &senders, &node_.clock());
  records.Save(kWriter, "pat@far.test", UINT32_MAX);
  records.Save("removed@example.test", "pat@far.test", UINT32_MAX);
  node_.Run(records.Stop());
  EXPECT_EQ(node_.Do(gateway::ReadRecord<CorrespondentList>(&client_, account_)).value().entries.size(), 1u);
}

TEST(CorrespondentList, KeepsThoseThatExpireLast) {
  CorrespondentList list{{{.digest = 1, .until = 10}, {.digest = 2, .until = 500}, {.digest = 3, .until = 101}}};
  list.Add({{.digest = 2, .until = 300}}, 100);
  EXPECT_EQ(list.entries, (std::vector<Correspondent>{{2, 500}, {3, 101}}));
  for (std::uint64_t i = 1; i < CorrespondentList::kEntriesMax; ++i) list.entries.push_back({10 + i, 200});
  list.Add({}, 100);
  EXPECT_EQ(list.entries.size(), CorrespondentList::kEntriesMax);
  EXPECT_EQ(list.entries[1].digest, 11u);
}

TEST(CorrespondentList, HasItsGoldenSample) {
  EXPECT_TRUE(gateway::MatchesGoldenSample(CorrespondentList{{{0x0102030405060708, 9}}},
                                           {"test/golden/records", "docs/format/known.md"}));
}

}  // namespace
TEST(SendingHabit, HasItsGoldenSample) {
  EXPECT_TRUE(gateway::MatchesGoldenSample(SendingHabit{{.first = 1, .at = 2, .today = 3, .usual = 4}},
                                           {"test/golden/records", "docs/format/known.md"}));
}

}  // namespace node
