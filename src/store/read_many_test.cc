// MailStore::ReadMany and Sift give what ReadMessage gives, with fewer reads.
#include <numeric>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "mail/header/header.h"
#include "mail/header/list_fields.h"
#include "mail/text/text_filter.h"
#include "store/testing.h"

namespace store {
namespace {

const std::string kAlice = "alice@example.test";

class ReadMany : public ::testing::Test {
 protected:
  ReadMany() {
    alice_ = node_.AddAccount(kAlice).id;
    inbox_ = node_.Do(node_.store().FindMailboxWithUids(alice_, "INBOX")).mailbox.id;
  }
  void Deliver(int count, std::size_t body_bytes) {
    for (int i = 0; i < count; ++i) {
      const std::string number = std::to_string(++delivered_);
      node_.Deliver(kAlice, "Received: by x\r\nSubject: mail " + number + "\r\nX-Number: " + number + "\r\n\r\n" +
                                std::string(body_bytes, 'x') + "\r\n");
    }
  }
  void Append(std::string mail) {
    node_.Do(node_.store().Append(inbox_, {}, node_.clock().WallNow(), node_.MakeBody(std::move(mail))));
  }
  std::vector<std::uint32_t> AllUids() const {
    std::vector<std::uint32_t> uids(static_cast<std::size_t>(delivered_));
    std::iota(uids.begin(), uids.end(), 1);
    return uids;
  }
  // The UIDs that are not ruled out; each must come with its text.
  std::vector<std::uint32_t> Sift(std::string_view text, const std::vector<std::uint32_t>& uids) {
    auto text_filter = std::make_shared<mail::TextFilter>();
    text_filter->Add(text, true);
    const auto mails = node_.Do(node_.store().Sift(inbox_, uids, text_filter));
    std::vector<std::uint32_t> left;
    for (std::size_t i = 0; i < uids.size(); ++i) {
      if (mails[i].is_ruled_out) continue;
      left.push_back(uids[i]);
      EXPECT_EQ(mails[i].text, node_.Do(node_.store().ReadMessage(inbox_, uids[i], 0, 1u << 20))) << uids[i];
    }
    return left;
  }
  std::uint64_t reads() { return node_.device().counters().reads; }

  TestNode node_;
  AccountId alice_;
  MailboxId inbox_;
  int delivered_ = 0;
};

TEST_F(ReadMany, GivesWhatReadingOneByOneGives) {
  Deliver(3, 500);
  Deliver(1, 100'000);
  Deliver(1, 400'000);  // In parts.
  Deliver(3, 500);
  node_.Do(node_.store().Expunge(inbox_, {2}, false));
  const auto wholes = node_.Do(node_.store().ReadMany(inbox_, AllUids(), MailPart::kWhole));
  const auto headers = node_.Do(node_.store().ReadMany(inbox_, AllUids(), MailPart::kHeader));
  const auto fields = node_.Do(node_.store().ReadMany(inbox_, AllUids(), MailPart::kListFields));
  ASSERT_EQ(wholes.size(), 8u);
  for (std::uint32_t uid = 1; uid <= 8; ++uid) {
    SCOPED_TRACE(uid);
    const std::size_t at = uid - 1;
    if (uid == 2) {
      EXPECT_FALSE(wholes[at].has_value() || headers[at].has_value() || fields[at].has_value());
      continue;
    }
    const std::string whole = node_.Do(node_.store().ReadMessage(inbox_, uid, 0, 1u << 20));
    const std::string header = whole.substr(0, mail::HeaderSize(whole));
    EXPECT_EQ(headers[at], header);
    EXPECT_EQ(fields[at], mail::ListFieldsOf(header));
    EXPECT_EQ(fields[at], "Subject: mail " + std::to_string(uid) + "\r\n\r\n");
    const bool is_small = uid != 4 && uid != 5;
    EXPECT_EQ(wholes[at].has_value(), is_small);
    if (is_small) EXPECT_EQ(*wholes[at], whole);
  }
}

TEST_F(ReadMany, MailsThatLieTogetherAreOneRead) {
  Deliver(100, 2000);
  const std::uint64_t before = reads();
  const auto headers = node_.Do(node_.store().ReadMany(inbox_, AllUids(), MailPart::kHeader));
  EXPECT_LT(reads() - before, 20u);
  for (const auto& header : headers) EXPECT_TRUE(header.has_value());
}

TEST_F(ReadMany, CopiesOfAMailTakeNoReadOfTheirOwn) {
  Deliver(100, 2000);
  node_.Do(node_.store().Copy(inbox_, AllUids(), inbox_));
  delivered_ *= 2;
  const std::uint64_t before = reads();
  const auto mails = node_.Do(node_.store().ReadMany(inbox_, AllUids(), MailPart::kWhole));
  EXPECT_LT(reads() - before, 20u);
  for (std::size_t i = 0; i < 100; ++i) EXPECT_TRUE(mails[i].has_value() && mails[i] == mails[100 + i]) << i;
}

TEST_F(ReadMany, AListingIsNotReadFromTheDiskAgainAfterARestart) {
  Deliver(100, 2000);
  const auto list = [this] { return node_.Do(node_.store().ReadMany(inbox_, AllUids(), MailPart::kListFields)); };
  const auto listed = list();
  node_.Do(node_.store().Expunge(inbox_, {7}, false));
  Deliver(1, 2000);
  node_.Restart(TestIndex::kKept);
  const std::uint64_t before = reads();
  const auto again = list();
  EXPECT_EQ(reads() - before, 1u) << "of the mail that came after the listing";
  for (std::size_t i = 0; i < 100; ++i) EXPECT_EQ(again[i], i == 6 ? std::nullopt : listed[i]) << i;
  EXPECT_EQ(again[100], "Subject: mail 101\r\n\r\n");
}

// Mail programs save a sent mail and list the mailbox then.
TEST_F(ReadMany, WhatWasJustAppendedIsNotReadFromTheDisk) {
  const std::string mail = "Subject: sent\r\nX-Number: 1\r\n\r\n" + std::string(2000, 'x') + "\r\n";
  Append(mail);
  Append(mail);
  const std::uint64_t before = reads();
  EXPECT_EQ(node_.Do(node_.store().ReadMany(inbox_, {1, 2}, MailPart::kWhole))[1], mail);
  EXPECT_EQ(node_.Do(node_.store().ReadMany(inbox_, {1, 2}, MailPart::kListFields))[0], "Subject: sent\r\n\r\n");
  EXPECT_EQ(node_.Do(node_.store().ReadMessage(inbox_, 1, 0, 1u << 20)), mail);
  EXPECT_EQ(reads(), before);
  node_.Do(node_.store().Expunge(inbox_, {1}, false));
  EXPECT_FALSE(node_.Do(node_.store().ReadMany(inbox_, {1}, MailPart::kWhole))[0].has_value());
}

TEST_F(ReadMany, MailOfOthersMayLieBetween) {
  node_.AddAccount("bob@example.test");
  for (int i = 0; i < 40; ++i) {
    Deliver(1, 500);
    node_.Deliver("bob@example.test", "Subject: other\r\n\r\n" + std::string(60'000, 'y') + "\r\n");
  }
  const auto fields = node_.Do(node_.store().ReadMany(inbox_, AllUids(), MailPart::kListFields));
  for (std::size_t i = 0; i < 40; ++i) EXPECT_EQ(fields[i], "Subject: mail " + std::to_string(i + 1) + "\r\n\r\n");
}

TEST_F(ReadMany, WhoAskedMayLeaveWhileTheDiskIsReading) {
  struct Asking {
    static async::Task<void> Once(MailStore* store, MailboxId inbox, std::vector<std::uint32_t> uids) {
      base::Ignore(co_await store->ReadMany(inbox, std::move(uids), MailPart::kWhole));
    }
  };
  Deliver(50, 2000);
  for (int steps = 0; steps < 40; ++steps) {
    async::TaskGroup clients(node_.executor(), "clients");
    clients.Spawn(Asking::Once(&node_.store(), inbox_, AllUids()));
    node_.context().restart();
    for (int i = 0; i < steps; ++i) node_.context().run_one_for(std::chrono::milliseconds(1));
    node_.Run(clients.Stop());
  }
  for (const auto& mail : node_.Do(node_.store().ReadMany(inbox_, AllUids(), MailPart::kWhole))) {
    EXPECT_TRUE(mail.has_value());
  }
}

TEST_F(ReadMany, WhatClientsListMailboxesByIsReadOnce) {
  Deliver(20, 500);
  const auto first = node_.Do(node_.store().ReadMany(inbox_, AllUids(), MailPart::kListFields));
  const std::uint64_t before = reads();
  node_.store().HoldWorkers(true);
  EXPECT_EQ(node_.Do(node_.store().ReadMany(inbox_, AllUids(), MailPart::kListFields)), first);
  EXPECT_EQ(reads(), before);
  node_.store().HoldWorkers(false);
}

TEST_F(ReadMany, SiftingLeavesThoseThatMayHaveTheTextInMailOrPrefix) {
  Deliver(200, 2000);
  for (const char* places : {"from the index", "from memory"}) {
    SCOPED_TRACE(places);
    EXPECT_THAT(Sift("177", AllUids()), testing::ElementsAre(177));
    EXPECT_EQ(Sift("Delivered-To", AllUids()), AllUids());
  }
}

TEST_F(ReadMany, WhereMailsLieIsAskedOfTheIndexOnce) {
  Deliver(40, 100);
  node_.Do(node_.store().ReadMany(inbox_, AllUids(), MailPart::kListFields));
  node_.store().HoldWorkers(true);
  EXPECT_THAT(Sift("nowhere", AllUids()), testing::IsEmpty());
  node_.store().HoldWorkers(false);
}

TEST_F(ReadMany, AnExpungedMailIsNotReadFromWhereItLay) {
  Deliver(40, 100);
  node_.Do(node_.store().ReadMany(inbox_, AllUids(), MailPart::kWhole));
  node_.Do(node_.store().Expunge(inbox_, {7}, false));
  const auto mails = node_.Do(node_.store().ReadMany(inbox_, AllUids(), MailPart::kWhole));
  for (std::size_t i = 0; i < mails.size(); ++i) EXPECT_EQ(mails[i].has_value(), i != 6) << i;
}

TEST_F(ReadMany, MailsThatCleaningHasMovedAreFoundWhereTheyAreNow) {
  Deliver(400, 50'000);
  std::vector<std::uint32_t> kept;
  std::vector<std::uint32_t> others;
  for (const std::uint32_t uid : AllUids()) (uid % 10 == 0 ? kept : others).push_back(uid);
  const auto before = node_.Do(node_.store().ReadMany(inbox_, kept, MailPart::kWhole));
  const mffs::Location place = node_.Do(node_.store().FindMessage(inbox_, kept.front())).body.extents.front();
  node_.Do(node_.store().Expunge(inbox_, others, false));
  for (int mails = 0; node_.Run(node_.volume().Read(place)).has_value(); ++mails) {
    ASSERT_LT(mails, 500);
    node_.Do(node_.log().SnapshotNow(PartitionOf(inbox_)));
    Deliver(1, 50'000);
  }
  EXPECT_EQ(node_.Do(node_.store().ReadMany(inbox_, kept, MailPart::kWhole)), before);
  EXPECT_THAT(Sift("nowhere", kept), testing::IsEmpty());
}

}  // namespace
}  // namespace store
