#include "base/utf8.h"

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(Utf8, WritesAndReadsTheLimitsOfEachSize) {
  const struct {
    char32_t code;
    std::string_view bytes;
  } rows[] = {
      {0x7f, "\x7f"},
      {0x80, "\xc2\x80"},
      {0x7ff, "\xdf\xbf"},
      {0x800, "\xe0\xa0\x80"},
      {0xd7ff, "\xed\x9f\xbf"},
      {0xe000, "\xee\x80\x80"},
      {0xfffd, "\xef\xbf\xbd"},
      {0xffff, "\xef\xbf\xbf"},
      {0x10000, "\xf0\x90\x80\x80"},
      {0x10ffff, "\xf4\x8f\xbf\xbf"},
  };
  for (const auto& row : rows) {
    std::string text;
    AppendUtf8(row.code, &text);
    EXPECT_EQ(text, row.bytes);
    const Utf8Character read = DecodeUtf8(text + "x");
    EXPECT_TRUE(read.is_valid && read.code == row.code) << row.bytes;
    EXPECT_EQ(read.size_bytes, text.size());
  }
}

TEST(Utf8, ReadsOneByteOfAnInvalidSequence) {
  const struct {
    std::string_view label, bytes;
  } rows[] = {
      {"no lead", "\x80\x80"},
      {"overlong in two", "\xc1\xbf"},
      {"overlong in three", "\xe0\x9f\xbf"},
      {"overlong in four", "\xf0\x8f\xbf\xbf"},
      {"surrogate", "\xed\xa0\x80"},
      {"too large", "\xf4\x90\x80\x80"},
      {"cut short", "\xe2\x82"},
      {"interrupted", "\xc3x"},
  };
  for (const auto& row : rows) {
    const Utf8Character read = DecodeUtf8(row.bytes);
    EXPECT_TRUE(!read.is_valid && read.code == 0xfffd && read.size_bytes == 1) << row.label;
  }
}

TEST(CutText, KeepsWholeCharacters) {
  const struct {
    std::string_view text;
    std::size_t bytes_max;
    std::string_view cut;
  } rows[] = {
      {"", 0, ""}, {"abc", 2, "ab"}, {"abc", 3, "abc"}, {"a€b", 3, "a"}, {"a€b", 4, "a€"}, {"\x80\x80", 1, ""},
  };
  for (const auto& row : rows) EXPECT_EQ(CutText(row.text, row.bytes_max), row.cut) << row.text;
}

}  // namespace
}  // namespace base
