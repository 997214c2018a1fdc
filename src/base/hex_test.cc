#include "base/hex.h"

#include <algorithm>
#include <array>

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(Hex, ReadsDigitsOfEitherCaseAndNothingElse) {
  constexpr std::string_view kLower = "0123456789abcdef";
  constexpr std::string_view kUpper = "0123456789ABCDEF";
  for (int c = 0; c < 256; ++c) {
    const char digit = static_cast<char>(c);
    const std::size_t value = std::min(kLower.find(digit), kUpper.find(digit));
    std::array<std::byte, 1> byte{};
    ASSERT_EQ(FromHex(std::string{'f', digit}, byte), value != std::string_view::npos) << c;
    if (value != std::string_view::npos) EXPECT_EQ(byte[0], static_cast<std::byte>(0xf0 + value)) << c;
  }
}

TEST(Hex, EachByteComesBack) {
  std::array<std::byte, 256> bytes{};
  for (std::size_t i = 0; i < bytes.size(); ++i) bytes[i] = static_cast<std::byte>(i);
  const std::string text = ToHex(bytes);
  EXPECT_EQ(text.substr(0, 6), "000102");
  EXPECT_EQ(text.substr(508), "feff");
  std::array<std::byte, 256> again{};
  ASSERT_TRUE(FromHex(text, again));
  EXPECT_EQ(again, bytes);
}

TEST(Hex, IsTwoDigitsForEachByte) {
  std::array<std::byte, 2> bytes{};
  EXPECT_TRUE(FromHex("00ff", bytes));
  for (const std::string_view wrong : {"", "00f", "00ff0", "00ff00", "0-ff", " 0ff"}) {
    EXPECT_FALSE(FromHex(wrong, bytes)) << wrong;
  }
}

TEST(Hex, UndoesEscapesAndLeavesWhatIsNone) {
  const std::pair<std::string_view, std::string> rows[] = {
      {"", ""},       {"plain", "plain"}, {"%41%62%6a", "Abj"}, {"%6A%25", "j%"}, {"100%", "100%"},      {"%4", "%4"},
      {"%4x", "%4x"}, {"%%41", "%A"},     {"+41%41", "+41A"},   {"%2541", "%41"}, {"%C3%a9", "\xc3\xa9"}};
  for (const auto& [text, plain] : rows) EXPECT_EQ(UnescapeHex(text, '%'), plain) << text;
  EXPECT_EQ(UnescapeHex("a+2Bb%41", '+'), "a+b%41");
}

TEST(PercentEncode, KeepsOnlyUnreservedCharacters) {
  const struct {
    std::string_view text, encoded;
  } rows[] = {
      {"", ""},
      {"azAZ09-._~", "azAZ09-._~"},
      {"/:@[`{", "%2F%3A%40%5B%60%7B"},
      {"ä %\n", "%C3%A4%20%25%0A"},
  };
  for (const auto& row : rows) EXPECT_EQ(PercentEncode(row.text), row.encoded);
}

}  // namespace
}  // namespace base
