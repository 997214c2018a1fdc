// The rules of lists: lookup, moderation, header, links and batches.
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lists/batch.h"
#include "lists/moderation.h"
#include "lists/post_header.h"
#include "lists/unsubscribe_link.h"
#include "mail/address/author.h"
#include "mail/header/header.h"
#include "routing/book_testing.h"
#include "routing/outside.h"
#include "routing/walk.h"

namespace lists {
namespace {

using Moderation = accounts::MailingList::Moderation;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::SizeIs;

class FixedEntries final : public routing::LiveEntries {
 public:
  std::optional<routing::LiveDomain> FindDomain(std::string_view /*domain*/) const override { return std::nullopt; }
  routing::SharedEntry FindManaged(std::string_view key) const override {
    const auto found = entries.find(key);
    return found == entries.end() ? nullptr : found->second;
  }
  bool HasDirectory(std::string_view /*domain*/) const override { return false; }
  routing::SharedEntry FindCached(std::string_view /*key*/) const override { return nullptr; }
  async::Task<base::Result<routing::SharedEntry>> AskDirectory(std::string /*key*/) const override {
    co_return nullptr;
  }

  std::map<std::string, routing::SharedEntry, std::less<>> entries;
};

class ListsTest : public routing::Book {
 protected:
  ListsTest() {
    routing::Sources sources;
    sources.domains = {"a.test", "b.test"};
    sources.live = live_;
    book_ = Load(sources);
    SetList("team@a.test", {"ann@a.test", "pat@far.test"});
  }

  void SetList(const std::string& key, std::vector<std::string> targets, bool has_list_fields = true) {
    live_->entries[key] =
        std::make_shared<const routing::LiveEntry>(routing::LiveEntry{.kind = routing::LiveEntry::Kind::kList,
                                                                      .key = key,
                                                                      .targets = std::move(targets),
                                                                      .has_list_fields = has_list_fields});
  }
  routing::Expansion Members() const {
    routing::Walk walk(book_.get());
    walk.OpenList();
    return walk.Resolve(Parse(list_.address));
  }
  // The addresses of each batch. `between` runs after each one.
  std::vector<std::vector<std::string>> Distribute(
      std::string note, const std::function<void()>& between = [] {}) const {
    std::vector<std::vector<std::string>> batches;
    for (bool has_rest = true; has_rest; between()) {
      Batch batch = NextBatch(*book_, list_, Members().destinations, note, "https://a.test/u/");
      has_rest = !batch.recipients.empty() && batch.recipients.back().role == mail::Role::kListRest;
      if (has_rest) note = batch.recipients.back().list_note;
      batches.emplace_back();
      for (const mail::Recipient& one : batch.recipients) {
        if (one.role == mail::Role::kListRest) continue;
        EXPECT_EQ(batch.is_outside, !one.address.ends_with("@a.test"));
        batches.back().push_back(one.address);
      }
    }
    return batches;
  }

  std::shared_ptr<FixedEntries> live_ = std::make_shared<FixedEntries>();
  std::shared_ptr<const routing::AddressBook> book_;
  List list_{"team@a.test", {.name = "Team", .has_list_fields = true, .owners = {"own@a.test"}, .link_key = "key"}};
};

TEST_F(ListsTest, WhoIsAlsoReachedBesideAListDoesNotWaitForIt) {
  SetList("desk@a.test", {"bob@a.test"}, false);
  SetList("team@a.test", {"ann@a.test", "desk@a.test", "pat@far.test"});
  SetList("all@a.test", {"team@a.test", "ann@a.test", "desk@a.test"}, false);
  const routing::Expansion expansion = book_->Resolve(Parse("all@a.test"));
  EXPECT_EQ(Describe(expansion), "->team@a.test, ann@a.test, bob@a.test");
  EXPECT_TRUE(expansion.destinations.front().is_list);
  EXPECT_THAT(expansion.subscribers, SizeIs(3));
  EXPECT_EQ(routing::CountOutsideSubscribers(*book_, expansion), 1);
}

TEST_F(ListsTest, ListsThatLeadToEachOtherTakeNoMail) {
  SetList("team@a.test", {"inner@a.test"});
  SetList("inner@a.test", {"team@a.test"});
  EXPECT_EQ(book_->Resolve(Parse("team@a.test")).outcome, routing::Outcome::kLoop);
}

class ClosedLists : public ListsTest {
 protected:
  ClosedLists() { SetClosed("board@b.test", {"bob@b.test", "both@a.test", "pat@far.test"}); }

  void SetClosed(const std::string& key, std::vector<std::string> targets) {
    Set({.kind = routing::LiveEntry::Kind::kList,
         .key = key,
         .targets = std::move(targets),
         .is_for_members_only = true});
  }
  void Set(const routing::LiveEntry& entry) {
    live_->entries[entry.key] = std::make_shared<const routing::LiveEntry>(entry);
  }
  bool MayPost(std::string_view account, const std::string& list) const {
    return book_->MayPost(book_->Resolve(Parse(list)).restrictions, {.account = account, .is_trusted = true});
  }
  // Whether the members-only list refuses a post that is queued for it.
  bool Refuses(const Post& post) {
    list_ = {"board@b.test", {.is_for_members_only = true}};
    return IsRefused(*book_, list_, Members(), post);
  }
};

TEST_F(ClosedLists, AListOfAnotherDomainJudgesTheAuthorItselfOnEveryWay) {
  Set({.key = "hop@a.test", .targets = {"board@b.test"}});
  Set({.key = "hop@b.test", .targets = {"board@b.test"}});
  SetList("open@b.test", {"board@b.test"}, false);
  for (const char* const way : {"board@b.test", "hop@a.test", "hop@b.test", "open@b.test"}) {
    SetClosed("mine@a.test", {way, "dom@a.test", "both@a.test"});
    const routing::Expansion expansion = book_->Resolve(Parse("mine@a.test"));
    EXPECT_EQ(Describe(expansion), "->board@b.test, dom@a.test, both@a.test") << way;
    EXPECT_TRUE(expansion.destinations.front().is_list) << way;
    EXPECT_TRUE(MayPost("dom@a.test", "mine@a.test")) << way;
    EXPECT_TRUE(MayPost("both@a.test", "mine@a.test")) << way;
    EXPECT_FALSE(MayPost("bob@b.test", "mine@a.test")) << way;
  }
}

TEST_F(ClosedLists, AnAliasOfAnotherDomainOpensNoListOfTheFirst) {
  Set({.key = "guests@a.test", .targets = {"dom@a.test", "board@b.test"}});
  SetClosed("all@b.test", {"guests@a.test"});
  const routing::Expansion expansion = book_->Resolve(Parse("all@b.test"));
  EXPECT_EQ(Describe(expansion), "dom@a.test, ->board@b.test");
  EXPECT_TRUE(expansion.destinations.back().is_list);
}

TEST_F(ClosedLists, OnlyAListOfTheSameDomainStopsTheWholePost) {
  Set({.key = "board@a.test", .targets = {"board@b.test"}, .is_of_rename = true});
  Set({.key = "alias@a.test", .targets = {"ann@a.test", "board@b.test"}});
  SetList("open@a.test", {"ann@a.test", "board@b.test"}, false);
  SetList("team@a.test", {"ann@a.test", "board@b.test"});
  SetList("open@b.test", {"ann@a.test", "board@b.test"}, false);
  for (const char* const way : {"alias@a.test", "open@a.test", "team@a.test"})
    EXPECT_TRUE(MayPost("dom@a.test", way)) << way;
  for (const char* const way : {"board@a.test", "open@b.test"}) EXPECT_FALSE(MayPost("dom@a.test", way)) << way;
}

TEST_F(ClosedLists, APassedOnBounceIsNotTaken) {
  const mail::Envelope envelope;
  EXPECT_TRUE(
      Refuses({.envelope = &envelope, .header = "From: pat@far.test\r\n", .is_ours = true, .is_admitted = true}));
}

TEST_F(ClosedLists, ListsOfOneDomainShareTheirMembersAlsoAcrossARename) {
  Set({.key = "board@a.test", .targets = {"board@b.test"}, .is_of_rename = true});
  for (const char* const way : {"board@b.test", "board@a.test"}) {
    SetClosed("all@b.test", {way, "eve@b.test"});
    EXPECT_TRUE(MayPost("eve@b.test", "all@b.test")) << way;
    EXPECT_TRUE(MayPost("bob@b.test", "all@b.test")) << way;
    EXPECT_FALSE(MayPost("dom@a.test", "all@b.test")) << way;
  }
}

TEST_F(ClosedLists, AListOfAnotherDomainGetsAPostOfItsOwn) {
  SetClosed("inner@a.test", {"cat@a.test"});
  SetList("team@a.test", {"ann@a.test", "board@b.test", "inner@a.test"});
  const routing::Expansion members = Members();
  EXPECT_EQ(Describe(members), "ann@a.test, ->board@b.test, cat@a.test");
  EXPECT_TRUE(members.destinations.at(1).is_list);
  EXPECT_THAT(members.restrictions, SizeIs(1));
}

TEST_F(ClosedLists, APassedOnPostIsJudgedByItsVerifiedAuthor) {
  const auto takes = [&](const std::string& account, std::string_view header, std::string_view spf) {
    const mail::Envelope envelope{.sender = "bob@b.test",
                                  .fields = fmt::format("Authentication-Results: mx.a.test; spf={}\r\n", spf),
                                  .auth_account = account};
    return !Refuses({.envelope = &envelope, .header = header, .is_ours = !account.empty()});
  };
  EXPECT_TRUE(takes("both@a.test", "From: both@a.test\r\n", "none"));
  EXPECT_TRUE(takes("", "From: pat@far.test\r\n", "pass smtp.mailfrom=bounces-17@far.test"));
  EXPECT_FALSE(takes("dom@a.test", "From: bob@b.test\r\n", "none"));
  EXPECT_FALSE(takes("", "From: pat@far.test\r\n", "pass smtp.mailfrom=pat@else.test"));
  EXPECT_FALSE(takes("", "From: who@far.test\r\n", "pass smtp.mailfrom=pat@far.test"));
  EXPECT_FALSE(takes("", "From: bob@b.test\r\n", "none smtp.mailfrom=bob@b.test"));
}

TEST_F(ClosedLists, ARestrictionThatOnlyTheQueueJudgesIsNoted) {
  SetList("open@a.test", {"ann@a.test", "board@b.test"}, false);
  SetList("team@a.test", {"ann@a.test", "board@b.test"});
  for (const char* const way : {"open@a.test", "team@a.test"})
    EXPECT_TRUE(book_->Resolve(Parse(way)).has_deferred_restriction) << way;
  EXPECT_FALSE(book_->Resolve(Parse("board@b.test")).has_deferred_restriction);
}

TEST_F(ListsTest, ModerationAddsNoListFields) {
  list_.row = {.owners = {"own@a.test"}, .moderation = Moderation::kEverybody};
  EXPECT_EQ(HeaderForMembers("List-Id: <b.test>\r\n", list_), "List-Id: <b.test>\r\nX-Loop: team@a.test\r\n");
  EXPECT_EQ(UnsubscribeFields(list_, "pat@far.test", "https://a.test/u/"), "");
}

TEST_F(ListsTest, APostWaitsForItsReason) {
  struct Case {
    std::string_view expected;
    Moderation moderation = Moderation::kNonMembers;
    std::string header = "From: pat@far.test\r\n";
    std::string results = "spf=pass smtp.mailfrom=bounces@mail.far.test";
    std::string account{};
    std::string sender = "pat@far.test";
    mail::Class cls = mail::Class::kNormal;
  };
  const std::vector<Case> cases{
      {.expected = ""},
      {.expected = "", .results = "dkim=pass header.d=far.test"},
      {.expected = "", .header = "From: pat@far.test\r\nAuto-Submitted: auto-generated\r\n"},
      {.expected = "", .moderation = Moderation::kNobody, .header = "From: who@else.test\r\n"},
      {.expected = "", .header = "From: ann@a.test\r\n", .results = "none", .account = "ann@a.test"},
      {.expected = "", .moderation = Moderation::kEverybody, .account = "own@a.test"},
      {.expected = "moderated", .moderation = Moderation::kEverybody, .account = "ann@a.test"},
      {.expected = "moderated", .moderation = Moderation::kEverybody, .header = "From: own@a.test\r\n"},
      {.expected = "non_member", .header = "From: who@far.test\r\n"},
      {.expected = "non_member", .header = "From: pat@far.test\r\nFrom: who@far.test\r\n"},
      {.expected = "non_member", .header = "From: pat@far.test, who@far.test\r\n"},
      {.expected = "non_member", .header = "From: ann@a.test\r\n", .account = "bob@a.test"},
      {.expected = "unverified", .header = "From: ann@a.test\r\n"},
      {.expected = "unverified", .results = "spf=pass smtp.mailfrom=x@else.test; dkim=fail header.d=far.test"},
      {.expected = "unverified", .results = "dmarc=fail header.from=far.test"},
      {.expected = "spam", .cls = mail::Class::kSuspect},
      {.expected = "automatic", .sender = ""},
      {.expected = "", .moderation = Moderation::kNobody, .results = "dmarc=fail header.from=far.test"},
      {.expected = "", .moderation = Moderation::kNobody, .cls = mail::Class::kSuspect},
      {.expected = "spam", .cls = mail::Class::kHeld},
      {.expected = "", .moderation = Moderation::kNobody, .sender = ""},
      {.expected = "", .moderation = Moderation::kNobody, .cls = mail::Class::kHeld},
      {.expected = "automatic", .header = "From: pat@far.test\r\nAuto-Submitted: Auto-Replied\r\n"},
      {.expected = "loop", .header = HeaderForMembers("From: own@a.test\r\n", list_), .account = "own@a.test"},
  };
  for (const Case& one : cases) {
    list_.row.moderation = one.moderation;
    const mail::Envelope envelope{.sender = one.sender,
                                  .fields = fmt::format("Authentication-Results: mx.a.test; {}\r\n", one.results),
                                  .auth_account = one.account};
    const auto reason = WhyHeld(*book_, list_, Members(), {&envelope, one.cls, one.header, !one.account.empty()});
    EXPECT_EQ(reason ? queue::ToString(*reason) : "", one.expected) << one.header << one.results << one.account;
  }
}

TEST_F(ListsTest, TheFieldsOfAnotherListAreReplaced) {
  EXPECT_EQ(
      HeaderForMembers(
          "LIST-ID: <b.test>\r\nSubject: s\r\nList-Unsubscribe:\r\n <https://b.test>\r\nX-Loop: l@b.test\r\n", list_),
      "Subject: s\r\nX-Loop: l@b.test\r\nList-Id: Team\r\n <team.a.test>\r\nList-Post: <mailto:team@a.test>\r\n"
      "List-Owner: <mailto:own@a.test>\r\nList-Help: <mailto:own@a.test>\r\nPrecedence: list\r\nX-Loop: team@a.test\r\n");
  EXPECT_EQ(UnsubscribeFields(list_, "pat@far.test", ""),
            "List-Unsubscribe: <mailto:own@a.test?subject=unsubscribe>\r\n");
}

TEST_F(ListsTest, TheListBecomesTheAuthorAndRepliesStillReachTheRealOne) {
  struct Case {
    std::string_view header;
    std::string_view name;
    std::string_view reply_to;
  };
  for (const Case& one :
       {Case{"From: Pat <pat@far.test>\r\nDKIM-Signature: v=1\r\n", "Pat via Team", "Pat <pat@far.test>"},
        Case{"From: pat@far.test\r\nReply-To: r@far.test\r\n", "pat at far.test via Team", "r@far.test"},
        Case{"From: =?utf-8?q?J=C3=B6rg=0D=0ABcc=3A?= <j@far.test>\r\n", "Jörg", "<j@far.test>"},
        Case{"From: a@far.test\r\nFrom: boss@a.test\r\n", "Team", ""}}) {
    const std::string header = mail::WithForwarderAsAuthor(one.header, list_.row.name, list_.address);
    const mail::Author author = mail::AuthorOf(header).value_or(mail::Author());
    EXPECT_EQ(author.address.ToString(), "team@a.test") << header;
    EXPECT_THAT(author.name, testing::StartsWith(one.name));
    EXPECT_THAT(mail::Unfold(mail::FindHeader(header, "Reply-To").value_or("")), HasSubstr(one.reply_to));
    EXPECT_FALSE(mail::FindHeader(header, "DKIM-Signature") || mail::FindHeader(header, "Bcc")) << header;
  }
}

TEST_F(ListsTest, OnlyATokenOfThisVeryListNamesAMember) {
  store::SiteTable table;
  const auto put = [&table](const accounts::MailingList& row) {
    table.Put("list/a.test/team", base::EncodeRecord(row));
  };
  put(list_.row);
  const std::string token = MakeUnsubscribeToken(list_, "pat@far.test");
  EXPECT_EQ(ReadUnsubscribeToken(table, token).value_or(Subscription()).member, "pat@far.test");
  for (std::size_t i = 0; i < token.size(); ++i) {
    std::string changed = token;
    changed[i] = token[i] == 'A' ? 'Q' : 'A';
    EXPECT_FALSE(ReadUnsubscribeToken(table, changed) || ReadUnsubscribeToken(table, token.substr(0, i))) << i;
  }
  put({.has_list_fields = true, .link_key = "of a later list"});
  EXPECT_FALSE(ReadUnsubscribeToken(table, token));
  put({});
  EXPECT_FALSE(ReadUnsubscribeToken(table, MakeUnsubscribeToken({"team@a.test", {}}, "pat@far.test")));
}

TEST_F(ListsTest, ABatchSkipsWhoHasUnsubscribedOrGetsTheMailAnyway) {
  SetList("inner@a.test", {"cy@a.test"});
  SetList("team@a.test",
          {"pat@far.test", "Gone@far.test", "ann+x@a.test", "ann@a.test", "bob@a.test", "cc@far.test", "inner@a.test"});
  list_.row.unsubscribed = {"gone@far.test"};
  queue::QueuedMail mail;
  for (const char* const address : {"team@a.test", "Bob+y@a.test", "cc@far.test", "pat@far.test"}) {
    mail.envelope.recipients.push_back({.address = address});
    mail.recipients.emplace_back();
  }
  mail.recipients.back().state = queue::RecipientState::kHeld;
  EXPECT_THAT(Distribute(FirstNoteOf(*book_, store::SiteTable(), mail, 0)),
              ElementsAre(ElementsAre("ann+x@a.test", "inner@a.test"), ElementsAre("pat@far.test")));
}

TEST_F(ListsTest, AMemberWhoHasThePostInQuarantineGetsAnotherCopyOnlyByAnApproval) {
  queue::QueuedMail mail;
  mail.envelope.recipients = {{.address = "team@a.test"}, {.address = "ann@a.test"}};
  mail.recipients.resize(2);
  mail.recipients[1].state = queue::RecipientState::kHeld;
  mail.recipients[1].last.hold = queue::Hold::kFilter;
  const auto served = [&] { return Distribute(FirstNoteOf(*book_, store::SiteTable(), mail, 0)); };
  EXPECT_THAT(served(), ElementsAre(ElementsAre("pat@far.test")));
  mail.recipients[0].last.NoteRelease(queue::Hold::kModerator);
  EXPECT_THAT(served(), ElementsAre(ElementsAre("ann@a.test"), ElementsAre("pat@far.test")));
}

TEST_F(ListsTest, EachOfTenThousandMembersGetsOneCopyWhileOthersJoin) {
  std::vector<std::string> members;
  for (int i = 0; i < 10'000; ++i) members.push_back(fmt::format("m{}@{}", i, i % 2 == 0 ? "a.test" : "far.test"));
  const std::vector<std::string> before = members;
  SetList("team@a.test", members);
  std::multiset<std::string> served;
  for (const std::vector<std::string>& batch : Distribute("", [&] {
         members.insert(members.begin(), fmt::format("a{}@a.test", members.size()));
         SetList("team@a.test", members);
       })) {
    EXPECT_LE(batch.size(), kBatchMembersMax);
    served.insert(batch.begin(), batch.end());
  }
  EXPECT_TRUE(served == std::multiset(before.begin(), before.end()));
}

}  // namespace
}  // namespace lists
