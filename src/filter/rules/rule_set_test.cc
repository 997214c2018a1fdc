#include "filter/rules/rule_set.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <re2/re2.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "filter/rules/pattern.h"
#include "filter/rules/rule_file.h"

namespace filter::rules {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

std::shared_ptr<const RuleSet> Rules(const std::string& file) {
  Reading reading = ReadRules(file);
  for (const Problem& problem : reading.problems) ADD_FAILURE() << problem.line << ": " << problem.text;
  return *RuleSet::Make(std::move(reading.rules));
}

// "name: found in where".
std::vector<std::string> HitsIn(const RuleSet& rules, const std::vector<Text>& texts) {
  Search search(&rules);
  for (const Text& text : texts) {
    search.Begin(text);
    while (search.Step()) continue;
  }
  std::vector<std::string> hits;
  for (const Hit& hit : std::move(search).End()) hits.push_back(hit.rule->name + ": " + hit.found + " in " + hit.where);
  return hits;
}

Text Subject(std::string text) {
  return {.place = Place::kField, .field = "Subject", .text = std::move(text)};
}

TEST(RuleSet, FindsWhatStandsInItsPlace) {
  const struct {
    std::string rule;
    std::vector<Text> texts;
    std::vector<std::string> hits;
  } rows[] = {
      {"a 1 subject: seo services", {Subject("Best SEO Services here")}, {"a: SEO Services in Subject"}},
      {"a 1 subject: seo", {{.place = Place::kField, .field = "From", .text = "seo"}}, {}},
      {"a 1 header seo", {{.place = Place::kField, .field = "X-Tool", .text = "seo 2"}}, {"a: seo in X-Tool"}},
      {"a 1 header seo", {{.place = Place::kBody, .text = "seo"}}, {}},
      {"a 1 body seo", {Subject("seo"), {.place = Place::kBody, .text = "seo"}}, {"a: seo in body"}},
      {"a 1 subject: ^seo$", {Subject("seo services")}, {}},
      {"a 1 subject: .", {Subject("")}, {}},
      {"a 1 subject: .", {Subject("x")}, {"a: x in Subject"}},
      {"a 1 subject: (?-i)SEO", {Subject("seo")}, {}},
      {"a 1 subject: \xc3\xa4rger", {Subject("\xc3\x84RGER")}, {"a: \xc3\x84RGER in Subject"}},
      {R"(a 1 file \.exe$)", {{.place = Place::kFile, .text = "a.txt\nb.EXE\nc.exe.txt"}}, {"a: .EXE in file"}},
      {"a 1 url ^https://[^/]*@", {{.place = Place::kUrl, .text = "https://a.test\nmailto:ann@a.test"}}, {}},
      {"a 1 sender ^$", {{.place = Place::kSender, .text = ""}}, {"a:  in sender"}},
      {R"(a 1 client ^192\.0\.2\.)",
       {{.place = Place::kClient, .text = "192.0.2.7\nmx.test"}},
       {"a: 192.0.2. in client"}},
      {"a 1 body one of these|one of those",
       {{.place = Place::kBody, .text = "one of those"}},
       {"a: one of those in body"}},
      {"a 1 body abcdefghijklmnopqrstuvwxyz", {{.place = Place::kBody, .text = "abcdefghijklmnopqrst"}}, {}},
  };
  for (const auto& row : rows) EXPECT_EQ(HitsIn(*Rules(row.rule), row.texts), row.hits) << row.rule;
}

TEST(RuleSet, CountsARuleOnce) {
  const auto rules = Rules("a 1 header seo");
  EXPECT_THAT(HitsIn(*rules, {Subject("seo seo"), Subject("seo")}), ElementsAre("a: seo in Subject"));
}

TEST(RuleSet, CombinesRules) {
  const auto rules = Rules(
      "long 0 body .{20}\n"
      "offer 0 subject: offer\n"
      "friend 0 sender @friend\n"
      "strange 3 rules offer !friend\n"
      "strange_and_long 3 rules strange, long\n");
  const Text offer = Subject("offer");
  const Text friends{.place = Place::kSender, .text = "a@friend.test"};
  EXPECT_THAT(HitsIn(*rules, {offer}), ElementsAre("offer: offer in Subject", "strange:  in offer, not friend"));
  EXPECT_THAT(HitsIn(*rules, {offer, friends}), ElementsAre("offer: offer in Subject", "friend: @friend in sender"));
  EXPECT_THAT(HitsIn(*rules, {}), IsEmpty());
  const Text body{.place = Place::kBody, .text = "twenty letters and more"};
  EXPECT_THAT(HitsIn(*rules, {offer, body}),
              ElementsAre("long: twenty letters and m in body", "offer: offer in Subject",
                          "strange:  in offer, not friend", "strange_and_long:  in strange, long"));
}

TEST(RuleSet, SaysWhichTextsItWants) {
  const auto rules = Rules("a 1 Subject: seo\nb 1 url seo");
  EXPECT_TRUE(rules->LooksAt(Place::kUrl));
  EXPECT_FALSE(rules->LooksAt(Place::kBody));
  EXPECT_TRUE(rules->LooksAtField("SUBJECT"));
  EXPECT_FALSE(rules->LooksAtField("From"));
  EXPECT_TRUE(Rules("a 1 header seo")->LooksAtField("From"));
  EXPECT_FALSE(Rules("")->LooksAtField("From"));
}

// Rules and texts of few letters, so that many hit: all together find what each finds alone.
TEST(RuleSet, FindsWhatEachPatternFindsAlone) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(seed);
  base::Random random(seed);
  const std::string_view pieces[] = {"a",     "b", "k",  "aba",  "bak",      "(a|bb)",
                                     "[ab]+", ".", "b?", "K{2}", "\xc3\xa4", "(bka|abb)"};
  const auto text = [&](std::size_t length) {
    std::string made;
    for (std::size_t i = 0; i < length; ++i) made += std::string_view("abkAB")[random.Below(5)];
    return made;
  };
  for (int round = 0; round < 20; ++round) {
    std::string file;
    std::vector<std::string> patterns;
    for (int i = 0; i < 40; ++i) {
      std::string pattern = "ab";
      for (std::uint64_t count = random.Below(5); count > 0; --count)
        pattern += pieces[random.Below(std::size(pieces))];
      file += "r" + std::to_string(i) + " 1 subject: " + pattern + "\n";
      patterns.push_back(pattern);
    }
    const auto rules = Rules(file);
    for (int mail = 0; mail < 20; ++mail) {
      const std::string subject = text(random.Below(30));
      std::vector<std::string> expected;
      for (std::size_t i = 0; i < patterns.size(); ++i) {
        const re2::RE2 alone(patterns[i], PatternOptions());
        if (re2::RE2::PartialMatch(subject, alone)) expected.push_back("r" + std::to_string(i));
      }
      std::vector<std::string> found;
      for (const std::string& hit : HitsIn(*rules, {Subject(subject)})) found.push_back(hit.substr(0, hit.find(':')));
      ASSERT_EQ(found, expected) << subject << "\n" << file;
    }
  }
}

}  // namespace
}  // namespace filter::rules
