#include "filter/rules/typed_pattern.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <re2/re2.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "filter/rules/pattern.h"
#include "filter/rules/rule_file.h"

namespace filter::rules {
namespace {

bool PatternMatches(const std::string& pattern, std::string_view text) {
  const re2::RE2 compiled(WholePattern(pattern), PatternOptions());
  EXPECT_TRUE(compiled.ok()) << pattern;
  return re2::RE2::PartialMatch(ForRe2(text), compiled);
}

TEST(TypedPattern, WordsHaveTheLettersOfAllScripts) {
  const struct {
    std::string pattern;
    std::string text;
    bool matches;
  } rows[] = {
      {R"(^\w+ zum)", "Grüße zum Fest", true},
      {R"(^\w+$)", "Привет", true},
      {R"(^\w+$)", "請求書", true},
      {R"(^\w+$)", "5×5", false},
      {R"(^\w+$)", "5€", false},
      {R"(^[\w.-]+@)", "jörg.m-x@far.test", true},
      {R"(^[^\w]+$)", "ä", false},
      {R"(gr\We)", "grüe", false},
      {R"(5\W)", "5€", true},
      {R"(a[\W_]b)", "aäb", false},
      {R"(a[\W_]b)", "a-b", true},
      {R"(\bärger\b)", "viel Ärger hier", true},
      {R"(\bärger\b)", "verärgert", false},
      {R"(\bfuß\b)", "zu Fuß", true},
      {R"(\bfuß\b)", "Fußball", false},
      {R"(\b€)", "5€", true},
      {R"(c:\\windows)", R"(c:\windows)", true},
      {R"(\Q\w\E)", R"(\w)", true},
      {R"([]\w]x)", "äx", true},
      {R"([[:digit:]\w]x)", "äx", true},
  };
  for (const auto& row : rows)
    EXPECT_EQ(PatternMatches(WithUnicodeWords(row.pattern), row.text), row.matches) << row.pattern;
}

TEST(TypedPattern, ANetworkMatchesItsAddressesAndNoOthers) {
  const std::uint64_t seed = base::SeedOfTest();
  base::Random random(seed);
  const auto dotted = [](std::uint64_t ip) {
    return fmt::format("{}.{}.{}.{}", ip >> 24 & 255, ip >> 16 & 255, ip >> 8 & 255, ip & 255);
  };
  for (int bits = 0; bits <= 32; ++bits) {
    const std::uint64_t network = random.Below(1ull << 32);
    const std::string typed = fmt::format("{}/{}", dotted(network), bits);
    const std::string pattern = PatternOfNetwork(typed).value();
    for (int flipped = 0; flipped < 32; ++flipped) {
      const std::string ip = dotted(network ^ 1ull << flipped);
      EXPECT_EQ(PatternMatches(pattern, ip + "\nmx.far.test"), flipped < 32 - bits)
          << ip << " in " << typed << ", seed " << seed;
    }
  }
  for (const char* text : {"192.0.2.7", "192.0.2.0/33", "192.0.256.0/24", "2001:db8::/32"}) {
    EXPECT_EQ(PatternOfNetwork(text), std::nullopt) << text;
  }
}

TEST(TypedPattern, ARuleThatCannotMatchIsTakenWithAWarning) {
  const std::pair<std::string, std::string> rows[] = {
      {"client 2001:db8::/32", "only IPv4 networks"},
      {"client 192.0.2.0/33", "only IPv4 networks"},
      {"header /^Subject: offer/ REJECT no thanks", "Postfix's action"},
      {"body /free money/is", "slashes and flags"},
      {"Subject: ^Subject: offer", "without its name"},
      {"sender <ann@far.test>", "without < and >"},
      {"body win $100", "dollar sign"},
      {"body 100$ free", "dollar sign"},
      {"body seo  services", "single spaces"},
      {R"(body dear\nfriend)", "single spaces"},
      {R"(body win \$100|[$]5|end$|(a$)|\Q$1\E)", ""},
      {R"(body seo  ?services|a\n?b|a[\t ]b)", ""},
      {"url /img/s", ""},
      {"client 192.0.2.0/24", ""},
  };
  for (const auto& [rule, why] : rows) {
    const Reading reading = ReadRules("# ours\nown 1 " + rule);
    EXPECT_EQ(reading.rules.size(), 1U) << rule;
    ASSERT_EQ(reading.warnings.size(), why.empty() ? 0U : 1U) << rule;
    if (why.empty()) continue;
    EXPECT_EQ(reading.warnings.front().line, 2U);
    EXPECT_THAT(reading.warnings.front().text, ::testing::HasSubstr(why));
  }
}

TEST(TypedPattern, APatternThatFitsWithAsciiWordsOnlyIsStillTaken) {
  const Reading reading = ReadRules(R"(long 1 Subject: \w{1000})");
  ASSERT_EQ(reading.rules.size(), 1U);
  EXPECT_TRUE(PatternMatches(reading.rules.front().pattern, std::string(1000, 'a')));
}

}  // namespace
}  // namespace filter::rules
