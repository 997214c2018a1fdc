#include "sieve/conditions.h"

#include <gtest/gtest.h>

#include "base/seed_testing.h"
#include "sieve/testing.h"

namespace sieve {
namespace {

TEST(SieveConditions, HoldAsTheirRfcsSay) {
  const std::pair<std::string, bool> rows[] = {
      {R"(header :is "subject" "[ACME-users] Grüße from afar")", true},
      {R"(header :comparator "i;octet" :contains "subject" "ACME")", false},
      {R"(header :contains "subject" "")", true},
      {R"(header :contains "x-none" "")", false},
      {R"(header :matches "subject" "[*] * af?r")", true},
      {R"(header :matches "subject" "\\*")", false},
      {R"(header :regex "subject" "^\\[[[:alpha:]-]+] GRÜ")", true},
      {R"(header :index 1 :last :contains "received" "from c")", true},
      {R"(header :index 3 :contains "received" "")", false},
      {R"(header :count "eq" :comparator "i;ascii-numeric" ["received", "to"] "03")", true},
      {R"(header :value "gt" :comparator "i;ascii-numeric" "x-priority" "9")", true},
      {R"(header :value "gt" "x-priority" "9")", false},
      {R"(header :value "gt" :comparator "i;ascii-numeric" "subject" "99999999999999999999999")", true},
      {R"(address "from" "ann@example.org")", true},
      {R"(address :contains "from" "Ann Example")", false},
      {R"(address :domain "to" "example.net")", true},
      {R"(address :count "eq" "to" "3")", true},
      {R"(address :user "to" "alice")", true},
      {R"(address :detail "from" "")", false},
      {R"(envelope :detail "to" "lists")", true},
      {R"(envelope :localpart "from" "bounce")", true},
      {R"(exists ["from", "x-none"])", false},
      {R"(allof (size :over 100, size :under 1K))", true},
      {R"(body :contains "plain words")", true},
      {R"(body :text :contains "rich words")", true},
      {R"(body :raw :contains "plain words")", false},
      {R"(body :content "text/html" :contains "<b>")", true},
      {R"(body :content "multipart" :matches "preamble*epilogue*")", true},
      {R"(body :content "multipart" :contains ["words", "--b"])", false},
      {R"(date :originalzone "date" "iso8601" "2023-11-14T23:13:20-01:30")", true},
      {R"(date "date" "std11" "Wed, 15 Nov 2023 02:43:20 +0200")", true},
      {R"(date :index 2 :zone "+0000" "received" "time" "22:00:00")", true},
      {R"(date "subject" "year" "1970")", false},
      {R"(currentdate :zone "+0000" "julian" "60262")", true},
      {R"(currentdate "weekday" "3")", true},
      {R"(mailboxexists ["inbox", "Work/2026", "Work.2026", "INBOX.Work.2026"])", true},
      {R"(mailboxexists "work/2026")", false},
      {R"(specialuse_exists "\\junk")", true},
      {R"(specialuse_exists "INBOX" "\\Junk")", false},
      {R"(allof (spamtest "7", spamtest :percent "64"))", true},
      {R"(string :count "eq" ["a", "", "${none}"] "1")", true},
      {R"(valid_notify_method "tel:1")", false},
      {R"(notify_method_capability "mailto:a@b.test" "Online" "maybe")", true},
  };
  const Trial trial;
  for (const auto& [test, holds] : rows) {
    EXPECT_EQ(trial.EffectsOf("if " + test + " { discard; }"), holds ? "discard" : "keep") << test;
  }
}

TEST(SieveConditions, TheNullSenderIsTheEmptyString) {
  Trial trial;
  trial.inputs.sender = "";
  EXPECT_EQ(trial.EffectsOf(R"(if envelope :domain "from" "" { discard; })"), "discard");
}

TEST(SieveConditions, AMessageWithoutTheEmptyLineHasNoBody) {
  const std::string script = R"(if anyof (body :contains "", body :raw :contains "") { discard; })";
  EXPECT_EQ(Trial("Subject: a\r\n").EffectsOf(script), "keep");
  EXPECT_EQ(Trial("Subject: a\r\n\r\n").EffectsOf(script), "discard");
}

TEST(SieveConditions, WildcardsMatchAndCaptureLikeALazyRegularExpression) {
  base::Random random(base::SeedOfTest());
  const auto draw = [&random](std::string_view letters) {
    std::string text(random.Below(7), ' ');
    for (char& c : text) c = letters[random.Below(letters.size())];
    return text;
  };
  // The shortest choice for each '*' from the left, found by trying all.
  const auto search = [](this auto self, std::string_view text, std::string_view pattern,
                         std::vector<std::string>* found) -> bool {
    if (pattern.empty()) return text.empty();
    if (pattern[0] != '*' && pattern[0] != '?') {
      return text.starts_with(pattern[0]) && self(text.substr(1), pattern.substr(1), found);
    }
    for (std::size_t size = 0; size <= text.size(); ++size) {
      found->emplace_back(text.substr(0, size));
      if ((pattern[0] == '*' || size == 1) && self(text.substr(size), pattern.substr(1), found)) return true;
      found->pop_back();
    }
    return false;
  };
  for (int round = 0; round < 5000; ++round) {
    const std::string text = draw("ab");
    const std::string pattern = draw("ab*?");
    Budget budget(kStepsMax);
    Matcher matcher({.type = MatchType::kMatches}, {{.text = pattern}}, &budget);
    matcher.Add(text);
    std::vector<std::string> expected{text};
    if (!search(text, pattern, &expected)) expected.clear();
    ASSERT_EQ(matcher.TakeCaptures(), expected) << text << " " << pattern;
  }
}

}  // namespace
}  // namespace sieve
