// What an AddressBook says of tables and settings that are wrong, and what it leaves out to go on.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include "routing/book_testing.h"
#include "routing/problem.h"

namespace routing {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

TEST_F(Book, NamesFileAndLineOfEachProblem) {
  struct Row {
    std::string_view aliases;
    std::string_view virtuals;
    std::string_view part;
  };
  for (const Row& row : {
           Row{"# r\n\na: b c\n", "", "aliases:3: \"b c\": "},
           Row{"a: b\nno colon\n", "", "aliases:2: there is no colon"},
           Row{"a: b\n", "a@d.test x@y.test\n", "virtual:1: \"a@d.test\" is in"},
           Row{"a@d.test: b\n", "", "aliases:1: \"a@d.test\" has a domain"},
           Row{"", "b@d.test |x\n", "virtual:1: \"|x\" is a command"},
           Row{"a b: c\n", "", "aliases:1: \"a b\" has white space"},
           Row{"", "a@d.test\n", "virtual:1: there is no target"},
           Row{"", "a@other.test b@d.test\n", "virtual:1: \"other.test\" is in none of mail.domains"},
           Row{"", "@other.test b@d.test\n", "is in none of"},
           Row{"", "* b\n", "virtual:1: \"*\": the address has no domain"},
           Row{"", "other.test anything\n", "virtual:1: \"other.test\": the address has no domain"},
           Row{"", "a@d.test b@x.test\n  c@d.test d@x.test\n", "virtual:1: line 2 begins with white space"},
           Row{"*: b\n", "", "aliases:1: \"*\" is not an alias name"},
           Row{"", "a@d.test :include:/x\n", "may stand in an alias only"},
           Row{"", "@relay.test b@d.test\n", "mail.relay_recipient_files, and there are none"},
           Row{"", "@alias.test b@d.test\n", "\"alias.test\" is another name of \"d.test\""},
       }) {
    Sources sources{
        .domains = {"d.test"}, .domain_aliases = {"alias.test=d.test"}, .relay_domains = {"relay.test"}, .limits = {}};
    sources.alias_files = {folder_.Write("aliases", row.aliases)};
    sources.virtual_files = {folder_.Write("virtual", row.virtuals)};
    const auto problems = AddressBook::Check(sources);
    ASSERT_THAT(problems, SizeIs(1)) << row.part;
    EXPECT_THAT(problems[0].ToString(), HasSubstr(std::string(row.part)));
    const auto book = AddressBook::Load(sources);
    ASSERT_FALSE(book);
    EXPECT_EQ(book.error().message(), problems[0].ToString());
  }
}

TEST_F(Book, SaysWhatIsWrongWithTheConfiguration) {
  struct Row {
    Sources sources;
    std::string_view part;
  };
  const std::string fifo = folder_.Path("fifo");
  ASSERT_EQ(::mkfifo(fifo.c_str(), 0600), 0);
  const std::string senders = folder_.Write("senders", "a@d.test b@remote.test\n");
  const std::string recipients = folder_.Write("recipients", "a@d.test\n");
  const std::string aliases = folder_.Write("aliases", "a: b\n");
  const std::vector<std::string> ours = {"d.test"};
  for (const Row& row : std::vector<Row>{
           {{.domains = ours, .domain_aliases = {"x.test"}, .limits = {}}, "has no '='"},
           {{.domains = ours, .domain_aliases = {"x.test = y.test"}, .limits = {}}, "neither in mail.domains"},
           {{.domains = ours, .domain_aliases = {"d.test = d.test"}, .limits = {}}, "itself"},
           {{.domains = ours, .domain_aliases = {"x.test=d.test", "X.test=d.test"}, .limits = {}}, "has been renamed"},
           {{.domains = ours, .relay_domains = {"d.test"}, .limits = {}}, "is in mail.domains too"},
           {{.domains = ours, .trusted_networks = {"10.0.0.0/0"}, .limits = {}}, "matches every address"},
           {{.domains = ours, .alias_files = {"/nonexistent"}, .limits = {}}, "/nonexistent: read the file: No such"},
           {{.domains = ours, .alias_files = {"hash:/nonexistent"}, .limits = {}}, "without Postfix's table type"},
           {{.domains = ours, .alias_files = {fifo}, .limits = {}}, "is a pipe or device"},
           {{.domains = ours, .alias_files = {aliases}, .limits = {.file_bytes_max = 3}}, "more than 3 bytes"},
           {{.domains = ours, .alias_files = {aliases}, .limits = {.entries_max = 0}}, "more than 0 entries"},
           {{.domains = ours, .alias_files = {aliases}, .limits = {.table_bytes_max = 9}}, "more than 9 bytes"},
           {{.domains = ours, .sender_login_files = {senders}, .limits = {}}, "is not a login"},
           {{.domains = ours, .relay_recipient_files = {recipients}, .limits = {}}, "not in mail.relay_domains"},
           {{.alias_files = {aliases}, .limits = {}}, "set mail.domains"},
       }) {
    const auto problems = AddressBook::Check(row.sources);
    ASSERT_THAT(problems, SizeIs(1)) << row.part;
    EXPECT_THAT(problems[0].ToString(), HasSubstr(std::string(row.part)));
  }
}

TEST_F(Book, TellsThatNoRelayRecipientIsKnown) {
  Sources sources{.relay_domains = {"r.test"}, .limits = {}};
  sources.relay_recipient_files = {folder_.Write("recipients", "\n  \n# ann@r.test\n")};
  const auto book = Load(sources);
  ASSERT_NE(book, nullptr);
  ASSERT_THAT(book->left_out(), SizeIs(1));
  EXPECT_EQ(book->left_out()[0].where, "mail.relay_recipient_files");
  sources.relay_recipient_files = {folder_.Write("recipients", "ann@r.test\n")};
  EXPECT_THAT(Load(sources)->left_out(), SizeIs(0));
}

// As former mail servers leave them in /etc/aliases, and packages add them.
TEST_F(Book, LeavesOutWhatOnlyOtherMailServersCanDo) {
  Sources sources{.domains = {"d.test"}, .limits = {}};
  sources.alias_files = {folder_.Write("aliases",
                                       "nobody: /var/mail/nobody\n"
                                       "bob: \\bob, \"|/usr/bin/vacation bob\"\n"
                                       "noreply: :fail: gone\n"
                                       "list: alice, :include:/no\tfile\n"
                                       "Bob: carol\n"
                                       "all: nobody, alice\n"
                                       "daemon: nobody\n")};
  const auto book = Load(sources);
  ASSERT_NE(book, nullptr);
  EXPECT_EQ(Describe(book->Resolve(Parse("bob@d.test"))), "bob@d.test");
  EXPECT_EQ(Describe(book->Resolve(Parse("all@d.test"))), "alice@d.test without nobody@d.test");
  for (const std::string_view name : {"nobody@d.test", "noreply@d.test", "list@d.test", "daemon@d.test"}) {
    EXPECT_EQ(book->Resolve(Parse(name)).outcome, Outcome::kTableError) << name;
  }
  const auto problems = AddressBook::Check(sources);
  ASSERT_THAT(problems, SizeIs(5));
  ASSERT_THAT(book->left_out(), SizeIs(5));
  constexpr std::string_view kParts[] = {
      "aliases:1: \"/var/mail/nobody\" is a file", "aliases:2: \"\"|/usr/bin/vacation bob\"\" is",
      "aliases:3: \":fail: gone\" is an Exim directive", "aliases:4: :include: of \"/no?file\": read the file: No such",
      "aliases:5: \"bob@d.test\" is in"};
  for (std::size_t i = 0; i < problems.size(); ++i) {
    EXPECT_THAT(problems[i].ToString(), HasSubstr(std::string(kParts[i])));
    EXPECT_TRUE(problems[i].is_left_out);
    EXPECT_EQ(book->left_out()[i].ToString(), problems[i].ToString());
  }
}

TEST_F(Book, TellsACircleApartFromWhatIsInTheWayOfAll) {
  Sources sources{.domains = {"d.test"}, .limits = {}};
  sources.alias_files = {folder_.Write("aliases", "a: b\nb: a\ninfo: ann\n")};
  for (const Problem& problem : AddressBook::Check(sources)) EXPECT_TRUE(problem.is_left_out) << problem.ToString();
  sources.alias_files = {folder_.Write("aliases", "nobody: /var/mail/nobody\nno colon\n")};
  const auto problems = AddressBook::Check(sources);
  ASSERT_THAT(problems, SizeIs(2));
  EXPECT_FALSE(problems[0].is_left_out) << problems[0].ToString();
  EXPECT_TRUE(problems[1].is_left_out) << problems[1].ToString();
}

// A reload keeps the old tables; a node that does not start would keep everybody's mail waiting.
TEST_F(Book, LeavesOutBadAliasesAtAStart) {
  Sources sources{.domains = {"d.test"}, .limits = {}};
  sources.alias_files = {folder_.Write("aliases", "root:\nsales: ann ben\nno colon\ninfo: ann\n")};
  EXPECT_FALSE(AddressBook::Load(sources));
  sources.is_start = true;
  const auto book = Load(sources);
  ASSERT_NE(book, nullptr);
  EXPECT_EQ(Describe(book->Resolve(Parse("info@d.test"))), "ann@d.test");
  EXPECT_EQ(Describe(book->Resolve(Parse("sales@d.test"))), "table error without sales@d.test");
  EXPECT_EQ(book->Resolve(Parse("root@d.test")).outcome, Outcome::kTableError);
  ASSERT_THAT(book->left_out(), SizeIs(3));
  EXPECT_THAT(book->left_out()[2].ToString(), HasSubstr("aliases:3: there is no colon"));
  sources.virtual_files = {folder_.Write("virtual", "no-target@d.test\n")};
  EXPECT_FALSE(AddressBook::Load(sources));
}

TEST_F(Book, LeavesOutAliasesWhereThereIsNoDomainForThem) {
  const auto book = Load({.relay_domains = {"relay.test"}, .alias_files = {"/etc/aliases"}, .limits = {}});
  ASSERT_NE(book, nullptr);
  ASSERT_THAT(book->left_out(), SizeIs(1));
  EXPECT_THAT(book->left_out()[0].ToString(), HasSubstr("mail.alias_files: aliases need a domain"));
  EXPECT_EQ(Describe(book->Resolve(Parse("x@relay.test"))), "->x@relay.test");
}

TEST_F(Book, TellsOfADomainThatWasMeantAsACatchAll) {
  Sources sources{.domains = {"d.test"}, .limits = {}};
  sources.virtual_files = {folder_.Write("virtual", "d.test VIRTUAL\nd.test ann@d.test\n")};
  const auto book = Load(sources);
  ASSERT_NE(book, nullptr);
  ASSERT_THAT(book->left_out(), SizeIs(1));
  EXPECT_THAT(book->left_out()[0].ToString(), HasSubstr("virtual:2: \"d.test\" alone routes no mail"));
  EXPECT_THAT(book->left_out()[0].ToString(), HasSubstr("written @d.test"));
}

TEST_F(Book, TellsEntriesThatLeadInCirclesWhenItIsChecked) {
  Sources sources{.domains = {"d.test"}, .limits = {}};
  sources.alias_files = {folder_.Write("aliases", "fine: x\na: b\nb: a\n")};
  sources.virtual_files = {folder_.Write("virtual", "@d.test c@d.test\nc@d.test e@d.test\ne@d.test c@d.test\n")};
  EXPECT_TRUE(AddressBook::Load(sources));
  const auto problems = AddressBook::Check(sources);
  ASSERT_THAT(problems, SizeIs(5));
  EXPECT_THAT(problems[0].ToString(), HasSubstr("aliases:2: a@d.test: a@d.test leads back to itself through b@d.test"));
  EXPECT_THAT(problems[4].ToString(), HasSubstr("virtual:1: d.test: "));
}

TEST_F(Book, TellsEntriesThatLeadToNoAccountToWhoKnowsThem) {
  Sources sources{.domains = {"d.test", "caught.test"}, .postmaster = "ann@d.test", .limits = {}};
  sources.alias_files = {folder_.Write("aliases",
                                       "info: ann, x@far.test\n"
                                       "sales: ann, ben\n"
                                       "postmaster: root\n"  // Who has no account: ann gets it.
                                       "shop: ben@caught.test\n")};
  sources.virtual_files = {folder_.Write("virtual", "@caught.test ann@d.test, carl@d.test\n")};
  const auto exists = [](const std::string& account) { return account == "ann@d.test"; };
  const auto problems = AddressBook::CheckAccounts(sources, exists);
  ASSERT_THAT(problems, SizeIs(2));
  EXPECT_THAT(problems[0].ToString(), HasSubstr("aliases:2: sales@d.test: there is no account ben@d.test; create it"));
  EXPECT_THAT(problems[1].ToString(), HasSubstr("virtual:1: caught.test: there is no account carl@d.test; create it"));
  EXPECT_THAT(AddressBook::CheckAccounts(sources, [](const std::string&) { return true; }), IsEmpty());
}

// Whoever made an account root would have a mailbox that nobody reads.
TEST_F(Book, NamesTheAccountThatRootsMailWantsIfThereIsNone) {
  const auto none = [](const std::string&) { return false; };
  Sources sources{.domains = {"d.test"}, .postmaster = "ann@d.test", .limits = {}};
  sources.alias_files = {folder_.Write("aliases", "postmaster: root\n")};
  auto problems = AddressBook::CheckAccounts(sources, none);
  ASSERT_THAT(problems, SizeIs(1));
  EXPECT_THAT(problems[0].text, HasSubstr("there is no account ann@d.test; create it"));
  sources.postmaster.clear();
  problems = AddressBook::CheckAccounts(sources, none);
  ASSERT_THAT(problems, SizeIs(1));
  EXPECT_THAT(problems[0].text, HasSubstr("postmaster@d.test; name in mail.postmaster who reads it"));
}

TEST_F(Book, CountsTheProblemsThatItDoesNotTell) {
  Sources sources{.domains = {"d.test"}, .limits = {.problems_max = 2}};
  sources.alias_files = {folder_.Write("aliases", "a\nb\nc\nd\n")};
  const auto problems = AddressBook::Check(sources);
  ASSERT_THAT(problems, SizeIs(3));
  EXPECT_THAT(problems[2].text, HasSubstr("2 more problems"));
  EXPECT_THAT(AddressBook::Load(sources).error().message(), HasSubstr("(and 3 more problems"));
}

}  // namespace
}  // namespace routing
