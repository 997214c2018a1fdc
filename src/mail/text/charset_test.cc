#include "mail/text/charset.h"

#include <gtest/gtest.h>

namespace mail {
namespace {

TEST(IsValidUtf8, KnowsWellFormedFromIllFormed) {
  for (const std::string_view text : {"", "abc", "\xc3\xa9", "\xe2\x82\xac", "\xf0\x9f\x93\xaf", "\xf4\x8f\xbf\xbf"}) {
    EXPECT_TRUE(IsValidUtf8(text)) << text;
  }
  for (const std::string_view text : {"\x80", "\xc3", "\xc0\xaf", "\xe0\x80\xaf", "\xed\xa0\x80", "\xf4\x90\x80\x80",
                                      "\xf8\x88\x80\x80\x80", "a\xff"}) {
    EXPECT_FALSE(IsValidUtf8(text)) << text;
  }
}

// ASCII is passed over in longer steps.
TEST(IsValidUtf8, FindsAWrongByteAnywhere) {
  for (std::size_t at = 0; at < 20; ++at) {
    std::string text(20, 'a');
    text[at] = '\xff';
    EXPECT_FALSE(IsValidUtf8(text)) << at;
    EXPECT_TRUE(IsValidUtf8(text.replace(at, 1, "\xc3\xa4"))) << at;
    EXPECT_FALSE(IsValidUtf8(text.substr(0, at + 1))) << at;
  }
}

TEST(IsKnownCharset, KnowsWhatCanBeConvertedWithoutGuessing) {
  for (const char* name : {"utf-8", "UTF8", "iso-8859-1", "KOI8-R", "windows-1252", "shift_jis", "GB18030"}) {
    EXPECT_TRUE(IsKnownCharset(name)) << name;
  }
  for (const char* name : {"", "x-none", "us-ascii"}) EXPECT_FALSE(IsKnownCharset(name)) << name;
}

TEST(ToUtf8, AlwaysGivesValidUtf8) {
  std::string bytes;
  for (int byte = 0; byte < 256; ++byte) bytes.push_back(static_cast<char>(byte));
  for (const std::string_view charset : {"", "us-ascii", "utf-8", "UTF8", "utf-7", "utf-16", "utf-32be", "iso-8859-15",
                                         "windows-1251", "gb18030", "big5", "shift_jis", "euc-jp", "iso-2022-jp",
                                         "iso-2022-kr", "hz-gb-2312", "imap-mailbox-name", "nonsense", "=,+"}) {
    EXPECT_TRUE(IsValidUtf8(ToUtf8(bytes, charset))) << charset;
    EXPECT_EQ(ToUtf8("", charset), "") << charset;
  }
}

TEST(ToUtf8, ReadsUnlabelledBytesAsUtf8OrWindows1252) {
  using namespace std::string_view_literals;
  EXPECT_EQ(ToUtf8("“5 €”", "us-ascii"), "“5 €”");
  EXPECT_EQ(ToUtf8("\x93"
                   "5 \x80\x94",
                   ""),
            "“5 €”");
  EXPECT_EQ(ToUtf8("M\xe4rz 1.exe\0\x81 rest\0"sv, ""), "März 1.exe\0? rest\0"sv);
  EXPECT_EQ(ToUtf8("a\0b"sv, "us-ascii"), "a\0b"sv);
  EXPECT_TRUE(IsValidUtf8(ToUtf8("\xf4\x90\x80\x80 \xf8\x88\x80\x80\x80", "")));
}

TEST(FoldUtf8, MakesTextsEqualThatDifferInCaseOnly) {
  EXPECT_EQ(FoldUtf8("ABC"), "abc");
  EXPECT_EQ(FoldUtf8("\xc3\x84"), FoldUtf8("\xc3\xa4"));
  EXPECT_EQ(FoldUtf8("\xe1\xba\x9e"), "ss");  // The capital sharp s.
}

TEST(FoldUtf8, FoldsEachCharacterWhereverItStandsAmongAscii) {
  for (std::size_t before = 0; before < 20; ++before) {
    for (std::size_t between = 0; between < 20; ++between) {
      for (const std::size_t behind : {0u, 1u, 8u, 17u}) {
        const std::string text = std::string(before, 'A') + "\xe1\xba\x9e\xc3\x84" + std::string(between, 'B') +
                                 "\xf0\x90\x90\x80" + std::string(behind, 'C');
        ASSERT_EQ(FoldUtf8(text), std::string(before, 'a') + "ss\xc3\xa4" + std::string(between, 'b') +
                                      "\xf0\x90\x90\xa8" + std::string(behind, 'c'));
      }
    }
  }
}

TEST(LowerUtf8, ComposesWhatItLowers) {
  EXPECT_EQ(LowerUtf8("O\xcc\x88"), "\xc3\xb6");
}

}  // namespace
}  // namespace mail
