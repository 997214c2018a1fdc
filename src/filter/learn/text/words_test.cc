#include "filter/learn/text/words.h"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"
#include "filter/learn/hash.h"
#include "mail/ascii.h"

namespace filter::learn {
namespace {

using Texts = std::vector<std::string_view>;

Texts WordsOf(std::string_view text, std::size_t words_max = 100) {
  Texts words;
  ForEachWord(text, words_max, [&](std::string_view word) { words.push_back(word); });
  return words;
}

std::string ShapeOf(std::string_view text) {
  std::string shape = "left over";
  FindShape(text, &shape);
  return shape;
}

// Any bytes, in runs.
std::string RandomText(base::Random* random, std::size_t size) {
  std::string text;
  while (text.size() < size) {
    text.append(1 + random->Below(random->OneIn(20) ? 80 : 3),
                random->OneIn(4) ? ' ' : static_cast<char>(random->Next()));
  }
  return text.substr(0, size);
}

TEST(Words, HaveSignsOnlyWhereTheyBelong) {
  const std::pair<std::string_view, Texts> cases[] = {
      {"", {}},
      {"one, two.", {"one", "two"}},
      {"<ann@x.test> isn't --here--", {"ann@x.test", "isn't", "here"}},
      {"$5 5$ !50% off!!", {"$5", "5", "50%", "off!!"}},
      {"$. ... !", {}},
      {"gr\xc3\xbc\xc3\x9f dich", {"gr\xc3\xbc\xc3\x9f", "dich"}},
  };
  for (const auto& [text, words] : cases) EXPECT_EQ(WordsOf(text), words) << text;
  EXPECT_EQ(WordsOf("a - b c", 2), (Texts{"a", "b"}));
}

TEST(Words, ChunksAreTheSameAsByteByByteAtEverySize) {
  base::Random random(1);
  for (std::size_t round = 0; round < 3000; ++round) {
    const std::string text = RandomText(&random, round % 200);
    std::vector<std::string> expected(1);
    for (const char c : text) {
      if (static_cast<unsigned char>(c) > ' ') {
        expected.back() += c;
      } else if (!expected.back().empty()) {
        expected.emplace_back();
      }
    }
    if (expected.back().empty()) expected.pop_back();
    std::vector<std::string> found;
    ForEachChunk(text, [&](std::string_view chunk) { found.emplace_back(chunk); });
    ASSERT_EQ(found, expected) << "round " << round;
  }
}

TEST(Words, AShapeTellsHowATextIsWritten) {
  EXPECT_EQ(ShapeOf("Only $19.95!!!"), "Aa $99.99!");
  EXPECT_EQ(ShapeOf("FREE \t\r\n gr\xc3\xbc\xc3\x9f"
                    "e"),
            "A aHa");
  EXPECT_EQ(ShapeOf(""), "");
}

TEST(Words, AShapeIsTheSameAsByteByByteAtEverySize) {
  const auto shape_of = [](char c) {
    if (mail::IsHighByte(c)) return 'H';
    if (mail::IsAsciiAlpha(c)) return c >= 'a' ? 'a' : 'A';
    return mail::IsAsciiDigit(c) ? '9' : std::max(c, ' ');
  };
  base::Random random(2);
  for (std::size_t round = 0; round < 3000; ++round) {
    const std::string text = RandomText(&random, round % 100);
    std::string expected;
    for (const char c : text) {
      if (shape_of(c) == '9' || !expected.ends_with(shape_of(c))) expected += shape_of(c);
    }
    ASSERT_EQ(ShapeOf(text), expected) << "round " << round;
  }
}

TEST(Words, HaveOneHashWhereverTheyStand) {
  base::Random random(3);
  for (std::size_t round = 0; round < 3000; ++round) {
    const std::string word = RandomText(&random, round % 30);
    const std::string text = word + RandomText(&random, random.Below(12));
    const std::string_view piece = std::string_view(text).substr(0, word.size());
    ASSERT_EQ(HashPiece(piece, text, 7), HashText(word, 7)) << "round " << round;
    ASSERT_EQ(HashPiece<Case::kLower>(piece, text, 7), HashText(mail::LowerAscii(word), 7)) << "round " << round;
  }
}

}  // namespace
}  // namespace filter::learn
