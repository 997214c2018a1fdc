#include "campaign/withdrawal.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "campaign/copy_search.h"
#include "campaign/resemblance.h"
#include "campaign/sender_reports.h"
#include "campaign/withdrawn_copies.h"
#include "gateway/account_records_testing.h"
#include "mail/header/trace.h"
#include "sieve/limits.h"
#include "store/collections/collection_testing.h"
#include "store/deleted/deleted_mail.h"
#include "store/hidden_folders.h"

namespace campaign {
namespace {

using store::AccountId;
using testing::ElementsAre;

constexpr base::WallTime kToday{std::chrono::days(20'000)};

TEST(WithdrawalRecords, MatchTheirGoldenSamples) {
  const gateway::GoldenRecordPlaces of_site{"test/golden/records/site", "docs/format/withdrawal.md"};
  const gateway::GoldenRecordPlaces of_account{.page = "docs/format/withdrawal.md"};
  const base::WallTime first = base::WallTimeOf(1);
  const base::WallTime second = base::WallTimeOf(2);
  const accounts::Role role{accounts::Level::kDomainAdministrator, {"a.test"}};
  EXPECT_TRUE(gateway::MatchesGoldenSample(Withdrawal{Withdrawal::State::kUndoing,
                                                      true,
                                                      first,
                                                      second,
                                                      "uid 0",
                                                      "why",
                                                      role,
                                                      {"d1"},
                                                      "bob@a.test",
                                                      AccountId(7),
                                                      "Hello",
                                                      {"m1"},
                                                      {AccountId(8)},
                                                      3,
                                                      4,
                                                      5},
                                           of_site));
  EXPECT_TRUE(gateway::MatchesGoldenSample(
      WithdrawnMail{{{"w1", first, second, {WithdrawnMail::KeyOf("m1", "ann@a.test")}, {"80000001-2a"}}}}, of_site));
  EXPECT_TRUE(
      gateway::MatchesGoldenSample(WithdrawnCopies{{{"hidden", store::MailboxId(9), "Work"}}, {17}}, of_account));
  EXPECT_TRUE(gateway::MatchesGoldenSample(PastWithdrawal{{"m1"}, {"d1"}}, of_site));
  EXPECT_TRUE(gateway::MatchesGoldenSample(SenderReports{{{"m1", first, AccountId(8), 60}}, second}, of_account));
}

TEST(WithdrawalRecords, TheLargestFitIntoOneValue) {
  Withdrawal row{.actor = std::string(400, 'a'), .reason = std::string(300, 'r'), .subject = std::string(2000, 's')};
  row.role.domains.assign(accounts::Role::kDomainsMax, std::string(253, 'd'));
  row.domain_ids.assign(accounts::Role::kDomainsMax, std::string(16, '0'));
  row.mail_ids.assign(Withdrawal::kMailsMax, std::string(16, '0'));
  row.accounts.assign(Withdrawal::kAccountsMax, AccountId(0xff'ffff'ffff));
  EXPECT_LT(base::EncodeRecord(row).size(), store::kValueBytesMax);
}

TEST(WithdrawnRecipients, AreThoseOfThePartsInForce) {
  const auto part = [](const char* address, base::WallTime undone) {
    return WithdrawnMail::Part{.undone = undone, .recipients = {WithdrawnMail::KeyOf("m1", address)}};
  };
  store::SiteTable table;
  table.Put("withdrawn/m1", base::EncodeRecord(WithdrawnMail{{part("a@x.test", kToday), part("c@x.test", {})}}));
  mail::Envelope envelope{.id = "m1", .recipients = {{"a@x.test"}, {"b@x.test"}, {"c@x.test"}}};
  EXPECT_THAT(WithdrawnRecipientsOf(table, envelope), ElementsAre(2));
  envelope.id = "m2";
  EXPECT_THAT(WithdrawnRecipientsOf(table, envelope), ElementsAre());
}

TEST(SoughtMails, NoWordOfTheSenderMakesACopy) {
  SoughtMails sought;
  sought.Add("00ff", kToday, 100);
  const auto stored = [](const mail::Trace& trace) {
    return mail::DeliveryPrefix("", "a@x.test") + mail::MakeReceived(trace);
  };
  EXPECT_EQ(sought.IdOf(stored({.helo = "id", .client_ip = "192.0.2.1", .by = "mx", .id = "00ff"})), "00ff");
  EXPECT_EQ(sought.IdOf(stored({.helo = "00ff", .by = "mx", .id = "1"})), "");
  EXPECT_EQ(sought.IdOf(stored({.by = "mx", .id = "1", .recipient = "\"by x id 00ff \"@x.test"})), "");
  EXPECT_EQ(sought.IdOf(stored({.by = "mx", .id = "1"}) + mail::MakeReceived({.by = "mx", .id = "00ff"})), "");
  EXPECT_EQ(sought.IdOf(mail::MakeReceived({.by = "mx", .id = "00ff"})), "") << "a team's Sent copy";
}

TEST(SoughtMails, ACopyMayHaveAnEditedHeader) {
  constexpr std::uint64_t kSize = 1'000'000;
  SoughtMails sought;
  sought.Add("00ff", kToday, kSize);
  EXPECT_TRUE(sought.MayHave(kToday, kSize + sieve::kAddedFieldBytesMax));
  EXPECT_TRUE(sought.MayHave(kToday, kSize - sieve::kAddedFieldBytesMax));
  EXPECT_FALSE(sought.MayHave(kToday, kSize / 2));
}

TEST(CopySearch, FindsNothingInCalendarsOrTheirDeletedObjects) {
  store::TestNode node({.mailbox_partitions = 1});
  gateway::Client client({.executor = node.executor(), .log = &node.log(), .store = &node.store()});
  node.store().deleted()->SetKeeping(true);
  const AccountId ann = node.AddAccount("ann@example.test").id;
  const store::MailboxId inbox = node.Do(client.FindMailbox(ann, "INBOX")).id;
  const std::string header =
      mail::DeliveryPrefix("", "ann@example.test") + mail::MakeReceived({.by = "mx", .id = "00ff"}) + "\r\n";
  for (int count = 0; count < 2; ++count) {
    node.Do(node.store().Append(inbox, {}, node.clock().WallNow(), node.MakeBody(header + "text")));
    store::ChangeTestCalendar(&node, ann, {.added = {{header, true}}}, "text");
  }
  node.Do(node.store().Expunge(inbox, {1}, false));
  store::ChangeTestCalendar(&node, ann, {.deleted = {1}});

  SoughtMails sought;
  sought.Add("00ff", node.clock().WallNow(), header.size());
  CopySearch search(&client, ann, &sought);
  const auto read = [&client](AccountId account, std::uint32_t number) {
    return client.ReadDeleted(account, number, 0, 1000);
  };
  const auto is_of_inbox = testing::Field(&Copy::mailbox, inbox);
  EXPECT_THAT(node.Do(search.InAllFolders()), ElementsAre(is_of_inbox));
  EXPECT_THAT(node.Do(search.InDeletedMail(read)), ElementsAre(is_of_inbox));
}

TEST(WithdrawnFolder, HasExactlyOneForm) {
  const std::string name = ".withdrawn-" + std::string(32, 'a');
  EXPECT_TRUE(store::IsWithdrawnFolder(name));
  EXPECT_TRUE(store::IsWithdrawnFolder(name + "/child"));
  for (const std::string& other :
       {std::string(".withdrawn-"), std::string(".withdrawn-offers"), name + "0", "x/" + name})
    EXPECT_FALSE(store::IsWithdrawnFolder(other)) << other;
}

TEST(Resemblance, OfSubjectsIgnoresNumbersAndCase) {
  EXPECT_TRUE(AreSubjectsAlike("Invoice 4711 is overdue", "INVOICE 815 is overdue!"));
  EXPECT_TRUE(AreSubjectsAlike("Ann, your mailbox is full", "Art, your mailbox is full"));
  EXPECT_FALSE(AreSubjectsAlike("Lunch on Friday", "Minutes of Friday"));
  EXPECT_FALSE(AreSubjectsAlike("", "Lunch"));
}

TEST(Resemblance, OfShortTextsNeedsTheSameBodyAndTheSameDmarcResult) {
  const auto traits = [](const std::string& dmarc, const std::string& body) {
    return TraitsOf("Authentication-Results: mx; dmarc=" + dmarc + "\r\nReceived: by mx\r\nSubject: x\r\n\r\n" + body,
                    {});
  };
  EXPECT_TRUE(AreTextsAlike(traits("pass", "Call me\r\n"), traits("pass", "Call me\n")));
  EXPECT_FALSE(AreTextsAlike(traits("pass", "Call me"), traits("pass", "Thank you")));
  EXPECT_FALSE(AreTextsAlike(traits("pass", "Call me"), traits("fail", "Call me")));
}

TEST(ReportersNeeded, GrowWithTheAudienceAndFallWithTheScore) {
  struct Row {
    std::size_t recipients, for_spam, for_letter;
  };
  for (const Row row : {Row{1, 3, 5}, Row{10, 3, 5}, Row{100, 5, 25}, Row{1000, 16, 250}, Row{10'000, 50, 2500}}) {
    EXPECT_EQ(ReportersNeeded(row.recipients, SpamPercentOf(6, 6)), row.for_spam) << row.recipients;
    EXPECT_EQ(ReportersNeeded(row.recipients, SpamPercentOf(2, 6)), row.for_letter) << row.recipients;
  }
  EXPECT_EQ(ReportersNeeded(100, SpamPercentOf(4, 6)), 11);
}

TEST(SenderReports, CountEachUserOnceAndKeepTheLowestScore) {
  SenderReports all;
  all.Add({"old", kToday - std::chrono::days(4), AccountId(4), 0}, kToday - std::chrono::days(4));
  all.Add({"m1", kToday, AccountId(1), 40}, kToday);
  all.Add({"m2", kToday, AccountId(1), 100}, kToday);
  all.Add({"m2", kToday, AccountId(2), 100}, kToday);
  for (int i = 0; i < 5000; ++i) all.Add({std::to_string(i), kToday, AccountId(3), 100}, kToday);
  EXPECT_EQ(all.CountReporters(), 3);
  EXPECT_EQ(all.TallyOf({"m1", "m2"}).reporters, 2);
  EXPECT_EQ(all.TallyOf({"m1", "m2"}).spam_percent, 40);
  all.Retract("m2", AccountId(2));
  EXPECT_EQ(all.TallyOf({"m1", "m2"}).reporters, 1);
}

}  // namespace
}  // namespace campaign
