// Compares ReadHtml with Gumbo, a complete HTML5 parser: on generated documents, and on the mail in
// $POSTHORN_MAIL_DATA.
#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <gumbo.h>
#include <unicode/utf8.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "mail/html/html.h"
#include "mail/html/html_style.h"
#include "mail/mime/mime.h"
#include "mail/text/text.h"

namespace mail {
namespace {

// Without white space and controls. Gumbo makes U+FFFD of controls and noncharacters, which the standard does not.
std::string PrintedCharacters(std::string_view text) {
  std::string printed;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t begin = at;
    UChar32 c = 0;
    U8_NEXT(text.data(), at, text.size(), c);
    const bool is_printed = c > ' ' && (c < 0x7f || c > 0xa0) && c != 0xfffd && !U_IS_UNICODE_NONCHAR(c);
    if (is_printed) printed += text.substr(begin, at - begin);
  }
  return printed;
}

struct ParsedPage {
  void AddText(std::string_view piece, bool is_visible) {
    const std::string printed = PrintedCharacters(piece);
    text += printed;
    if (is_visible) visible_text += printed;
  }
  void AddLinks(std::span<const HtmlAttribute> attributes) {
    constexpr std::size_t kComparedBytes = 8u << 10;
    for (const HtmlAttribute& attribute : attributes) {
      const std::string_view name = attribute.name;
      if (name != "href" && name != "src" && name != "action" && name != "background") continue;
      links.insert(PrintedCharacters(attribute.value).substr(0, kComparedBytes));
    }
  }

  std::string text;
  std::string visible_text;
  std::set<std::string> links;  // A set, because a parser copies misnested links.
};

class OurParse final : public HtmlVisitor {
 public:
  explicit OurParse(std::string_view html) { ReadHtml(html, this); }
  void OnStart(const HtmlElement& element) override { page.AddLinks(element.attributes); }
  void OnEnd(std::string_view) override {}
  void OnText(std::string_view text, bool is_visible) override { page.AddText(text, is_visible); }

  ParsedPage page;
};

class GumboParse {
 public:
  explicit GumboParse(std::string_view html) {
    // ReadHtml has no quirks mode.
    const std::string source = "<!DOCTYPE html>" + std::string(html);
    GumboOptions options = kGumboDefaultOptions;
    options.max_errors = 0;
    GumboOutput* const output = gumbo_parse_with_options(&options, source.data(), source.size());
    Walk(*output->root, {});
    for (const auto& [offset, text] : texts_) page.AddText(text.first, text.second);
    gumbo_destroy_output(&options, output);
  }

  ParsedPage page;
  // After a repeated attribute without a value, Gumbo 0.10 joins that name to the next one.
  bool has_garbled_name = false;

 private:
  void Walk(const GumboNode& node, HtmlVisibility visibility, bool is_source = false) {
    if (node.type == GUMBO_NODE_TEXT || node.type == GUMBO_NODE_CDATA) {
      const GumboText& text = node.v.text;
      if (!is_source) texts_.emplace(text.start_pos.offset, std::pair(text.text, visibility.ShowsText()));
    }
    if (node.type != GUMBO_NODE_ELEMENT && node.type != GUMBO_NODE_TEMPLATE) return;
    const GumboElement& element = node.v.element;
    std::vector<HtmlAttribute> attributes;
    for (void* const entry : std::span(element.attributes.data, element.attributes.length)) {
      const auto& attribute = *static_cast<const GumboAttribute*>(entry);
      const std::string_view written(attribute.original_name.data, attribute.original_name.length);
      if (written.find_first_of(" \r\n\f/") != std::string_view::npos) has_garbled_name = true;
      if (attribute.attr_namespace == GUMBO_ATTR_NAMESPACE_NONE)
        attributes.push_back({attribute.name, attribute.value});
    }
    page.AddLinks(attributes);
    HtmlStyle style = HtmlStyle::Of(attributes);
    style.removes = style.removes || node.type == GUMBO_NODE_TEMPLATE;
    is_source = is_source || element.tag == GUMBO_TAG_SCRIPT || element.tag == GUMBO_TAG_STYLE ||
                element.tag == GUMBO_TAG_TITLE;
    for (void* const child : std::span(element.children.data, element.children.length)) {
      Walk(*static_cast<const GumboNode*>(child), visibility.OfChild(style), is_source);
    }
  }

  // In the order of the source, where the tree has moved text out of a table. With whether each is visible.
  std::multimap<unsigned, std::pair<std::string_view, bool>> texts_;
};

// Empty: they are equal.
std::string FirstDifference(const std::string& ours, const std::string& theirs) {
  if (ours == theirs) return {};
  const auto at = static_cast<std::size_t>(std::ranges::mismatch(ours, theirs).in1 - ours.begin());
  const std::size_t from = at - std::min<std::size_t>(at, 30);
  return "ours \"" + ours.substr(from, 90) + "\", Gumbo's \"" + theirs.substr(from, 90) + '"';
}

testing::AssertionResult ParsesAsGumbo(std::string_view html) {
  const ParsedPage ours = OurParse(html).page;
  const ParsedPage theirs = GumboParse(html).page;
  if (const std::string difference = FirstDifference(ours.text, theirs.text); !difference.empty()) {
    return testing::AssertionFailure() << "text: " << difference;
  }
  if (const std::string difference = FirstDifference(ours.visible_text, theirs.visible_text); !difference.empty()) {
    return testing::AssertionFailure() << "visible text: " << difference;
  }
  std::vector<std::string> links;
  std::ranges::set_symmetric_difference(ours.links, theirs.links, std::back_inserter(links));
  if (links.empty()) return testing::AssertionSuccess();
  return testing::AssertionFailure() << (ours.links.contains(links[0]) ? "extra" : "missing") << " link: " << links[0];
}

void ExpectSameOnDocumentsOf(std::span<const std::string_view> pieces) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(seed);
  base::Random random(seed);
  for (int round = 0; round < 2000; ++round) {
    std::string html = "<body>";
    for (std::uint64_t left = random.Below(40); left > 0; --left) {
      const std::string_view piece = pieces[random.Below(pieces.size())];
      html += piece == "WORD" ? 'w' + std::to_string(left) : std::string(piece);
    }
    if (GumboParse(html).has_garbled_name) continue;
    ASSERT_TRUE(ParsesAsGumbo(html)) << html;
  }
}

// clang-format off
TEST(HtmlAgainstGumbo, BrokenTagsCommentsAndReferences) {
  constexpr std::string_view kPieces[] = {
      "<", ">", "</", "/", "/>", "<img ", "<IMG src", "<p ", "</p ", " src", " HREF=",
      "=", "'", "\"", "<img src=\"s\"", " href=\"h\"",
      "`", " ", "\r\n", "\f",
      "<!", "<?", "<!--", "-->", "--!>", "-", "--", "!", "<![CDATA[", "]]>", "<!DOCTYPE ", "&", "&#", "&#x", "65", "150", "0",
      ";", "&amp", "&not", "in;", "&uuml", "&lt;", "ü", "語", "WORD", "WORD", std::string_view("\0", 1)};
  ExpectSameOnDocumentsOf(kPieces);
}

TEST(HtmlAgainstGumbo, RawTextAndScripts) {
  constexpr std::string_view kPieces[] = {
      "<script>", "</script>", "<script", "</SCRIPT", "<style>", "</style >", "</styles>", "<title>", "</title/>",
      "<textarea>", "</textarea a='>'>", "<xmp>", "</xmp>", "<iframe src=f>", "</iframe>", "<noscript>", "</noscript>",
      "<!--", "-->", "-", "<", ">", " ", "&lt;", "<img src=i>", "WORD", "WORD"};
  ExpectSameOnDocumentsOf(kPieces);
}

TEST(HtmlAgainstGumbo, BlocksListsAndTables) {
  constexpr std::string_view kPieces[] = {
      "<div>", "<div hidden>", "</div>", "<p>", "<p hidden>", "</p>", "<span hidden>", "</span>", "<ul>", "</ul>",
      "<li>", "<li hidden>", "</li>", "<dd hidden>", "<dt>", "<h1 hidden>", "<h2>", "</h3>", "<button hidden>",
      "</button>", "<table>", "<table hidden>", "</table>", "<tbody hidden>", "</tbody>", "<tr>", "<tr hidden>", "</tr>",
      "<td>", "<th hidden>", "<td background=b>", "</td>", "<caption hidden>", "</caption>", "<col>", "<hr>", "</br>",
      "<div style='font-size:0'>", "<p style='font-size:9px'>", "</body>", " ", "WORD", "WORD", "WORD", "WORD"};
  ExpectSameOnDocumentsOf(kPieces);
}

// Without the end of a formatting element around a block: that revises text which ReadHtml has already passed on.
TEST(HtmlAgainstGumbo, FormattingThatOutlivesItsBlock) {
  constexpr std::string_view kPieces[] = {
      "<b>", "<b hidden>", "<i hidden>", "<font style='font-size:0'>", "<font style='font-size:9px'>", "<a href=1>l</a>",
      "<u hidden>u</u>", "<s hidden><p>s</s>", "<p>", "</p>", "<div>", "</div>", "<table>", "</table>", "<td>", "</td>",
      "<br>", "WORD", "WORD", "WORD"};
  ExpectSameOnDocumentsOf(kPieces);
}

TEST(HtmlAgainstGumbo, SvgAndMathMl) {
  constexpr std::string_view kPieces[] = {
      "<svg>", "<svg hidden>", "<svg/>", "</svg>", "<math>", "</math>", "<g hidden>", "<g hidden/>", "<style>", "</style>",
      "<style/>", "<![CDATA[c<p>]]>", "<p>", "<div hidden>", "</div>", "<img src=i>", "WORD", "WORD", "WORD"};
  ExpectSameOnDocumentsOf(kPieces);
}
// clang-format on

// Returns how many HTML parts it has.
std::size_t CheckHtmlParts(const std::string& message, const MimePart& part, const std::string& name) {
  std::size_t count = part.type == "text" && part.subtype == "html" ? 1 : 0;
  if (count > 0) EXPECT_TRUE(ParsesAsGumbo(DecodePartText(message, part))) << name;
  for (const MimePart& child : part.children) count += CheckHtmlParts(message, child, name);
  return count;
}

// `make test-html DATA=FOLDER`
TEST(HtmlAgainstGumbo, RealMail) {
  const char* const folder = std::getenv("POSTHORN_MAIL_DATA");
  if (folder == nullptr) GTEST_SKIP() << "POSTHORN_MAIL_DATA names no folder of messages";
  std::size_t parts = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    if (!entry.is_regular_file()) continue;
    std::ifstream file(entry.path(), std::ios::binary);
    const std::string message(std::istreambuf_iterator<char>(file), {});
    parts += CheckHtmlParts(message, ScanMime(message), entry.path());
  }
  EXPECT_GT(parts, 0U);
  std::cout << "compared " << parts << " HTML parts\n";
}

}  // namespace
}  // namespace mail
