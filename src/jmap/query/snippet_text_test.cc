#include "jmap/query/snippet_text.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "mail/text/charset.h"

namespace jmap {
namespace {

TEST(MarkSubject, EscapesTheTextAndMarksWhatASearchFinds) {
  const struct {
    std::string_view subject;
    std::string_view search;
    std::optional<std::string> html;
  } rows[] = {
      {"The Foosball <cup> & foo", "foo", "The <mark>Foo</mark>sball &lt;cup&gt; &amp; <mark>foo</mark>"},
      {"The Foosball foo", "'foo'", "The Foosball <mark>foo</mark>"},
      {"a<b", "<", "a<mark>&lt;</mark>b"},
      {"a & b", "amp mark", std::nullopt},
      {"abcd", "abc bcd", "<mark>abcd</mark>"},
      {"Gro\u00dfe Stra\u00dfe, Cafe\u0301!", "STRASSE caf\u00e9",
       "Gro\u00dfe <mark>Stra\u00dfe</mark>, <mark>Cafe\u0301</mark>!"},
      {"\u6771\u4eac\u90fd", "\u4eac", "\u6771<mark>\u4eac</mark>\u90fd"},
  };
  for (const auto& row : rows) EXPECT_EQ(MarkSubject(row.subject, SearchTermsOf(row.search)), row.html) << row.search;
}

TEST(MarkPreview, ShowsTheSectionAroundTheFirstMatchOnOneLine) {
  EXPECT_EQ(MarkPreview(" red\r\n\r\nbus\r\n", SearchTermsOf("'red bus'")), "<mark>red bus</mark>");
  std::string words;
  for (int i = 0; i < 100; ++i) words += "lorem ";
  const std::string preview = MarkPreview(words + "bus " + words, SearchTermsOf("bus")).value_or("");
  EXPECT_TRUE(preview.starts_with("\u2026lorem lorem lorem lorem lorem lorem <mark>bus</mark> lorem")) << preview;
  EXPECT_TRUE(preview.ends_with("\u2026")) << preview;
}

TEST(MarkPreview, IsShortWellFormedAndHasAMarkForAnyText) {
  constexpr std::string_view kPieces[] = {"a", "B",      " ",      "\n",         "&",    "<",
                                          ">", "\u00e9", "\u6771", "\U0001f600", "word "};
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    base::Random random(seed);
    std::string text;
    std::string sought;
    const std::uint64_t count = 1 + random.Below(600);
    const std::uint64_t first = random.Below(count);
    const std::uint64_t length = 1 + random.Below(seed % 2 == 0 ? 3 : 200);
    for (std::uint64_t i = 0; i < count; ++i) {
      const std::string_view piece = kPieces[random.Below(std::size(kPieces))];
      text += piece;
      if (i >= first && i < first + length) sought += piece;
    }
    const std::vector<SearchTerm> terms = SearchTermsOf(sought);
    if (terms.empty()) continue;
    std::string preview = MarkPreview(text, terms).value_or("");
    ASSERT_LE(preview.size(), kSnippetPreviewBytesMax) << "seed " << seed;
    ASSERT_TRUE(mail::IsValidUtf8(preview) && preview.contains("<mark>")) << "seed " << seed;
    for (std::size_t at = 0; (at = preview.find("<mark>")) != std::string::npos;) {
      preview.erase(at, 6);
      ASSERT_EQ(preview.compare(preview.find('<'), 7, "</mark>"), 0) << "seed " << seed;
      preview.erase(preview.find('<'), 7);
    }
    EXPECT_EQ(preview.find_first_of("<>"), std::string::npos) << "seed " << seed;
  }
}

}  // namespace
}  // namespace jmap
