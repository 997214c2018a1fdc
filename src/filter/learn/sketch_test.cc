#include "filter/learn/sketch.h"

#include <cstdint>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"

namespace filter::learn {
namespace {

TEST(Sketch, IsLikeByTheWordsThatBothHave) {
  base::Random random(1);
  std::vector<std::uint32_t> words(400);
  for (std::uint32_t& word : words) word = static_cast<std::uint32_t>(random.Next());
  // Both have 200 words, `common` of them the same.
  const auto sketch_of = [&](std::size_t from) { return SketchOf(std::span(words).subspan(from, 200)); };
  const struct {
    std::size_t apart;
    double share;
  } rows[] = {{0, 1}, {10, 0.9}, {50, 0.6}, {100, 0.33}, {200, 0}};
  for (const auto& row : rows) EXPECT_NEAR(Likeness(sketch_of(0), sketch_of(row.apart)), row.share, 0.18) << row.apart;
  EXPECT_EQ(Likeness(sketch_of(0), sketch_of(200)), 0);
}

TEST(Sketch, OfAFewWordsIsLikeNone) {
  std::vector<std::uint32_t> words;
  for (std::uint32_t i = 0; i < 10; ++i) words.push_back(i << 28);
  EXPECT_EQ(Likeness(SketchOf(words), SketchOf(words)), 0);
}

TEST(Sketch, AnOutlinePassesOverStrangersAndNeverOverALikeMail) {
  base::Random random(1);
  int alike = 0;
  for (std::size_t round = 0; round < 2000; ++round) {
    std::vector<std::uint32_t> words(20 + round % 300);
    for (std::uint32_t& word : words) word = static_cast<std::uint32_t>(random.Next());
    const Sketch first = SketchOf(words);
    const std::size_t changed = round % 4 == 0 ? words.size() : random.Below(words.size());
    for (std::size_t at = 0; at < changed; ++at) words[at] = static_cast<std::uint32_t>(random.Next());
    const Sketch second = SketchOf(words);
    const bool passes = Outline(first).MayBeLike(Outline(second));
    if (Likeness(first, second) > 0.5) {
      ++alike;
      EXPECT_TRUE(passes) << "round " << round;
    } else if (changed == words.size() && changed > 200) {
      EXPECT_FALSE(passes) << "round " << round;
    }
  }
  EXPECT_GT(alike, 200);
}

}  // namespace
}  // namespace filter::learn
