#include "mail/html/html.h"

#include <chrono>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "mail/ascii.h"
#include "mail/html/html_testing.h"
#include "mail/processor_time_testing.h"
#include "mail/text/charset.h"

namespace mail {
namespace {

// Visible and hidden text, each with single spaces between its words.
struct HtmlTexts final : HtmlVisitor {
  explicit HtmlTexts(std::string_view html) {
    ReadHtml(html, this);
    visible = std::string(Trim(visible));
    hidden = std::string(Trim(hidden));
  }
  void OnStart(const HtmlElement& element) override {
    open += 1;
    for (const auto& [name, value, is_cut] : element.attributes)
      attributes += std::string(name) + '=' + std::string(value) + ' ';
  }
  void OnEnd(std::string_view) override { open -= 1; }
  void OnText(std::string_view text, bool is_visible) override {
    std::string& out = is_visible ? visible : hidden;
    for (const char c : text) {
      if (!IsSpace(c) || !out.ends_with(' ')) out += IsSpace(c) ? ' ' : c;
    }
  }

  std::string visible;
  std::string hidden;
  std::string attributes;
  int open = 0;
};

std::string RepeatedHtml(std::string_view piece, std::size_t count) {
  std::string html;
  while (count-- > 0) html += piece;
  return html;
}

TEST(Html, GivesTheTextThatAReaderSees) {
  const std::pair<std::string, std::string_view> rows[] = {
      {"plain", "plain"},
      {"<p>one</p><p>two<br>three", "one two three"},
      {"V<b></b>ia<!-- x > y -->gr<font size=2>a</font>", "Viagra"},
      {"1 < 2 and <3", "1 < 2 and <3"},
      {"<title>no</title><script>var a = '<b>';</script>seen<style>p {}</style>", "seen"},
      {"<a title='x > y' href=z>link</a>", "link"},
      {"<html><body>in</body></html><p>behind</p>", "in behind"},
      {"<!--[if mso]>outlook<![endif]--><![if !mso]>others<![endif]>", "others"},
      {"<!-->a<!--[if !mso]><!-->b<!--<![endif]-->c<!--->d", "abcd"},
      {"<div>Via<div hidden>x</div>gra", "Viagra"},
      {"<meta charset='koi8-r'>Grüße", "Grüße"},
      {"<?xml version='1.0' encoding='iso-8859-1'?><!DOCTYPE html>Grüße", "Grüße"},
      {std::string("<p>a</p>\0<p>b\0c", 15), "a bc"},
      {"<script>never ends", ""},
      {"<b", ""},
      {"", ""},
  };
  for (const auto& [html, text] : rows) EXPECT_EQ(HtmlTexts(html).visible, text) << html;
}

TEST(Html, KnowsAllCharacterReferences) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"a &lt;b&gt; &amp;&#65;&#x42; &unknown; &", "a <b> &AB &unknown; &"},
      {"Geb&uuml;hr Geb&uuml hr", "Gebühr Gebü hr"},
      {"&Aopf;&period;&CounterClockwiseContourIntegral;&fjlig;&zwnj;", "𝔸.∳fj\u200c"},
      {"&amp;uuml; a&nbsp;b", "&uuml; a b"},
  };
  for (const auto& [html, text] : rows) EXPECT_EQ(HtmlTexts(html).visible, text) << html;
  EXPECT_EQ(HtmlTexts("<A HREF=\"h&colon;?a=1&copy=2&amp;b&quot;\" x>").attributes, "href=h:?a=1&copy=2&b\" x= ");
}

TEST(Html, TellsHiddenTextFromVisible) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"<div style='display: none'>a<div style='display:block'>b</div></div>c", "a b"},
      {"<span STYLE=\"color:red; FONT-SIZE : 0px\">a</span>b", "a"},
      {"<div style='font-size:0'>a<p style='font-size:13px'>b</p><p style='font-size:2em'>c</p></div>", "ac"},
      {"<p style='font-size:0.9em'>a</p><p style='font-size:1rem'>b</p><p style='font-size:1px'>c</p>", "c"},
      {"<p style='opacity:0.5'>a</p><p style='opacity:0'>b</p><p style='max-height:0px;overflow:hidden'>c</p>", "b c"},
      {"<p style='visibility:hidden'>a<b style='visibility:visible'>b</b></p><p hidden>c</p>", "a c"},
      {"<img style='display:none'/>a", ""},
      {"<p>a<div style='display:none'><HEaD/>b</div>c<div hidden/>d", "b d"},
  };
  for (const auto& [html, hidden] : rows) EXPECT_EQ(HtmlTexts(html).hidden, hidden) << html;
}

TEST(Html, ReadsAStyleAsBrowsersDo) {
  const std::pair<std::string_view, bool> rows[] = {
      {"display:none;display:block", true},
      {"display:none !important;display:block", false},
      {"display:nonesuch", true},
      {"font-family:'a;display:none'", true},
      {"/* ;display:none; */", true},
      {"background:url(a;display:none;b)", true},
      {"background:url(data:image/gif;base64,AA);display:none", false},
      {"max-height:0", true},
      {"font-size:10px", true},
      {"font-size:1.00px", false},
      {"opacity:0.0", false},
  };
  for (const auto& [style, shows] : rows) {
    EXPECT_EQ(HtmlTexts("<p style=\"" + std::string(style) + "\">a").visible, shows ? "a" : "") << style;
  }
  EXPECT_EQ(HtmlTexts("<p hidden style='display:block'>a").visible, "a");
}

TEST(Html, FollowsMisnestedFormatting) {
  EXPECT_EQ(HtmlTexts("<b hidden><p>a</b>b</p>c").visible, "b c");
  EXPECT_EQ(HtmlTexts("<b><i hidden>a</b>b</i>c").visible, "c");
  EXPECT_EQ(HtmlTranscript("<p><a href=x></p>text</a>more", 1).events, "<p><a|href=x></p>text</a>more");
}

TEST(Html, KeepsALinkBehindAnyNumberOfAttributesAndSpaces) {
  std::string html = "<a ";
  for (int i = 0; i < 1000; ++i) html += 'a' + std::to_string(i) + "='" + std::string(3000, 'x') + "' ";
  html += "href='" + std::string(100'000, ' ') + "http://x.test'>";
  EXPECT_TRUE(HtmlTranscript(html, 1000).events.ends_with("|href= http://x.test></a>"));
}

TEST(Html, ShowsAllTextOnceItCannotFollowTheNesting) {
  const std::string html = "<div hidden>" + RepeatedHtml("<span>", 600) + "a<style>b</style><p hidden>c";
  EXPECT_EQ(HtmlTexts(html).visible, "a c");
  EXPECT_TRUE(HtmlTranscript(html, 100).is_too_deep);
  EXPECT_FALSE(HtmlTranscript(RepeatedHtml("<p><font size=2>a<li><td>", 5000), 100).is_too_deep);
}

TEST(Html, TakesLinearTimeAndReadsOnBehindDeepOrWideMarkup) {
  std::string wide = "<p ";
  for (int i = 0; i < 100'000; ++i) wide += 'a' + std::to_string(i) + ' ';
  const std::string rows[] = {RepeatedHtml("<b>", 80'000) + RepeatedHtml("</i>", 80'000), wide + '>',
                              RepeatedHtml("&unknown;", 70'000), RepeatedHtml("<body>", 100'000)};
  for (const std::string& html : rows) {
    const auto began = ProcessorTime();
    EXPECT_TRUE(HtmlTexts(html + "<p>end").visible.ends_with("end")) << html.substr(0, 20);
    EXPECT_LT(ProcessorTime() - began, std::chrono::seconds(3) * kSanitizerSlowdown) << html.substr(0, 20);
  }
}

TEST(Html, EndsEachElementAndGivesValidUtf8ForAnyMarkup) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(seed);
  base::Random random(seed);
  const std::string_view pieces[] = {"<",  ">", "</", "<p", "<b>",  "</b>", "<td>", "<table>", "</html>", " a=", "'",
                                     "\"", "&", "&#", "9;", "uml;", "ü",    "語",   "<!--",    "-->",     " ",   "x"};
  for (int round = 0; round < 200; ++round) {
    std::string html;
    for (std::uint64_t left = random.Below(2000); left > 0; --left) html += pieces[random.Below(std::size(pieces))];
    const HtmlTexts texts(html);
    ASSERT_EQ(texts.open, 0) << html;
    ASSERT_TRUE(IsValidUtf8(texts.visible)) << html;
  }
}

TEST(Html, SaysTheSameHoweverTheDocumentIsCut) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(seed);
  base::Random random(seed);
  const std::string_view pieces[] = {
      "<",        ">",        "/",  "<p",        "<a href",  "</a>",   "<b hidden>", "</b>",       "<table>",
      "<td>",     "=",        "'",  "&",         "&#x",      "41",     ";",          "notin",      "ü",
      "\u00a0",   "<!--",     "-",  "!",         " ",        "x",      "<svg>",      "<![CDATA[",  "]]",
      "<script>", " a=\"b\"", "\"", "<i x=\"\"", "</script", "<form>", "</form>",    "<template>", "</template>"};
  for (int round = 0; round < 1000; ++round) {
    std::string html;
    for (std::uint64_t left = random.Below(100); left > 0; --left) html += pieces[random.Below(std::size(pieces))];
    const HtmlTranscript cut(html, 1 + random.Below(20));
    ASSERT_EQ(cut.events, HtmlTranscript(html, html.size()).events) << html;
    ASSERT_EQ(cut.open, 0) << html;
  }
}

}  // namespace
}  // namespace mail
