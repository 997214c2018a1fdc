#include "filter/rules/rule_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "mail/text/typed_text.h"

namespace filter::rules {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

TEST(RuleFile, HasOneRuleALine) {
  const Reading reading = ReadRules(
      "# what people here complain of\n"
      "\n"
      "seo_offer    3       Subject:  seo services|page one of google\n"
      "  Fake.Bill\t+4.5\tfile\t^bill.*\\.html?$\n"
      "our-printer  -5      client    ^192\\.0\\.2\\.7$\n"
      "never_again  refuse  sender    @spam\\.example$\n"
      "sure         20      rules     seo_offer fake.bill !our-printer\n");
  EXPECT_THAT(reading.problems, IsEmpty());
  EXPECT_THAT(
      reading.rules,
      ElementsAre(
          Rule{.name = "seo_offer",
               .points = 3,
               .place = Place::kField,
               .field = "subject",
               .pattern = "seo services|page one of google"},
          Rule{.name = "fake.bill", .points = 4.5, .place = Place::kFile, .pattern = R"(^bill.*\.html?$)"},
          Rule{.name = "our-printer", .points = -5, .place = Place::kClient, .pattern = R"(^192\.0\.2\.7$)"},
          Rule{.name = "never_again", .refuses = true, .place = Place::kSender, .pattern = R"(@spam\.example$)"},
          Rule{.name = "sure",
               .points = 20,
               .place = Place::kRules,
               .needs = {{.rule = 0}, {.rule = 1}, {.rule = 2, .hits = false}}}));
}

// As programs of Windows, spreadsheets and word processors save it, and as people write it who know other filters.
TEST(RuleFile, IsReadHoweverItWasSaved) {
  const std::string rows[] = {
      "offer 3.5 Subject: seo services, now",
      "offer\t3.5\tSubject:\tseo services, now\n",
      "  offer   3,5   subject:   seo services, now  \r\n",
      "\xef\xbb\xbfoffer 3.5 Subject: seo services, now\r\n\r\n",
      "offer 3.5 Subject: \"seo services, now\"",
      "offer 3.5 Subject: \xe2\x80\x9cseo\xc2\xa0services, now\xe2\x80\x9d",
      "offer 3.5 Subject: /seo services, now/",
      "offer 3.5 Subject: /seo services, now/i",
      "offer +3.5 Subject: seo services, now",
      "offer,3.5,Subject:,\"seo services, now\"\r\n",
      "offer;3,5;Subject:;seo services, now\r\n",
      "\"offer\";\"3,5\";\"Subject:\";\"seo services, now\"\r\n",
      "sep=;\r\nName;Points;Place;Pattern;;\r\n;;;;;\r\noffer;3,5;Subject:;seo services, now;;\r\n;;;;;\r\n",
      "name\tpoints\tplace\tpattern\n\"\"\t\t\t\noffer\t\"3,5\"\tSubject:\t\"seo services, now\"",
      "\"# offers\",,,\noffer, 3.5, Subject:, \"seo services, now\"\n",
      std::string("\xff\xfeo\0 \0003\0.\0005\0 \0S\0:\0 \0s\0", 22),
  };
  for (const std::string& file : rows) {
    const Reading reading = ReadRules(mail::AsSeen(mail::TextOfFile(file)));
    EXPECT_THAT(reading.problems, IsEmpty()) << file << reading.problems.front().text;
    ASSERT_THAT(reading.rules, SizeIs(1)) << file;
    const Rule& rule = reading.rules.front();
    EXPECT_EQ(rule.points, 3.5) << file;
    EXPECT_EQ(rule.place, Place::kField) << file;
    if (rule.name != "o") EXPECT_EQ(rule.pattern, "seo services, now") << file;
  }
}

TEST(RuleFile, KeepsWhatOnlyLooksLikeQuotesAndSlashes) {
  const std::pair<std::string, std::string> rows[] = {
      {"\"a b\"|\"c d\"", "\"a b\"|\"c d\""},
      {"\"say \"\"yes\"\"\"", "say \"yes\""},
      {"/a/b", "/a/b"},
      {"//", ""},
      {"/wp-content/", "wp-content"},
      {"a;b,c;", "a;b,c;"},
      {"\"ticket #1\"", "ticket #1"},
      {"ticket#1", "ticket#1"},
      {R"(ticket \#1)", R"(ticket \#1)"},
  };
  for (const auto& [written, pattern] : rows) {
    const Reading reading = ReadRules("a 1 body " + written);
    if (pattern.empty()) {
      EXPECT_THAT(reading.problems, SizeIs(1)) << written;
    } else {
      ASSERT_THAT(reading.rules, SizeIs(1)) << written << reading.problems.front().text;
      EXPECT_EQ(reading.rules.front().pattern, pattern);
    }
  }
}

TEST(RuleFile, SaysWhatIsWrongInWhichLineAndKeepsTheOthers) {
  const std::pair<std::string, std::string> rows[] = {
      {"seo_offer 3 Subject:", "a column is missing: write NAME POINTS PLACE PATTERN"},
      {"a,3,body,seo,checked", "there is a fifth column"},
      {"a,3,body,\"seo, now\",checked", "there is a fifth column"},
      {"a\t3\tbody\tseo\tchecked", "there is a fifth column"},
      {"seo offer 3 Subject: x", "\"offer\" is not a score"},
      {"\"seo offer\" 3 Subject: x", "\"seo offer\" is not a valid name"},
      {"s\xc3\xa9o 3 Subject: x", "is not a valid name"},
      {"a x Subject: seo", "\"x\" is not a score"},
      {"a 101 Subject: seo", "from -100 to 100"},
      {"a nan Subject: seo", "\"nan\" is not a score"},
      {"a 3 Subject seo", "the name of a header field with its colon, as Subject:"},
      {"a 3 : seo", "\":\" is not a part of a mail"},
      {"GOOD 3 body seo", "\"GOOD\" is the name of a rule above"},
      {"a 3 body seo  # they call", R"(write \#)"},
      {"a 3 body seo(", "the pattern cannot be read (missing ): seo()"},
      {"a 3 body (?!seo)", "no look-ahead"},
      {"a 3 body +seo", "write \\ before a sign that stands for itself"},
      {"a 3 body m\xe4rz", "UTF-8"},
      {"a 3 body (seo.{900}){900}", "cannot be read"},
      {"a 3 body \\p{Han}{900}", "write smaller numbers"},
      {"a 3 body seo|", "matches every mail"},
      {"a 3 body s*", "matches every mail"},
      {"a 3 body " + std::string(1001, 'a'), "longer than 1000 bytes"},
      {"a 3 rules good bad", "there is no rule \"bad\" above this one"},
      {"a 3 rules a", "there is no rule \"a\" above this one"},
  };
  for (const auto& [line, expected] : rows) {
    const Reading reading = ReadRules("good 1 body good\n" + line + "\nlast 1 body last\n");
    EXPECT_THAT(reading.rules, SizeIs(2)) << line;
    ASSERT_THAT(reading.problems, SizeIs(1)) << line;
    EXPECT_EQ(reading.problems.front().line, 2U);
    EXPECT_THAT(reading.problems.front().text, HasSubstr(expected)) << line;
  }
}

TEST(RuleFile, AllowsPatternsThatMeanEverything) {
  for (const char* const pattern : {".", "^$", ".*", "^.+$"}) {
    EXPECT_THAT(ReadRules(std::string("a 1 Subject: ") + pattern).problems, IsEmpty()) << pattern;
  }
}

TEST(RuleFile, HasLimits) {
  const auto rule = [](int number, const std::string& pattern) {
    return "r" + std::to_string(number) + " 1 body " + pattern + "\n";
  };
  std::string file;
  for (int i = 0; i < 4; ++i) file += rule(i, "word");
  const Reading many = ReadRules(file + "\n# the end\n", {.rules_max = 3});
  EXPECT_THAT(many.rules, SizeIs(3));
  ASSERT_THAT(many.problems, SizeIs(1));
  EXPECT_EQ(many.problems.front().line, 4U);
  EXPECT_THAT(ReadRules(file + "\n# the end\n", {.rules_max = 4}).problems, IsEmpty());

  const Reading wordless =
      ReadRules(rule(0, "[0-9]{8}") + rule(1, "a[0-9]") + rule(2, "abc[0-9]"), {.wordless_max = 1});
  EXPECT_THAT(wordless.rules, SizeIs(2));
  ASSERT_THAT(wordless.problems, SizeIs(1));
  EXPECT_THAT(wordless.problems.front().text, HasSubstr("no fixed text of 3 letters"));
}

}  // namespace
}  // namespace filter::rules
