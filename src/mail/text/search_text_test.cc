#include "mail/text/search_text.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "mail/ascii.h"
#include "mail/html/html_entities.h"
#include "mail/text/charset.h"
#include "mail/text/text_filter.h"
#include "mail/text/word_probe.h"

namespace mail {
namespace {

std::string Repeated(std::string_view text, int count) {
  std::string all;
  for (int i = 0; i < count; ++i) all += text;
  return all;
}

TEST(FoldForSearch, LeavesOutWhatAReaderDoesNotSee) {
  const std::pair<std::string, std::string> rows[] = {
      {"Montre\u0301al, MONTR\u00c9AL", "montr\u00e9al, montr\u00e9al"},
      {"a\u0323\u0307 A\u0307\u0323", "\u1ea1\u0307 \u1ea1\u0307"},
      {"\u1112\u1161\u11ab \u304b\u3099", "\ud55c \u304c"},
      {"Stra\u00dfe \u0130 \u041c\u0418\u0420", "strasse i\u0307 \u043c\u0438\u0440"},
      {"a long line of WORDS that\r\n \t goes\u00a0\u2003on  and on", "a long line of words that goes on and on"},
      {"Ver\u00adtrag\u200b \ufeff x", "vertrag x"},
      {"x" + Repeated("\u0334", 100'000) + "y", "x" + Repeated("\u0334", 30) + "y"},
      {"A\xff\xc3", "a\xff\xc3"}};
  for (const auto& [text, folded] : rows) EXPECT_EQ(FoldForSearch(text), folded);
}

TEST(DecodeFieldText, HasTheNamesOfFiles) {
  for (const std::string_view body : {" attachment; filename*=utf-8''K%C3%BCndigung.pdf",
                                      " attachment; filename*0*=iso-8859-1''K%FCn;\r\n filename*1=digung.pdf",
                                      " attachment; filename=\"=?utf-8?q?K=C3=BCndigung.pdf?=\""}) {
    EXPECT_TRUE(
        ContainsText(DecodeFieldText({.name = "Content-Disposition", .body = body, .raw = {}}), "k\u00fcndigung.pdf"))
        << body;
  }
}

TEST(FoldPartText, OfHtmlIsTheTextWithoutMarkup) {
  const MimePart part{.type = "text", .subtype = "html"};
  EXPECT_EQ(FoldPartText(part, "<style>p {}</style><table><td>Gr&uuml;&#223;<b>e</b><td class=x>cafe&#769;</table>"),
            " gr\u00fcsse caf\u00e9 ");
  EXPECT_EQ(FoldPartText(part, "Pay <a href='https://Bank.test/?a&amp;b'>your</a> bill"),
            " pay your bill https://bank.test/?a&b");
  EXPECT_EQ(FoldPartText(part, "Our <img src=a.png alt=Logo>new <b title='Very new'>shop</b>"),
            " our new shop logo very new");
}

TEST(WordProbe, KnowsEveryCharacterThatFoldsToAscii) {
  for (std::uint32_t c = 0xa0; c < 0x20000; ++c) {
    const std::string character = TextOfNumericReference(c);
    for (const char letter : FoldForSearch(character)) {
      if (!IsAsciiAlnum(letter)) continue;
      EXPECT_FALSE(WordProbe(std::string(1, letter)).RulesOutText(character, false)) << c;
    }
  }
}

// Any text from pieces that can divide, hide or spell a word.
std::vector<std::string_view> RandomPieces(base::Random* random) {
  constexpr std::string_view kPieces[] = {"s",
                                          "S",
                                          "e",
                                          "k",
                                          "1",
                                          "p",
                                          " ",
                                          "\r\n",
                                          "<b>",
                                          "</b>",
                                          "<p>",
                                          "<",
                                          ">",
                                          "<!--",
                                          "-->",
                                          "&",
                                          ";",
                                          "&amp",
                                          "&shy;",
                                          "&#115;",
                                          "&#x45",
                                          "&szlig",
                                          "&#769;",
                                          "&#",
                                          "\u00df",
                                          "\u0301",
                                          "\u00ad",
                                          "\u212a",
                                          "\u00e9",
                                          {"\0", 1},
                                          "<xmp>",
                                          "<script>",
                                          "</script>",
                                          "<svg>",
                                          "<![CDATA[",
                                          "]]>",
                                          "<a t='>'>",
                                          "<a href='s&#x45;k'>",
                                          "--------------------------------"};
  std::vector<std::string_view> pieces(random->Below(14));
  for (std::string_view& piece : pieces) piece = kPieces[random->Below(random->Below(2) == 0 ? 6 : std::size(kPieces))];
  return pieces;
}

TEST(PartSearchText, IsTheSameHoweverItIsCutAndIsNeverRuledOut) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE("POSTHORN_SEED=" + std::to_string(seed));
  base::Random random(seed);
  for (int round = 0; round < 40'000; ++round) {
    std::string message = round % 3 == 0 ? "Content-Type: text/plain" : "Content-Type: text/html";
    const MimePart part = ScanMime(message += "; charset=utf-8\r\n\r\n");
    PartSearchText cut(part);
    std::string folded;
    for (const std::string_view piece : RandomPieces(&random)) {
      folded += cut.Add(piece);
      message += piece;
    }
    folded += cut.Finish();
    ASSERT_EQ(folded, FoldPartText(part, std::string_view(message).substr(part.header.size))) << message;
    const std::string needle = folded.substr(random.Below(folded.size() + 1), 1 + random.Below(5));
    if (needle.empty() || !IsValidUtf8(needle)) continue;
    TextFilter filter;
    filter.Add(needle, false);
    ASSERT_FALSE(filter.RulesOut(message)) << needle << " in " << message;
  }
}

}  // namespace
}  // namespace mail
