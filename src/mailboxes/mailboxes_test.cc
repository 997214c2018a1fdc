// What entrances other than IMAP rely on. The dialogues in imap/server test the rest.
#include "mailboxes/mailboxes.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "gateway/router_testing.h"
#include "mailboxes/destination.h"
#include "mailboxes/ensure_folder.h"
#include "mailboxes/search/folder_search.h"
#include "store/testing.h"

namespace mailboxes {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class RecordedLabels final : public filter::Labels {
 public:
  void Add(filter::LabelledMails mails) override { labels.push_back(mails.label); }
  std::vector<filter::Label> labels;
};

class MailService : public testing::Test {
 protected:
  Actor AddActor(const std::string& address) { return {address, node_.AddAccount(address).id}; }
  FoundFolder Find(Mailboxes* user, std::string name) {
    return node_.Do(user->Find(std::move(name), store::MailboxDetail::kUids));
  }
  void Upload(std::string folder, const std::string& subject) {
    Destination to = node_.Do(Destination::Open(&ann_, std::move(folder)));
    node_.Do(to.Finish({.flags = {}, .internal_date = {}, .body = node_.MakeBody("Subject: " + subject + "\r\n\r\n")}));
  }
  void GrantToBob(std::string folder, store::Rights rights) {
    node_.Do(Find(&ann_, std::move(folder)).folder.ChangeRights({.user = bob_.actor().address, .rights = rights}));
  }
  SearchResult SearchSubject(std::string text, SearchOptions options) {
    const FoundFolder inbox = Find(&ann_, "INBOX");
    const imap::SearchKey query{.kind = imap::SearchKey::Kind::kHeader, .field = "Subject", .text = std::move(text)};
    async::Turn turn;
    return node_.Do(Search({&inbox.folder, &inbox.listing.uids, &turn}, &query, std::move(options)));
  }

  store::TestNode node_;
  gateway::Client client_{{.executor = node_.executor(), .log = &node_.log(), .store = &node_.store()}};
  RecordedLabels heard_;
  Services services_{.client = &client_, .labels = &heard_};
  Mailboxes ann_{&services_, AddActor("ann@example.test")};
  Mailboxes bob_{&services_, AddActor("bob@example.test")};
};

TEST_F(MailService, OnlyTheOwnersMoveTrainsTheFilter) {
  node_.Do(EnsureFolder(&client_, ann_.actor().account, "Junk"));
  Upload("Junk", "first");
  Upload("Junk", "second");
  EXPECT_THAT(std::exchange(heard_.labels, {}), ElementsAre(filter::Label::kSpam, filter::Label::kSpam));
  for (const char* folder : {"Junk", "INBOX"}) GrantToBob(folder, store::right::kAll);
  const auto move = [this](Mailboxes* user, const std::string& prefix, std::uint32_t uid) {
    const FoundFolder junk = Find(user, prefix + "Junk");
    Destination inbox = node_.Do(Destination::Open(user, prefix + "INBOX"));
    EXPECT_EQ(node_.Do(inbox.Move(&junk.folder, {uid})).uids.size(), 1u);
    return std::exchange(heard_.labels, {});
  };
  EXPECT_THAT(move(&bob_, "Other Users/ann@example.test/", 1), IsEmpty());
  EXPECT_THAT(move(&ann_, "", 2), ElementsAre(filter::Label::kGood));
}

TEST_F(MailService, TheStoreTellsAFullQuotaFromARightThatHasEnded) {
  GrantToBob("INBOX", store::right::kLookup | store::right::kInsert);
  Destination hers = node_.Do(Destination::Open(&bob_, "Other Users/ann@example.test/INBOX"));
  const auto add = [&] {
    return node_.Run(hers.Finish({.flags = {}, .internal_date = {}, .body = node_.MakeBody("7 bytes")}));
  };
  node_.Do(node_.store().SetQuota(ann_.actor().address, {.bytes = 3}));
  EXPECT_EQ(add().error().code(), base::Errc::kOverQuota);
  node_.Do(node_.store().SetQuota(ann_.actor().address, {.bytes = 1000}));
  GrantToBob("INBOX", store::right::kLookup);
  EXPECT_EQ(add().error().code(), base::Errc::kDenied);
}

TEST_F(MailService, AMoveWithoutTheRightToRemoveCopiesNothing) {
  Upload("INBOX", "hers");
  GrantToBob("INBOX", store::right::kLookup | store::right::kRead);
  const FoundFolder hers = Find(&bob_, "Other Users/ann@example.test/INBOX");
  Destination his = node_.Do(Destination::Open(&bob_, "INBOX"));
  EXPECT_EQ(node_.Run(his.Move(&hers.folder, {1})).error().code(), base::Errc::kDenied);
  EXPECT_EQ(Find(&bob_, "INBOX").listing.mailbox.messages, 0u);
}

TEST_F(MailService, AFolderThatTheSystemCreatesInheritsLikeAnyOther) {
  GrantToBob("INBOX", store::right::kAll);
  node_.Do(ann_.Create("INBOX/By hand"));
  EXPECT_EQ(node_.Do(EnsureFolder(&client_, ann_.actor().account, "INBOX/By rule")).created.size(), 1u);
  std::vector<std::string> names;
  for (const FoundFolder& found : node_.Do(bob_.ListShared())) names.push_back(found.listing.mailbox.name);
  EXPECT_THAT(names, ElementsAre("Other Users/ann@example.test/INBOX", "Other Users/ann@example.test/INBOX/By hand",
                                 "Other Users/ann@example.test/INBOX/By rule"));
}

TEST_F(MailService, ASearchCanBeLimitedToTheNewestMessages) {
  for (const char* subject : {"bill", "bill", "other", "bill"}) Upload("INBOX", subject);
  const SearchResult newest = SearchSubject("bill", {.examined_max = 3});
  EXPECT_THAT(newest.numbers, ElementsAre(2, 4));
  EXPECT_TRUE(newest.is_cut_short);
  EXPECT_FALSE(SearchSubject("bill", {.examined_max = 4}).is_cut_short);
}

TEST_F(MailService, ASearchCanNormalizeTheSpacingOfFields) {
  Upload("INBOX", "your_bill");
  const auto with_spaces = [](std::string_view field) {
    std::string text(field);
    std::ranges::replace(text, '_', ' ');
    return text;
  };
  EXPECT_THAT(SearchSubject("your bill", {}).numbers, IsEmpty());
  EXPECT_THAT(SearchSubject("your bill", {.normalize_field = with_spaces}).numbers, ElementsAre(1));
}

}  // namespace
}  // namespace mailboxes
