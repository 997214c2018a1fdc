#include "node/config/config_text.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"

namespace node {
namespace {

using std::string_literals::operator""s;

struct Row {
  std::string text;
  std::string toml;
};

TEST(ConfigText, HasPlainCharactersWhereTomlWantsThem) {
  for (const Row& row : {
           Row{"a = 1\n", "a = 1\n"},
           Row{"\ufeffa = 1\r\nb = 2\r\n", "a = 1\nb = 2\n"},
           Row{"a\u00a0=\u00a01\n\u200bb = 2", "a = 1\nb = 2"},
           Row{"a = \u201cx\u201d", "a = \"x\""},
           Row{"a = [\u201cx\u201d, \u201cy\u201d]", "a = [\"x\", \"y\"]"},
           Row{"a = \u2018x\u2019", "a = 'x'"},
           Row{"a = \u201dx\"", "a = \"x\""},
           Row{"a \uff1d 1", "a = 1"},
           Row{"a = \u201cx", "a = \u201cx"},
           Row{"a = 1 # \u201cone\u201d\nb = 2", "a = 1 \nb = 2"},
           Row{"# Gr\xfc\xdf\x01\na = 1"s, "\na = 1"},
       }) {
    EXPECT_EQ(PlainToml(row.text), row.toml) << row.text;
  }
}

TEST(ConfigText, KeepsWhatStandsInTexts) {
  for (const std::string text : {
           "a = \"\u00a0\u201cx\u201d # y\"",
           "a = '\u2019 # \\'",
           "a = \"\\\"\u00a0# b\"",
           "a = \"\"\"\n# b\u00a0\n\"\"\"",
           "a = '''\n# b \"\n'''",
           "a = \"\"",
           "a = \"x\\",
           "a = \"\u00e9",
       }) {
    EXPECT_EQ(PlainToml(text), text);
  }
  EXPECT_EQ(PlainToml("a = \u201c\u00a0'x'\u2019\u201d"), "a = \"\u00a0'x'\u2019\"");
}

TEST(ConfigText, KeepsTheNumbersOfLinesAndIsPlainAfterwards) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(seed);
  base::Random random(seed);
  constexpr std::string_view kPieces[] = {"a",  "=",      "\"",     "'",      "\\",   "#",
                                          "\n", "\u201c", "\u2019", "\u00a0", "\xe2", "\x80"};
  for (int i = 0; i < 5000; ++i) {
    std::string text;
    for (std::uint64_t n = random.Below(20); n > 0; --n) text += kPieces[random.Below(std::size(kPieces))];
    const std::string toml = PlainToml(text);
    EXPECT_LE(toml.size(), text.size()) << text;
    EXPECT_EQ(std::ranges::count(toml, '\n'), std::ranges::count(text, '\n')) << text;
  }
}

}  // namespace
}  // namespace node
