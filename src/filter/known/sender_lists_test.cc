#include "filter/known/sender_lists.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "mail/text/typed_text.h"

namespace filter::known {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(SenderLists, AddressesAndDomainsAreReadAsPeopleWriteThem) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"ann@example.org", "ann@example.org"},
      {"Ann@Example.ORG", "ann@example.org"},
      {"Ann <ann@example.org>", "ann@example.org"},
      {"mailto:ann@example.org", "ann@example.org"},
      {"ann@example.org,", "ann@example.org"},
      {"example.org", "example.org"},
      {"@Example.org", "example.org"},
      {"*@example.org", "example.org"},
      {"*.example.org", "example.org"},
      {".example.org", "example.org"},
      {"b\xc3\xbc"
       "cher.example",
       "xn--bcher-kva.example"},
  };
  for (const auto& [text, expected] : rows) {
    const auto sender = ParseListed(text);
    ASSERT_TRUE(sender.has_value()) << text << ": " << sender.error().message();
    EXPECT_EQ(*sender, expected) << text;
  }
  for (const std::string_view bad :
       {"", "ann", "192.0.2.1", "a@b@c", "*@ann@x.test", "ann@x.test ben@x.test", "@", "*"}) {
    EXPECT_FALSE(ParseListed(bad).has_value()) << bad;
  }
}

TEST(SenderLists, AFileIsReadAsWindowsAndSpreadsheetsSaveIt) {
  const auto read =
      ParseSenderFile(mail::TextOfFile("\xef\xbb\xbf# our partners\r\n\r\n  ann@x.test  \r\n\"ben@x.test\"\r\n"
                                       "far.test\t# all of them\r\nc#1@x.test"));
  ASSERT_TRUE(read.has_value()) << read.error().message();
  EXPECT_THAT(*read, ElementsAre("ann@x.test", "ben@x.test", "c#1@x.test", "far.test"));
}

TEST(SenderLists, ABadLineIsNamedWithItsNumberAndReason) {
  const auto read = ParseSenderFile("ann@x.test\n\n# remark\nnobody\n");
  ASSERT_FALSE(read.has_value());
  EXPECT_EQ(read.error().message(),
            "line 4: \"nobody\" is neither an address (ann@example.org) nor a domain (example.org)");
}

TEST(SenderLists, TheNearestEntryCounts) {
  SenderLists lists;
  for (const auto& [sender, opinion] :
       {std::pair("example.org", Opinion::kBad), std::pair("news.example.org", Opinion::kGood),
        std::pair("ann@example.org", Opinion::kGood)}) {
    ASSERT_TRUE(lists.Put({"alice", sender, opinion}).has_value());
  }
  EXPECT_EQ(lists.Find("alice", "ann@example.org"), Opinion::kGood);
  EXPECT_EQ(lists.Find("alice", "ben@example.org"), Opinion::kBad);
  EXPECT_EQ(lists.Find("alice", "ben@mx.example.org"), Opinion::kBad);
  EXPECT_EQ(lists.Find("alice", "ben@a.news.example.org"), Opinion::kGood);
  EXPECT_EQ(lists.Find("alice", "ben@notexample.org"), std::nullopt);
  EXPECT_EQ(lists.Find("bob", "ann@example.org"), std::nullopt);
  EXPECT_EQ(lists.Find("alice", ""), std::nullopt);
}

TEST(SenderLists, TheNearestCountsAmongEntriesAndRows) {
  SenderLists lists;
  ASSERT_TRUE(lists.Put({"bob@a.test", "ann@b.test", Opinion::kBad}).has_value());
  ASSERT_TRUE(lists.Put({"bob@a.test", "b.test", Opinion::kBad}).has_value());
  const auto rows = [](std::string_view account, std::string_view sender) {
    return account == "bob@a.test" && sender == "b.test" ? std::optional(Opinion::kGood) : std::nullopt;
  };
  EXPECT_EQ(lists.Find("bob@a.test", "ann@b.test", rows), Opinion::kBad);
  EXPECT_EQ(lists.Find("bob@a.test", "pat@mx.b.test", rows), Opinion::kGood);
  EXPECT_EQ(SenderLists().Find("bob@a.test", "pat@b.test", rows), Opinion::kGood);
  EXPECT_EQ(lists.Find("eve@a.test", "pat@b.test", rows), std::nullopt);
}

TEST(SenderLists, ARowGivesItsEntryBackThoughAddressesHaveSpaces) {
  const SenderLists::Entry entry{"b ob@a.test", "a nn@b.test", Opinion::kGood};
  const SenderLists::Entry read = ListedRow::Of(entry).ToEntry(ListedRow::KeyOf(entry.user, entry.sender));
  EXPECT_EQ(std::tie(read.user, read.sender, read.opinion), std::tie(entry.user, entry.sender, entry.opinion));
  EXPECT_EQ((ListedRow{true, 99}.ToEntry("short").sender), "");
}

TEST(SenderLists, AreReadAsTheyWereWritten) {
  SenderLists lists;
  ASSERT_TRUE(lists.Put({"", "far.test", Opinion::kBad}).has_value());
  ASSERT_TRUE(lists.Put({"alice@x.test", "ann@far.test", Opinion::kGood}).has_value());
  const std::string text = lists.Write();
  EXPECT_EQ(text, "bad\tfar.test\t\ngood\tann@far.test\talice@x.test\n");
  const auto read = SenderLists::Read(text);
  ASSERT_TRUE(read.has_value()) << read.error().message();
  EXPECT_EQ(read->Write(), text);
  for (const std::string_view damaged : {"bad\tfar.test\t", "x\tfar.test\t\n", "bad far.test\n", "bad\tfar.test\n"}) {
    EXPECT_FALSE(SenderLists::Read(damaged).has_value()) << damaged;
  }
}

TEST(SenderLists, OneUserCannotTakeTheRoomOfAll) {
  SenderLists lists;
  for (std::size_t i = 0; i < SenderLists::kOfOneMax; ++i) {
    ASSERT_TRUE(lists.Put({"alice", fmt::format("a{}@x.test", i), Opinion::kBad}).has_value());
  }
  const auto more = lists.Put({"alice", "more@x.test", Opinion::kBad});
  ASSERT_FALSE(more.has_value());
  EXPECT_THAT(more.error().message(), HasSubstr("name a domain"));
  EXPECT_TRUE(lists.Put({"alice", "a0@x.test", Opinion::kGood}).has_value());
  EXPECT_TRUE(lists.Put({"bob", "more@x.test", Opinion::kBad}).has_value());
  EXPECT_TRUE(lists.Remove("alice", "a0@x.test"));
  EXPECT_FALSE(lists.Remove("alice", "a0@x.test"));
  EXPECT_TRUE(lists.Put({"alice", "more@x.test", Opinion::kBad}).has_value());
}

}  // namespace
}  // namespace filter::known
