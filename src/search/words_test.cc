#include "search/words.h"

#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace search {
namespace {

// "^" and "$" mark a start and an end that are certain.
std::string DescribeWords(std::string_view folded) {
  std::string words;
  WordReader reader(folded);
  while (const auto word = reader.Next()) {
    words += (word->has_start ? "^" : "") + std::string(word->text) + (word->has_end ? "$ " : " ");
  }
  return words;
}

TEST(WordReader, CutsRunsOfLettersAndPairsOfCjk) {
  const std::vector<std::pair<std::string_view, std::string_view>> cases = {
      {"", ""},
      {"-- ", ""},
      {"voice", "voice "},
      {"ann@x1.test", "ann$ ^x1$ ^test "},
      {" größe\xc2\xa0жук’s", "^größe$ ^жук$ ^s "},
      {"東", "東 "},
      {"東京", "東京 "},
      {"東京都。会議", "東京 京都 会議 "},
      {"a東b", "a$ 東 ^b "},
      {"a\xe6\x9d"
       "b\xff\xe6",
       "a$ ^b$ "},
  };
  for (const auto& [text, expected] : cases) EXPECT_EQ(DescribeWords(text), expected) << text;
}

TEST(IsIrregular, TellsIdsFromWords) {
  for (const char* word : {"a1", "2026", "invoice", "strength", "größe", "東京"})
    EXPECT_FALSE(IsIrregular(word)) << word;
  for (const char* word : {"12345", "4f2a", "qxzwkt", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"}) {
    EXPECT_TRUE(IsIrregular(word)) << word;
  }
}

TEST(FindWholeWords, SkipsPlacesWithinAWord) {
  EXPECT_EQ(FindWholeWords("business omnibus bus, stop", "bus"), 17u);
  EXPECT_EQ(FindWholeWords("bus", "bus"), 0u);
  EXPECT_EQ(FindWholeWords("caf\u00e9s \u00e9s", "s"), std::string_view::npos);
  EXPECT_EQ(FindWholeWords("a@b.test", "@b"), 1u);
  EXPECT_EQ(FindWholeWords("\u6771\u4eac\u90fd", "\u4eac"), 3u);
}

}  // namespace
}  // namespace search
