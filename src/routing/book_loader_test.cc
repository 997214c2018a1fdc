// Tables as people and other mail servers write them.
#include "routing/book_loader.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/sample_testing.h"
#include "routing/book_testing.h"

namespace routing {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

TEST_F(Book, ReadsVirtualFilesAsPostfixAndPeopleHaveThem) {
  Sources sources{.domains = {"d.test", "e.test"}, .domain_aliases = {"alias.test = d.test"}, .limits = {}};
  sources.virtual_files = {folder_.Write("virtual",
                                         "d.test anything\n"  // Declares the domain.
                                         "alias.test\tvirtual\n"
                                         "root ann@e.test\n"  // A name of the first domain.
                                         "jo.doe jo@e.test\n"
                                         "team@d.test ann@e.test ben@e.test\n"
                                         "info@d.test: ann@e.test\n"
                                         "shop@d.test,ann@e.test\n"
                                         "boss@d.test Ann <ann@e.test>  # on leave\n"
                                         "same@d.test ann@e.test\nsame@d.test ann@e.test\n"
                                         "spam@d.test /dev/null\n"
                                         "*@e.test *@far.test\n")};
  const auto book = Load(sources);
  ASSERT_NE(book, nullptr);
  for (const std::string_view name : {"root", "info", "shop", "boss", "same"}) {
    EXPECT_EQ(Describe(book->Resolve(Parse(std::string(name) + "@d.test"))), "ann@e.test") << name;
  }
  EXPECT_EQ(Describe(book->Resolve(Parse("jo.doe@d.test"))), "jo@e.test");
  EXPECT_EQ(Describe(book->Resolve(Parse("team@d.test"))), "ann@e.test, ben@e.test");
  EXPECT_EQ(Describe(book->Resolve(Parse("spam@d.test"))), "->/dev/null");
  EXPECT_EQ(Describe(book->ResolveUnknown(Parse("x@e.test"))), "->x@far.test");
}

TEST_F(Book, KnowsAllRelayRecipientsOfALine) {
  Sources sources{.relay_domains = {"r.test", "all.test"}, .limits = {}};
  sources.relay_recipient_files = {folder_.Write("recipients",
                                                 "ann@r.test ben@r.test\n"
                                                 "  carl@r.test\n"
                                                 "dan@r.test OK\n"
                                                 "eve@r.test, fay@r.test\n"
                                                 "gil@r.test inside@elsewhere.test\n"
                                                 "dan@r.test x\n"
                                                 "*@all.test\n")};
  const auto book = Load(sources);
  ASSERT_NE(book, nullptr);
  for (const std::string_view name : {"ann", "ben", "carl", "dan", "eve", "fay", "gil"}) {
    const std::string address = std::string(name) + "@r.test";
    EXPECT_EQ(Describe(book->Resolve(Parse(address))), "->" + address);
  }
  EXPECT_EQ(Describe(book->Resolve(Parse("hal@r.test"))), "unknown without hal@r.test");
  EXPECT_EQ(Describe(book->Resolve(Parse("hal@all.test"))), "->hal@all.test");
}

TEST_F(Book, GivesSendersOfAWholeDomainHoweverItIsWritten) {
  Sources sources{.domains = {"d.test"}, .limits = {}};
  sources.sender_login_files = {folder_.Write("senders", "*@far.test ann\nnews@far.test; ben@d.test carl@d.test\n")};
  const auto book = Load(sources);
  ASSERT_NE(book, nullptr);
  EXPECT_TRUE(book->MaySendAs("ann@d.test", Parse("anybody@far.test")));
  EXPECT_TRUE(book->MaySendAs("carl@d.test", Parse("news@far.test")));
  EXPECT_FALSE(book->MaySendAs("carl@d.test", Parse("anybody@far.test")));
  sources.sender_login_files = {folder_.Write("senders", "news@d.test /dev/null\n")};
  EXPECT_THAT(AddressBook::Load(sources).error().message(), HasSubstr("is not a login"));
}

TEST_F(Book, ThrowsAwayWhatAnAliasSaysSo) {
  Sources sources{.domains = {"d.test"}, .limits = {}};
  sources.alias_files = {folder_.Write("aliases", "noreply: /dev/null\ndaemon: noreply\nann: \\ann, daemon\n")};
  const auto book = Load(sources);
  ASSERT_NE(book, nullptr);
  for (const std::string_view name : {"noreply@d.test", "NoReply+x@d.test", "daemon@d.test"}) {
    const Expansion expansion = book->Resolve(Parse(name));
    ASSERT_THAT(expansion.destinations, SizeIs(1)) << name;
    EXPECT_TRUE(expansion.destinations[0].is_discard());
    EXPECT_TRUE(expansion.is_alias);
  }
  EXPECT_EQ(Describe(book->Resolve(Parse("ann@d.test"))), "ann@d.test, ->/dev/null");
  EXPECT_THAT(AddressBook::Check(sources), IsEmpty());
  EXPECT_FALSE(mail::Address::Parse(kDiscardAddress, mail::kStoredAddress)) << "no client can say it";
}

TEST_F(Book, HoldsAMillionEntries) {
  if (!base::IsLongRun()) GTEST_SKIP() << base::kOnlyInLongRun;
  std::string text;
  for (int i = 0; i < 1'000'000; ++i) text += fmt::format("user{}@d.test mailbox{}@d.test\n", i, i);
  Sources sources{.domains = {"d.test"}, .virtual_files = {folder_.Write("virtual", text)}, .limits = {}};
  const auto book = Load(sources);
  ASSERT_NE(book, nullptr);
  EXPECT_EQ(book->size(), 1'000'000u);
  EXPECT_EQ(Describe(book->Resolve(Parse("user999999@d.test"))), "mailbox999999@d.test");
  sources.alias_files = {folder_.Write("aliases", "one: more\n")};
  EXPECT_THAT(AddressBook::Load(sources).error().message(), HasSubstr("more than 1000000 entries"));
}

}  // namespace
}  // namespace routing
