#include "store/cache/kept_texts.h"

#include <gtest/gtest.h>

namespace store {
namespace {

std::string TextOf(std::uint32_t uid) {
  return std::string(uid % 700, static_cast<char>('a' + uid % 26));
}

TEST(KeptTexts, GivesEachMessageItsText) {
  KeptTexts texts;
  for (std::uint32_t uid = 5000; uid > 0; --uid) texts.Keep(uid, TextOf(uid));
  texts.Keep(7, "another");
  for (std::uint32_t uid = 1; uid <= 5000; ++uid) ASSERT_EQ(texts.Find(uid), TextOf(uid)) << uid;
  EXPECT_EQ(texts.Find(5001), std::nullopt);
  std::uint64_t bytes = 0;
  for (std::uint32_t uid = 1; uid <= 5000; ++uid) bytes += TextOf(uid).size() + sizeof(KeptText);
  EXPECT_EQ(texts.size_bytes(), bytes);
}

TEST(KeptTexts, WhatWasSharedStaysAsItWasWhileOthersCome) {
  KeptTexts texts;
  std::vector<KeptTexts> shared;
  for (std::uint32_t uid = 1; uid <= 2000; ++uid) {
    texts.Keep(uid, TextOf(uid));
    if (uid % 100 == 0) shared.push_back(texts.Share());
  }
  texts.Forget(3);
  shared.front().Keep(5000, "its own");
  EXPECT_EQ(texts.Find(5000), std::nullopt);
  EXPECT_EQ(shared.front().Find(5000), "its own");
  for (std::uint32_t i = 0; i < shared.size(); ++i) {
    const std::uint32_t last = 100 * (i + 1);
    for (std::uint32_t uid = 1; uid <= last; ++uid) ASSERT_EQ(shared[i].Find(uid), TextOf(uid)) << uid;
    ASSERT_EQ(shared[i].Find(last + 1), std::nullopt);
  }
}

TEST(KeptTexts, KeepsNoRoomForWhatIsGone) {
  KeptTexts texts;
  for (std::uint32_t uid = 1; uid <= 1000; ++uid) texts.Keep(uid, "a text");
  for (std::uint32_t uid = 1; uid <= 400; ++uid) texts.Forget(uid);
  EXPECT_EQ(texts.Find(400), std::nullopt);
  EXPECT_EQ(texts.Find(401), "a text");
  for (std::uint32_t uid = 401; uid <= 1000; ++uid) texts.Forget(uid);
  EXPECT_TRUE(texts.empty());
  EXPECT_EQ(texts.size_bytes(), 0u);
  texts.Keep(1, "once more");
  EXPECT_EQ(texts.Find(1), "once more");
}

}  // namespace
}  // namespace store
