#include "routing/address_book.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "routing/book_testing.h"

namespace routing {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::SizeIs;

constexpr std::string_view kAliases =
    "# The aliases of the test\n"
    "postmaster: root\n"
    "root: bob\n"
    "bob: bob, archive@remote.test\n"
    "staff: bob,\n"
    "   carol, \\dave\n"
    "owner-staff: alice\n"
    "dave: nobody@elsewhere.test\n"
    "\"two words\": alice\n"
    "ring: ring2\nring2: ring3\nring3: ring\n"
    "twice: carol, carol+x, carol, staff2\nstaff2: carol\n"
    "abroad: a@remote.test\n"
    "gone: x@relay.test\n"
    "half: x@relay.test, known@relay.test\n";
constexpr std::string_view kVirtual =
    "info@example.test  alice, bob@remote.test\n"
    "sales@hosted.test  alice@example.test\n"
    "exact+detail@example.test  carol\n"
    "sub@example.test  alice\n"
    "postmaster@hosted.test  alice@example.test\n"
    "old@renamed.test  alice\n"
    "moved@example.test  @remote.test\n"
    "@hosted.test  catcher@example.test\n"
    "@relay.test  alice\n"
    "ghost@relay.test carol\n";

Sources TestSources(const TableFolder& folder) {
  return {.domains = {"example.test", "hosted.test"},
          .domain_aliases = {"renamed.test = example.test", "relayed.test=relay.test"},
          .relay_domains = {"relay.test", "open.test"},
          .alias_files = {folder.Write("aliases", kAliases)},
          .virtual_files = {folder.Write("virtual", kVirtual)},
          .sender_login_files = {folder.Write("senders", "news@example.test bob, carol\n@hosted.test carol\n")},
          .relay_recipient_files = {folder.Write("recipients", "known@relay.test OK\n@open.test\n")},
          .trusted_networks = {"192.0.2.0/24"},
          .postmaster = "alice@example.test",
          .limits = {}};
}

TEST_F(Book, FindsTheAliasesOfAnAccount) {
  const auto book =
      Load({.domains = {"example.test", "hosted.test"},
            .alias_files = {folder_.Write("aliases", "ann: ann, bob\nteam: ann, carol\nall: team\nboss: bob\n")},
            .virtual_files = {folder_.Write("virtual", "@hosted.test ann@example.test\n")},
            .postmaster = "carol@example.test",
            .limits = {}});
  ASSERT_NE(book, nullptr);
  EXPECT_THAT(book->AliasesOf("ann@example.test"),
              testing::IsSupersetOf({"team@example.test", "all@example.test", "@hosted.test"}));
  EXPECT_THAT(book->AliasesOf("ann@example.test"), testing::Not(testing::Contains("ann@example.test")));
  EXPECT_THAT(book->AliasesOf("ann@example.test"), testing::Not(testing::Contains("boss@example.test")));
  EXPECT_THAT(book->AliasesOf("carol@example.test"), testing::Contains("postmaster@example.test"));
  EXPECT_THAT(book->AliasesOf("dave@example.test"), SizeIs(0));
}

TEST_F(Book, ResolvesEachKindOfAddress) {
  const auto book = Load(TestSources(folder_));
  ASSERT_NE(book, nullptr);
  struct Row {
    std::string_view address;
    std::string_view expected;
  };
  for (const Row& row : {
           // Accounts.
           Row{"alice@example.test", "alice@example.test"},
           Row{"Alice@EXAMPLE.test", "Alice@example.test of alice@example.test"},
           Row{"alice+x@example.test", "alice+x@example.test of alice@example.test"},
           Row{"anybody@hosted.test", "anybody@hosted.test"},
           // Aliases of the first domain, not of the others.
           Row{"root@example.test", "bob@example.test, ->archive@remote.test"},
           Row{"root@hosted.test", "root@hosted.test"},
           Row{"ROOT@example.test", "bob@example.test, ->archive@remote.test"},
           Row{"bob@example.test", "bob@example.test, ->archive@remote.test"},
           Row{"bob+x@example.test", "bob@example.test, ->archive@remote.test"},
           Row{"staff@example.test",
               "bob@example.test, ->archive@remote.test, carol@example.test, dave@example.test owned by "
               "owner-staff@example.test"},
           Row{"owner-staff@example.test", "alice@example.test"},
           Row{"dave@example.test", "->nobody@elsewhere.test"},
           Row{"\"two words\"@example.test", "alice@example.test"},
           Row{"ring@example.test", "loop"},
           Row{"ring2@example.test", "loop"},
           Row{"twice@example.test", "carol@example.test, carol+x@example.test of carol@example.test"},
           // Virtual users.
           Row{"info@example.test", "alice@example.test, ->bob@remote.test"},
           Row{"info+q@example.test", "alice+q@example.test of alice@example.test, ->bob@remote.test"},
           Row{"exact+detail@example.test", "carol@example.test"},
           Row{"exact+other@example.test", "exact+other@example.test of exact@example.test"},
           Row{"sales@hosted.test", "alice@example.test"},
           Row{"moved@example.test", "->moved@remote.test"},
           // Domains.
           Row{"alice@renamed.test", "alice@example.test"},
           Row{"root@renamed.test", "bob@example.test, ->archive@remote.test"},
           Row{"old@renamed.test", "alice@example.test"},
           Row{"known@relayed.test", "->known@relay.test"},
           // Postmaster.
           Row{"postmaster", "bob@example.test, ->archive@remote.test"},
           Row{"postmaster@hosted.test", "alice@example.test"},
           // Relay domains.
           Row{"known@relay.test", "->known@relay.test"},
           Row{"known+x@relay.test", "->known+x@relay.test"},
           Row{"other@relay.test", "alice@example.test"},
           Row{"ghost@relay.test", "carol@example.test"},
           Row{"any@open.test", "->any@open.test"},
           Row{"gone@example.test", "alice@example.test"},
           Row{"half@example.test", "alice@example.test, ->known@relay.test"},
           Row{"abroad@example.test", "->a@remote.test"},
           // Others.
           Row{"x@remote.test", "not ours: ->x@remote.test"},
           Row{"x@sub.example.test", "not ours: ->x@sub.example.test"},
           Row{"x@[192.0.2.1]", "not ours: ->x@[192.0.2.1]"},
           Row{"x%remote.test@example.test", "x%remote.test@example.test"},
           Row{"\"x@remote.test\"@example.test", "\"x@remote.test\"@example.test"},
       }) {
    EXPECT_EQ(Describe(book->Resolve(Parse(row.address))), row.expected) << row.address;
  }
}

TEST_F(Book, PeopleWhoGetCopiesOfEachOthersMailAreNoLoop) {
  const auto book = Load({.domains = {"d.test"},
                          .alias_files = {folder_.Write("aliases",
                                                        "ann: \\ann, ben\nben: ann, \\ben\n"
                                                        // dan is away, and has eve and fay read his mail.
                                                        "dan: fay, eve\neve: dan, eve\n"
                                                        // Of these nobody keeps any.
                                                        "gil: hal, x@remote.test\nhal: gil\nall: ann, hal\n")},
                          .virtual_files = {folder_.Write("virtual",
                                                          "Alice@d.test alice@d.test, bob@d.test\n"
                                                          "bob@d.test bob@d.test, carol@d.test, alice@d.test\n"
                                                          "carol@d.test alice@d.test, carol@d.test\n")},
                          .limits = {}});
  ASSERT_NE(book, nullptr);
  struct Row {
    std::string_view address;
    std::string_view expected;
  };
  for (const Row& row : {
           Row{"ann@d.test", "ann@d.test, ben@d.test"},
           Row{"ben@d.test", "ann@d.test, ben@d.test"},
           Row{"dan@d.test", "fay@d.test, eve@d.test"},
           Row{"eve@d.test", "fay@d.test, eve@d.test"},
           Row{"gil@d.test", "loop"},
           Row{"all@d.test", "loop"},
           Row{"alice@d.test", "alice@d.test, bob@d.test, carol@d.test"},
           Row{"bob@d.test", "bob@d.test, alice@d.test, carol@d.test"},
           Row{"carol@d.test", "alice@d.test, bob@d.test, carol@d.test"},
       }) {
    EXPECT_EQ(Describe(book->Resolve(Parse(row.address))), row.expected) << row.address;
  }
}

TEST_F(Book, CatchesWhatHasNoAccount) {
  const auto book = Load(TestSources(folder_));
  ASSERT_NE(book, nullptr);
  EXPECT_EQ(Describe(book->ResolveUnknown(Parse("x@hosted.test"))), "catcher@example.test");
  EXPECT_EQ(Describe(book->ResolveUnknown(Parse("x@example.test"))), "unknown");
  EXPECT_EQ(Describe(book->ResolveUnknown(Parse("x@renamed.test"))), "unknown");
}

TEST_F(Book, GivesThePostmasterWhatNobodyElseTakesOfRootsMail) {
  Sources sources{.domains = {"d.test"}, .postmaster = "alice@d.test", .limits = {}};
  EXPECT_EQ(Describe(Load(sources)->ResolveUnknown(Parse("Root@d.test"))), "alice@d.test");
  EXPECT_EQ(Describe(Load(sources)->ResolveUnknown(Parse("rooter@d.test"))), "unknown");
  sources.virtual_files = {folder_.Write("virtual", "@d.test bob\n")};
  EXPECT_EQ(Describe(Load(sources)->ResolveUnknown(Parse("root@d.test"))), "bob@d.test");
  EXPECT_EQ(Describe(Load({.domains = {"d.test"}, .limits = {}})->ResolveUnknown(Parse("root@d.test"))),
            "postmaster@d.test");
}

TEST_F(Book, KnowsWhichRelayRecipientsThereAre) {
  Sources sources = TestSources(folder_);
  sources.virtual_files = {folder_.Write("virtual", "ok@example.test known@relay.test, x@relay.test\n")};
  const auto book = Load(sources);
  ASSERT_NE(book, nullptr);
  EXPECT_EQ(Describe(book->Resolve(Parse("x@relay.test"))), "unknown without x@relay.test");
  EXPECT_EQ(Describe(book->Resolve(Parse("ok@example.test"))), "->known@relay.test without x@relay.test");
  EXPECT_EQ(Describe(book->Resolve(Parse("gone@example.test"))), "unknown without x@relay.test");
  sources.relay_recipient_files.clear();
  EXPECT_EQ(Describe(Load(sources)->Resolve(Parse("x@relay.test"))), "->x@relay.test");
}

TEST_F(Book, LimitsDepthAndWidth) {
  Sources sources{.domains = {"d.test"}, .limits = {.depth_max = 3, .recipients_max = 4}};
  sources.alias_files = {folder_.Write("aliases",
                                       "a: b\nb: c\nc: x\n"  // Three deep.
                                       "z: a\n"              // Four.
                                       "w: 1, 2, 3, 4, 1\nv: w, 5\n")};
  const auto book = Load(sources);
  ASSERT_NE(book, nullptr);
  EXPECT_EQ(Describe(book->Resolve(Parse("a@d.test"))), "x@d.test");
  EXPECT_EQ(Describe(book->Resolve(Parse("z@d.test"))), "table error");
  EXPECT_THAT(book->Resolve(Parse("w@d.test")).destinations, SizeIs(4));
  EXPECT_EQ(Describe(book->Resolve(Parse("v@d.test"))), "table error");
}

TEST_F(Book, LimitsTheBytesOfWhatAnAddressExpandsTo) {
  Sources sources{.domains = {"d.test"}, .limits = {.address_bytes_max = 24}};  // Three of "1@d.test".
  sources.alias_files = {folder_.Write("aliases", "a: 1, 2, 3, 1\nb: 1, 2, 3, 4\n")};
  const auto book = Load(sources);
  ASSERT_NE(book, nullptr);
  EXPECT_THAT(book->Resolve(Parse("a@d.test")).destinations, SizeIs(3));
  EXPECT_EQ(Describe(book->Resolve(Parse("b@d.test"))), "table error");
  const auto problems = AddressBook::Check(sources);
  ASSERT_THAT(problems, SizeIs(1));
  EXPECT_THAT(problems[0].ToString(), HasSubstr("aliases:2: b@d.test: it expands to addresses of more than 24 bytes"));
}

TEST_F(Book, FollowsEachEntryOnceHoweverOftenItIsNamed) {
  // Without that, 2^18 steps.
  std::string text;
  for (int i = 0; i < 18; ++i) text += fmt::format("l{}: l{}, m{}\nm{}: l{}, m{}\n", i, i + 1, i + 1, i, i + 1, i + 1);
  const auto book = Load({.domains = {"d.test"}, .alias_files = {folder_.Write("aliases", text)}, .limits = {}});
  ASSERT_NE(book, nullptr);
  EXPECT_EQ(Describe(book->Resolve(Parse("l0@d.test"))), "l18@d.test, m18@d.test");
}

TEST_F(Book, ReadsFilesAsTheyLookHoweverTheyWereSaved) {
  for (const std::string_view text : {
           "info@d.test alice, bob\n@d.test carol\n",
           "info@d.test alice, bob\n@d.test carol",
           "info@d.test\talice, bob \r\n@d.test carol\r\n",
           "# old Mac\rinfo@d.test alice, bob\r@d.test carol\r",
           "\xef\xbb\xbfinfo@d.test alice, bob\n\xef\xbb\xbf@d.test carol\n",
           "info@d.test\xc2\xa0 alice,\n\xc2\xa0\xc2\xa0 bob\n@d.test \xe2\x80\x8b carol\n",
           "info@d.test alice\uff0cbob\n@d.test car\u00adol\n",
           "info@d.test,alice,bob\r\n,,\r\n@d.test,carol,\r\n",
           "info@d.test;alice;bob\r\n;;\r\n@d.test;carol;\r\n",
           "\"info@d.test\";\"alice; bob\"\n\"@d.test\";\"carol\"\n",
       }) {
    const std::string file = folder_.Write("table", text);
    const auto book =
        Load({.domains = {"d.test"}, .virtual_files = {file}, .sender_login_files = {file}, .limits = {}});
    ASSERT_NE(book, nullptr) << text;
    EXPECT_EQ(Describe(book->Resolve(Parse("info@d.test"))), "alice@d.test, bob@d.test") << text;
    EXPECT_EQ(Describe(book->ResolveUnknown(Parse("x@d.test"))), "carol@d.test") << text;
    EXPECT_TRUE(book->MaySendAs("bob@d.test", Parse("info@d.test"))) << text;
    EXPECT_TRUE(book->MaySendAs("carol@d.test", Parse("x@d.test"))) << text;
    EXPECT_FALSE(book->MaySendAs("bob@d.test", Parse("x@d.test"))) << text;
  }
}

TEST_F(Book, IncludesFiles) {
  const std::string list = folder_.Write("list", "# members\nbob, carol\n\n\\dave\nx@remote.test\n");
  const std::string nested = folder_.Write("nested", "bob\n:include:" + list + "\n");
  Sources sources{.domains = {"d.test"}, .limits = {}};
  sources.alias_files = {folder_.Write("aliases", "list: alice, :include:" + list + ", eve\n")};
  EXPECT_EQ(Describe(Load(sources)->Resolve(Parse("list@d.test"))),
            "alice@d.test, bob@d.test, carol@d.test, dave@d.test, ->x@remote.test, eve@d.test");
  sources.alias_files = {folder_.Write("aliases", "a: :include:" + nested + "\nb: :include:/nonexistent/list\n")};
  const auto problems = AddressBook::Check(sources);
  ASSERT_THAT(problems, SizeIs(2));
  EXPECT_THAT(problems[0].ToString(),
              AllOf(HasSubstr("aliases:1: :include: of \""), HasSubstr("line 2: an :include: may")));
  EXPECT_THAT(problems[1].ToString(), AllOf(HasSubstr("aliases:2: "), HasSubstr("No such file")));
}

TEST_F(Book, SaysWhoMaySendAsWhom) {
  const auto book = Load(TestSources(folder_));
  ASSERT_NE(book, nullptr);
  struct Row {
    std::string_view account;
    std::string_view sender;
    bool may;
  };
  for (const Row& row : {
           Row{"alice@example.test", "alice@example.test", true},
           Row{"alice@example.test", "Alice+news@example.test", true},
           Row{"alice@example.test", "alice@renamed.test", true},
           Row{"alice@example.test", "info@example.test", true},  // Its alias.
           Row{"alice@example.test", "bob@example.test", false},
           Row{"alice@example.test", "alice@hosted.test", false},  // Another account.
           Row{"alice@example.test", "alice@remote.test", false}, Row{"alice@example.test", "root@example.test", false},
           Row{"bob@example.test", "root@example.test", true}, Row{"bob@example.test", "staff@example.test", true},
           Row{"dave@example.test", "dave@example.test", true},   // Though its mail goes elsewhere.
           Row{"carol@example.test", "news@example.test", true},  // By the file.
           Row{"carol@example.test", "news+2026@example.test", true},
           Row{"carol@example.test", "anything@hosted.test", true},
           Row{"alice@example.test", "news@example.test", false}, Row{"alice@example.test", "ring@example.test", false},
           Row{"catcher@example.test", "anything@hosted.test", false},  // A catch-all gives nothing.
       }) {
    EXPECT_EQ(book->MaySendAs(row.account, Parse(row.sender)), row.may) << row.account << " " << row.sender;
  }
  EXPECT_TRUE(book->IsTrusted("192.0.2.9"));
  EXPECT_FALSE(book->IsTrusted("127.0.0.1"));
}

TEST_F(Book, IsOnlyTheConfigurationWithoutFiles) {
  const auto book = Load({.domains = {"d.test"}, .limits = {}});
  ASSERT_NE(book, nullptr);
  EXPECT_EQ(Describe(book->Resolve(Parse("a+x@d.test"))), "a+x@d.test of a@d.test");
  EXPECT_EQ(Describe(book->Resolve(Parse("postmaster"))), "postmaster@d.test");
  EXPECT_EQ(book->size(), 0u);
}

}  // namespace
}  // namespace routing
