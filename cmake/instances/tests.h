// As plain.h, for tests.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/result.h"

namespace instances {

template <class T, class U = T>
void OfComparison(const T& value, const U& other = {}) {
  EXPECT_EQ(value, other) << std::string() << std::string_view() << 0 << std::uint64_t{} << "";
  EXPECT_NE(value, other);
  EXPECT_LT(value, other);
  EXPECT_LE(value, other);
  EXPECT_GT(value, other);
  EXPECT_GE(value, other);
}

inline void OfTests(const std::string& text, const std::vector<std::string>& texts) {
  OfComparison(text);
  OfComparison(int{});
  OfComparison(std::uint32_t{});
  OfComparison(std::uint64_t{});
  OfComparison<std::uint64_t, unsigned>({});
  OfComparison(base::Errc{});
  EXPECT_EQ(text, "");
  EXPECT_EQ(texts, texts);
  EXPECT_THAT(text, testing::HasSubstr(""));
  EXPECT_THAT(text, testing::Not(testing::HasSubstr("")));
  EXPECT_THAT(text, testing::StartsWith(""));
  EXPECT_THAT(text, testing::EndsWith(""));
  EXPECT_THAT(texts, testing::ElementsAre(text));
  EXPECT_THAT(texts, testing::IsEmpty());
}

}  // namespace instances
