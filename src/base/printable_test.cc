#include "base/printable.h"

#include <gtest/gtest.h>

#include "base/log.h"

namespace base {
namespace {

std::string Utf8Of(char32_t code) {
  if (code < 0x80) return std::string(1, static_cast<char>(code));
  const int following = code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  std::string text(1, static_cast<char>(0xff80u >> following | code >> 6 * following));
  for (int i = following - 1; i >= 0; --i) text.push_back(static_cast<char>(0x80 | (code >> 6 * i & 0x3f)));
  return text;
}

// The property Bidi_Control of Unicode's PropList.txt, and the two separators.
TEST(Printable, NoCharacterThatReordersOrBreaksALineIs) {
  for (const char32_t code : {0x061cu, 0x200eu, 0x200fu, 0x202au, 0x202bu, 0x202cu, 0x202du, 0x202eu, 0x2066u, 0x2067u,
                              0x2068u, 0x2069u, 0x2028u, 0x2029u}) {
    const std::string character = Utf8Of(code);
    EXPECT_EQ(ReplaceUnprintable("a" + character + "b", "?"), "a?b") << static_cast<unsigned>(code);
    EXPECT_FALSE(FormatLogLine("e", {{"from", "a" + character}}).contains(character)) << static_cast<unsigned>(code);
  }
}

TEST(Printable, LettersOfAllScriptsAndJoinersAre) {
  for (const char32_t code : {0x20u, 0xa0u, 0xfcu, 0x05d0u, 0x0627u, 0x200cu, 0x200du, 0x4e2du, 0x1f4efu, 0x10ffffu}) {
    const std::string character = Utf8Of(code);
    EXPECT_EQ(PrintableBytes(character + "x"), character.size()) << static_cast<unsigned>(code);
  }
}

TEST(Printable, ControlsAndInvalidUtf8AreReplaced) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"", ""},
      {"a\r\n\x7f", "a???"},
      {"\xc2\x9b", "?"},
      {"\x9b", "?"},
      {"\xc0\x8a", "??"},
      {"\xed\xa0\x80", "???"},
      {"\xf4\x90\x80\x80", "????"},
      {"\xe2\x80", "??"},
      {"\xe2x", "?x"},
  };
  for (const auto& [text, shown] : rows) EXPECT_EQ(ReplaceUnprintable(text, "?"), shown);
  EXPECT_EQ(ReplaceUnprintable("a\r\n", "?", "\n"), "a?\n");
}

TEST(Printable, JsonKeepsItsValuesAsEscapes) {
  EXPECT_EQ(EscapeUnprintableInJson("{\"a\":\"\xc3\xbc\xe2\x80\xae\xc2\x9b\"}"), "{\"a\":\"\xc3\xbc\\u202e\\u009b\"}");
}

}  // namespace
}  // namespace base
