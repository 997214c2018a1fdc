// MailStore::File: deliveries whose mailboxes a Sieve script has chosen.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "store/deleted/deleted_mail.h"
#include "store/deleted/hold_copy.h"
#include "store/hidden_folders.h"
#include "store/inbox_testing.h"

namespace store {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class Filings : public testing::Test {
 protected:
  static constexpr const char* kAddress = "alice@example.test";

  Filings() {
    node_.Do(node_.store().CreateMailbox(alice_, "Lists"));
    lists_ = node_.Do(node_.store().FindMailbox(alice_, "Lists")).id;
    SetValue(std::string(kActiveScript), "main");
  }
  void SetValue(std::string name, std::optional<std::string> bytes) {
    node_.Do(node_.store().ChangeValues(alice_, node_.store().NewValueBatch({{std::move(name), std::move(bytes)}})));
  }
  std::uint64_t Revision() { return node_.Do(node_.store().FindRecipient(kAddress)).script_revision; }
  Delivery DeliveryOf(std::uint64_t queue_index) {
    Delivery delivery;
    delivery.targets.push_back({kAddress, mail::DeliveryId::Queued(1, queue_index, 0), "P"});
    delivery.body = node_.MakeBody("mail");
    return delivery;
  }
  base::Result<> File(std::uint64_t queue_index, std::vector<Filing::Copy> copies) {
    return node_.Run(node_.store().File({DeliveryOf(queue_index), std::move(copies), Revision()}));
  }

  TestNode node_{{.store = {.index_memory_bytes = 8u << 20, .special_mailboxes = false, .keeps_deleted = true}}};
  AccountId alice_ = node_.AddAccount(kAddress).id;
  MailboxId lists_;
};

TEST_F(Filings, EachMailboxGetsOneCopyHoweverOftenItIsRepeated) {
  const Flags flags{.system = Flags::kFlagged, .keywords = {"news"}};
  for (int round = 0; round < 2; ++round) {
    ASSERT_TRUE(File(1, {{lists_, flags}, {}, {lists_}}));
    node_.Crash(1, TestIndex::kDeleted);
  }
  EXPECT_THAT(MailsOfInbox(node_, alice_), ElementsAre("Pmail"));
  EXPECT_THAT(MailsOf(node_, alice_, "Lists"), ElementsAre("Pmail"));
  EXPECT_EQ(node_.Do(node_.store().ListStates(lists_, 1, 1, 1)).at(0).flags, flags);
}

TEST_F(Filings, TheInboxTakesThePlaceOfAMailboxThatIsGone) {
  node_.Do(node_.store().DeleteMailbox(alice_, "Lists"));
  ASSERT_TRUE(File(1, {{lists_}}));
  EXPECT_THAT(MailsOfInbox(node_, alice_), ElementsAre("Pmail"));
}

TEST_F(Filings, AllCopiesMustFitTheQuota) {
  node_.Do(node_.store().SetQuota(kAddress, {.bytes = {}, .mails = 1}));
  EXPECT_EQ(File(1, {{}, {lists_}}).error().code(), base::Errc::kOverQuota);
  EXPECT_THAT(MailsOfInbox(node_, alice_), IsEmpty());
  ASSERT_TRUE(File(1, {{lists_}}));
  EXPECT_THAT(MailsOf(node_, alice_, "Lists"), ElementsAre("Pmail")) << "the refusal has not used up the delivery id";
}

TEST_F(Filings, DiscardedMailIsKeptOnce) {
  ASSERT_TRUE(File(1, {}) && File(1, {}));
  const DeletedPage page = node_.Do(node_.store().deleted()->List(alice_, {}));
  ASSERT_EQ(page.items.size(), 1u);
  EXPECT_EQ(page.items[0].kind, DeletedKind::kDiscarded);
  node_.Do(node_.store().deleted()->Restore(lists_, {page.items[0].number}));
  EXPECT_THAT(MailsOf(node_, alice_, "Lists"), ElementsAre("Pmail"));
}

TEST_F(Filings, ACopyForAHoldIsListedInAHiddenFolder) {
  Delivery delivery = DeliveryOf(1);
  delivery.targets.front().prefix = std::string(kHoldCopyField) + "sent\r\n";
  node_.Do(node_.store().File({std::move(delivery), {}, Revision()}));
  ASSERT_TRUE(File(2, {}));
  const DeletedPage page = node_.Do(node_.store().deleted()->List(alice_, {}));
  ASSERT_EQ(page.items.size(), 2u);
  EXPECT_EQ(page.items[0].mailbox_name, "INBOX");
  EXPECT_TRUE(IsHiddenFolder(page.items[1].mailbox_name));
}

TEST_F(Filings, NoMailPassesTheCurrentScriptBy) {
  EXPECT_FALSE(node_.store().TakesDirectly(kAddress, 1));
  EXPECT_EQ(node_.Run(node_.store().Deliver(DeliveryOf(1))).error().code(), base::Errc::kDenied);
  const std::uint64_t stale = Revision();
  SetValue("site/other", "x");
  EXPECT_EQ(Revision(), stale);
  SetValue(std::string(kScriptPrefix) + "script/main", "discard;");
  EXPECT_EQ(node_.Run(node_.store().File({DeliveryOf(1), {{}}, stale})).error().code(), base::Errc::kExists);
  SetValue(std::string(kActiveScript), std::nullopt);
  EXPECT_EQ(Revision(), 0u);
  EXPECT_TRUE(node_.store().TakesDirectly(kAddress, 1));
}

}  // namespace
}  // namespace store
