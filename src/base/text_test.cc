#include "base/text.h"

#include <cstdint>

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(ParseNumber, TakesOnlyDigitsThatFitTheType) {
  const struct {
    std::string_view text;
    std::optional<std::uint16_t> number;
  } rows[] = {
      {"0", 0},
      {"007", 7},
      {"65535", 65535},
      {"65536", std::nullopt},
      {"", std::nullopt},
      {"-1", std::nullopt},
      {"+1", std::nullopt},
      {" 1", std::nullopt},
      {"1 ", std::nullopt},
      {"0x1", std::nullopt},
      {"1.0", std::nullopt},
  };
  for (const auto& row : rows) EXPECT_EQ(ParseNumber<std::uint16_t>(row.text), row.number) << row.text;
}

TEST(ParseNumber, TakesSignsAndFractionsIfTheTypeHasThem) {
  const struct {
    std::string_view text;
    std::optional<double> number;
  } rows[] = {
      {"-1.5", -1.5},
      {"1e2", 100},
      {"1,5", std::nullopt},
      {"1e999", std::nullopt},
  };
  for (const auto& row : rows) EXPECT_EQ(ParseNumber<double>(row.text), row.number) << row.text;
}

TEST(TakeUntil, RemovesOnePartAndItsSeparator) {
  const struct {
    std::string_view text, part, rest;
  } rows[] = {
      {"a,b,c", "a", "b,c"}, {"a", "a", ""}, {"a,", "a", ""}, {",,a", "", ",a"}, {"", "", ""},
  };
  for (const auto& row : rows) {
    std::string_view text = row.text;
    EXPECT_EQ(TakeUntil(&text, ','), row.part) << row.text;
    EXPECT_EQ(text, row.rest) << row.text;
  }
}

TEST(TakePrefix, LeavesOtherTextAlone) {
  const struct {
    std::string_view text;
    bool is_taken;
    std::string_view rest;
  } rows[] = {
      {"abab", true, "ab"}, {"ab", true, ""}, {"a", false, "a"}, {"AB", false, "AB"}, {"", false, ""},
  };
  for (const auto& row : rows) {
    std::string_view text = row.text;
    EXPECT_EQ(TakePrefix(&text, "ab"), row.is_taken) << row.text;
    EXPECT_EQ(text, row.rest) << row.text;
  }
}

}  // namespace
}  // namespace base
