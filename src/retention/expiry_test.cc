// FolderExpiry and DeletedExpiry on a real store, with a simulated clock.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "gateway/blob_access.h"
#include "retention/deleted_expiry.h"
#include "retention/folder_expiry.h"
#include "store/collections/collection_testing.h"
#include "store/testing.h"

namespace retention {
namespace {

using std::chrono::days;
using std::chrono::hours;
using ::testing::ElementsAre;

class Expiry : public testing::Test {
 protected:
  Expiry() { deleted_.SetKeepTime(days(14)); }

  store::MailboxId Find(std::string name) { return node_.Do(node_.store().FindMailbox(alice_, std::move(name))).id; }
  std::vector<std::uint32_t> UidsOf(std::string name) {
    return node_.Do(node_.store().ListUids(Find(std::move(name))));
  }
  // Dated 1970.
  std::uint32_t Append(std::string folder, std::string text) {
    return node_.Do(node_.store().Append(Find(std::move(folder)), {}, {}, node_.MakeBody(std::move(text)))).uid;
  }
  void Pass(hours time) {
    for (; time > hours(0); time -= hours(6)) {
      node_.clock().Advance(hours(6));
      node_.Do(folders_.RoundJob().run());
      for (const service::Job& job : deleted_.Jobs()) node_.Do(job.run());
    }
  }
  store::DeletedPage Deleted() { return node_.Do(mail_.ListDeleted(alice_, {})); }

  store::TestNode node_{{.store = {.index_memory_bytes = 8u << 20}}};
  store::AccountId alice_ = node_.AddAccount("alice@example.test").id;
  gateway::Client mail_{{.executor = node_.executor(), .log = &node_.log(), .store = &node_.store(), .queue = nullptr}};
  std::vector<history::Arrival> removed_;
  FolderExpiry folders_{{&node_.clock(), &node_.log(), &node_.store(), &mail_,
                         [this](history::Arrival arrival) { removed_.push_back(std::move(arrival)); }}};
  DeletedExpiry deleted_{{&node_.clock(), &node_.log(), node_.store().deleted(), &mail_, node_.store().blobs(),
                          [](replog::PartitionId) { return true; }}};
};

TEST_F(Expiry, MailGoesAfterItsDaysInTheFolderAndCanBeUndeletedForAWhile) {
  folders_.SetRules({.trash = days(30)});
  Append("INBOX", "Subject: stays\r\n\r\n");
  Append("Trash", "Return-Path: <a@x>\r\nReceived: by mx id 00ff;\r\n now\r\nSubject: old\r\n\r\n");
  Pass(days(10));
  Append("Trash", "Subject: newer\r\n\r\n");
  Pass(days(20));
  EXPECT_THAT(UidsOf("Trash"), ElementsAre(1, 2));
  Pass(days(1));
  EXPECT_THAT(UidsOf("Trash"), ElementsAre(2));
  ASSERT_EQ(removed_.size(), 1u);
  EXPECT_EQ(std::tie(removed_[0].mail_id, removed_[0].sender, removed_[0].headline.subject),
            std::tuple("00ff", "a@x", "old"));
  EXPECT_EQ(removed_[0].removal, "removed from Trash by the retention rule for Trash, after 30 days");
  Pass(days(13));
  EXPECT_EQ(Deleted().total.mails, 2u);
  EXPECT_EQ(Deleted().items.at(0).kind, store::DeletedKind::kExpired);
  Pass(days(1));
  EXPECT_EQ(Deleted().total.mails, 1u);
  EXPECT_THAT(UidsOf("INBOX"), ElementsAre(1));
  EXPECT_TRUE(node_.Do(node_.store().ListValues(alice_, "")).values.empty()) << "an empty folder needs no record";
}

TEST_F(Expiry, WithoutARuleNothingGoes) {
  Append("Trash", "a");
  Append("Junk", "b");
  Pass(days(40));
  EXPECT_EQ(node_.Do(node_.store().FindAccount(alice_)).usage.mails, 2u);
}

TEST_F(Expiry, NoRuleReachesACalendar) {
  const store::Mailbox calendar =
      store::ChangeTestCalendar(&node_, alice_, {.added = {{"Subject: event\r\n\r\n", true}}}, "text");
  Append("INBOX", "Subject: mail\r\n\r\n");
  EXPECT_FALSE(ParseFolderRule(calendar.name + "=1"));
  folders_.SetRules({.named = {{calendar.name, days(1)}, {"INBOX", days(1)}}});
  Pass(days(3));
  EXPECT_THAT(UidsOf("INBOX"), ElementsAre());
  EXPECT_THAT(node_.Do(node_.store().ListUids(calendar.id)), ElementsAre(1));
}

TEST_F(Expiry, AFullVolumeKeepsDeletedMailForAllItsDays) {
  const std::string large(1u << 20, 'x');
  for (int n = 0; n < 16; ++n) node_.Do(node_.store().Expunge(Find("INBOX"), {Append("INBOX", large)}, false));
  std::uint32_t last = 0;
  while (node_.log().BytesOverMargin(1) == 0) last = Append("INBOX", large);
  node_.Do(node_.store().Expunge(Find("INBOX"), {last}, false));
  Pass(days(13));
  EXPECT_EQ(Deleted().total.mails, 17u);
  Pass(days(2));
  EXPECT_EQ(Deleted().total.mails, 0u);
}

TEST_F(Expiry, APurgeTakesOnlyWhatIsOldEnoughAndStopsAtItsLimit) {
  for (int day = 0; day < 5; ++day) {
    node_.Do(node_.store().Expunge(Find("INBOX"), {Append("INBOX", "ten bytes.")}, false));
    Pass(days(1));
  }
  Pass(hours(6));
  EXPECT_EQ(node_.Do(deleted_.Purge(days(3), 15)).mails, 2u);
  EXPECT_EQ(node_.Do(deleted_.Purge(days(3), UINT64_MAX)).mails, 1u);
  EXPECT_EQ(Deleted().total.mails, 2u);
  EXPECT_EQ(node_.Do(deleted_.Purge(days(0), UINT64_MAX)).mails, 2u);
  EXPECT_EQ(deleted_.removed_early(), 5u);
}

TEST_F(Expiry, AnUploadGoesAfterADayAndOutgoingMailStays) {
  const gateway::BlobAccess uploads(&mail_, alice_, store::BlobUse::kUpload);
  const gateway::BlobAccess outgoing(&mail_, alice_, store::BlobUse::kOutgoing);
  node_.Do(uploads.Put(1, node_.MakeBody("upload")));
  node_.Do(outgoing.Put(1, node_.MakeBody("mail")));
  Pass(hours(24));
  EXPECT_EQ(node_.Do(uploads.Read(1, 2, 100)), "load");
  EXPECT_EQ(deleted_.blob_bytes(), 10u);
  Pass(hours(6));
  EXPECT_EQ(node_.Run(uploads.SizeOf(1)).error().code(), base::Errc::kNotFound);
  EXPECT_EQ(node_.Do(outgoing.SizeOf(1)), 4u);
}

}  // namespace
}  // namespace retention
