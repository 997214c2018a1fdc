#include "admin/console/rule_script.h"

#include <array>
#include <string>
#include <string_view>
#include <utility>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "sieve/script.h"

namespace admin {
namespace {

namespace json = boost::json;

json::object SettingsWith(const std::string& text, std::string_view field = "subject",
                          std::string_view action = "move") {
  const json::object condition{{"field", field}, {"test", "lacks"}, {"value", text}};
  const json::object rule{{"name", text},
                          {"match", "any"},
                          {"conditions", json::array{condition}},
                          {"action", action},
                          {"target", action == "forward" ? "ann@a.test" : "Lists"}};
  return {{"vacation",
           {{"enabled", true},
            {"subject", text},
            {"text", text},
            {"html", field == "body" ? text : ""},
            {"last_day", "2027-01-31"},
            {"zone", "-0330"}}},
          {"rules", json::array{rule}}};
}

// If a text could end its string or its comment, the rest of it would be a syntax error.
TEST(RuleScript, CompilesAndIsReadBackWhateverItsUserHasTyped) {
  constexpr std::array<std::string_view, 14> kPieces{"\"", "\\", "\n",   "\r",    "]", "}",  ";",
                                                     "#",  "/*", "${x}", "text:", ".", "新", " "};
  constexpr std::array<std::string_view, 5> kFields{"from", "to", "subject", "list", "body"};
  constexpr std::array<std::string_view, 5> kActions{"move", "flag", "read", "forward", "discard"};
  base::Random random(base::SeedOfTest());
  for (int round = 0; round < 500; ++round) {
    std::string text = "x";
    while (!random.OneIn(8)) text += kPieces.at(random.Below(kPieces.size()));
    const RuleScript script =
        MakeRuleScript(SettingsWith(text, kFields.at(random.Below(5)), kActions.at(random.Below(5)))).value();
    ASSERT_TRUE(sieve::Compile("console", script.text)) << script.text;
    ASSERT_EQ(ReadRuleSettings(json::serialize(script.settings)), script.settings);
  }
}

TEST(RuleScript, SaysWhatIsWrongWithItsSettings) {
  const std::pair<std::string_view, std::string_view> kCases[] = {
      {R"({"vacation": {"enabled": true}})", "needs a text"},
      {R"({"vacation": {"enabled": true, "text": "x", "first_day": "2027-02-01", "last_day": "2027-01-01"}})",
       "before its first day"},
      {R"({"vacation": {"first_day": "1.2.2027"}})", "must have the form"},
      {R"({"forward": {"to": ["no address"]}})", "address"},
      {R"({"forward": {"to": ["a@a.test", "b@a.test", "c@a.test", "d@a.test"]}, "rules": [{"match": "all", "action": "forward", "target": "e@a.test",
           "conditions": [{"field": "to", "test": "is", "value": "x"}]}]})",
       "may forward to 4 addresses"},
      {R"({"forward": []})", "must be an object"},
      {R"({"rules": [{"match": "all", "conditions": [], "action": "discard"}]})", "rule 1: it needs a condition"},
      {R"({"rules": [{"match": "all", "conditions": [{"field": "to", "test": "contains", "value": " "}], "action": "discard"}]})",
       "needs a text"},
  };
  for (const auto& [settings, why] : kCases) {
    const base::Result<RuleScript> script = MakeRuleScript(json::parse(settings).as_object());
    ASSERT_FALSE(script) << settings;
    EXPECT_TRUE(script.error().message().contains(why)) << script.error().message();
  }
}

}  // namespace
}  // namespace admin
