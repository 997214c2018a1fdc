#include "mail/text/typed_text.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "mail/text/charset.h"

namespace mail {
namespace {

using std::string_literals::operator""s;

struct Row {
  std::string text;
  std::string expected;
};

TEST(TypedText, IsReadAsItIsSeen) {
  for (const Row& row : {
           Row{"plain, text", "plain, text"},
           Row{"a\u00a0b\u2003c\u3000d", "a b c d"},
           Row{"al\u200bi\u00adce\u2060@x.test\ufeff", "alice@x.test"},
           Row{"\u201cfirst last\u201d \u2018x\u2019", "\"first last\" 'x'"},
           Row{"a\uff0cb\u3001c \uff41\uff20x", "a,b,c a@x"},
           Row{"mary\u2011ann", "mary-ann"},
           Row{"gr\u00fc\u00dfe \u4e2d\u6587 \U0001f600", "gr\u00fc\u00dfe \u4e2d\u6587 \U0001f600"},
           Row{"\u0646\u0627\u0645\u0647\u200c\u0627\u06cc", "\u0646\u0627\u0645\u0647\u200c\u0627\u06cc"},
           Row{"Gr\xfc\xdf"s, "Gr\xfc\xdf"s},
           Row{"end\xe2\x80"s, "end\xe2\x80"s},
       }) {
    EXPECT_EQ(AsSeen(row.text), row.expected) << row.text;
  }
}

TEST(TypedText, NeverGrowsAndStaysWhatItIsWhenReadAgain) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(seed);
  base::Random random(seed);
  constexpr std::string_view kPieces[] = {"a",    "@",    "\xe2", "\x80", "\x8b",  "\xc2",
                                          "\xad", "\xef", "\xbc", "\x8c", "\u00fc"};
  for (int i = 0; i < 2000; ++i) {
    std::string text;
    for (std::uint64_t n = random.Below(12); n > 0; --n) text += kPieces[random.Below(std::size(kPieces))];
    const std::string seen = AsSeen(text);
    EXPECT_LE(seen.size(), text.size());
    if (IsValidUtf8(text)) {
      EXPECT_EQ(AsSeen(seen), seen);
      EXPECT_TRUE(IsValidUtf8(seen));
    }
  }
}

TEST(TypedText, HasAnAddressInWhateverItWasCopiedWith) {
  for (const Row& row : {
           Row{"ann@x.test", "ann@x.test"},
           Row{" ann@x.test\u00a0\n", "ann@x.test"},
           Row{"<ann@x.test>", "ann@x.test"},
           Row{"Ann Smith <ann@x.test>", "ann@x.test"},
           Row{"\"<odd>\" < ann@x.test >;", "ann@x.test"},
           Row{"mailto:ann@x.test", "ann@x.test"},
           Row{"<mailto:ann@x.test>,", "ann@x.test"},
           Row{"<ann@x.test> <ben@x.test>", "<ann@x.test> <ben@x.test>"},
           Row{"<>", "<>"},
           Row{"@x.test", "@x.test"},
           Row{"", ""},
           Row{">", ">"},
       }) {
    EXPECT_EQ(TypedAddress(row.text), row.expected) << row.text;
  }
}

TEST(TypedText, OfWindowsIsReadInBothOfItsByteOrders) {
  EXPECT_EQ(SavedText("\xff\xfe\x61\0\xfc\0\n\0"s), "a\u00fc\n");
  EXPECT_EQ(SavedText("\xfe\xff\0\x61\0\xfc\0\n"s), "a\u00fc\n");
  EXPECT_EQ(SavedText("\ufeffa\xfc"), "a\xfc") << "malformed behind its mark";
  EXPECT_EQ(SavedText("\xff\xfe"), "");
  EXPECT_EQ(SavedText("a\u00fc\n"), "a\u00fc\n");
  EXPECT_EQ(SavedText(""), "");
}

TEST(TypedText, OfAFileHasTheSameLinesHoweverTheyWereSaved) {
  for (const Row& row : {
           Row{"a\nb\n", "a\nb\n"},
           Row{"a\r\nb\r\n", "a\nb\n"},
           Row{"a\r\nb\n", "a\nb\n"},
           Row{"a\r\r\nb", "a\nb"},
           Row{"a\rb\r", "a\nb\n"},
           Row{"\ufeffa\r\n", "a\n"},
           Row{"\xff\xfe\x61\0\r\0\n\0"s, "a\n"},
           Row{"a\rb\n", "a\rb\n"},
           Row{"\x93G\xfc\x94;5 \x80\r\n", "“Gü”;5 €\n"},
           Row{"# G\xfc\nGü\nG\xfc", "# Gü\nGü\nGü"},
           Row{"\xd0\xcf\0\xfc"s, "\xd0\xcf\0\xfc"s},
           Row{"\r", "\n"},
           Row{"", ""},
       }) {
    EXPECT_EQ(TextOfFile(row.text), row.expected) << row.text;
  }
}

}  // namespace
}  // namespace mail
