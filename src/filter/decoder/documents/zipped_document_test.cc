#include "filter/decoder/documents/zipped_document.h"

#include <gtest/gtest.h>

namespace filter::decoder {
namespace {

using namespace std::string_view_literals;

TextOutcome OutcomeOfParts(std::vector<ArchivedFile> parts) {
  TextCollector text;
  return ReadZippedDocument({.files = std::move(parts)}, &text);
}

TEST(ZippedDocument, HasTheTextThatAReaderSees) {
  const std::vector<std::array<std::string_view, 3>> cases = {
      {"word/document.xml", "<w:p><w:t>in</w:t>\n<w:proofErr/><w:t>voice</w:t></w:p><w:p><w:t>b</w:t></w:p>",
       "invoice b"},
      {"word/document2.xml", "<p><t>a</t><tab/><t>b</t><br/><t>e</t><noBreakHyphen/><t>mail</t></p>", "a b e-mail"},
      {"word/document.xml", "<p><instrText>PAGE</instrText><delText>old</delText><t>new</t></p>", "new"},
      {"word/document.xml", "<p><mc:Choice><t>box</t></mc:Choice><mc:Fallback><t>box</t></mc:Fallback></p>", "box"},
      {"word/header2.xml", "<?xml version='1.0'?><t>&lt;&#xfc;<!-- no --><![CDATA[&amp;]]></t>", "<ü&amp;"},
      {"word/footnotes.xml", "<!DOCTYPE t [<!ENTITY e 'x'>]><t>&e;</t>", "&e;"},
      {"Word\\Footer1.xml", "\xff\xfe<\0t\0>\0\xfc\0<\0/\0t\0>\0"sv, "ü"},
      {"xl/sharedStrings.xml", "<sst><si><t>東京</t><rPh><t>トウキョウ</t></rPh></si><si><t>b</t></si></sst>",
       "東京 b"},
      {"xl/worksheets/sheet1.xml",
       "<row><c t='s'><v>7</v></c><c><v>19.989999999999998</v></c><c t='inlineStr'><is><t>inline</t></is></c>"
       "<c t='str'><f>A1</f><v>007</v></c><c t='b'><v>1</v></c><c t='n'><v>4711</v></c></row>",
       "19.99 inline 007 4711"},
      {"xl/worksheets/sheet1.xml",
       "<oddFooter>&amp;LR&amp;&amp;D&amp;C&amp;\"Arial,Bold\"&amp;12&amp;KFF0000Draft&amp;P</oddFooter>", "R&D Draft"},
      {"ppt/notesSlides/notesSlide1.xml", "<a:p><a:t>note</a:t></a:p>", "note"},
      {"ppt/comments/comment1.xml", "<p:cm><p:text>why</p:text></p:cm>", "why"},
      {"content.xml", "<text:h>a<text:s/>b<text:span>c</text:span><text:line-break/>d\u2011e</text:h>", "a bc d-e"},
      {"content.xml", "<p>a<note><note-citation>1</note-citation><note-body><p>b</p></note-body></note>c</p>", "a b c"},
      {"content.xml", "<p>a<annotation><dc:creator>Ann</dc:creator><p>b</p></annotation></p>", "a b"},
      {"content.xml", "<body><tracked-changes><p>old</p></tracked-changes><script>x</script><p>new</p></body>", "new"},
      {"styles.xml", "<style:footer><text:p>foot</text:p></style:footer>", "foot"},
  };
  for (const auto& [name, xml, expected] : cases) {
    TextCollector text;
    EXPECT_EQ(ReadZippedDocument({.files = {{.name = name, .packed = xml}}}, &text), TextOutcome::kExtracted) << xml;
    EXPECT_EQ(text.Take(), expected);
  }
}

TEST(ZippedDocument, NamesWhatKeepsItFromBeingRead) {
  using enum TextOutcome;
  EXPECT_EQ(OutcomeOfParts({{.name = "photo.xml", .packed = "<t>a</t>"}}), kUnreadable);
  EXPECT_EQ(OutcomeOfParts({{.name = "content.xml", .packed = "<body><p>a</p>"}}), kUnreadable);
  EXPECT_EQ(OutcomeOfParts({{.name = "content.xml", .is_deflated = true, .packed = "\xff"}}), kUnreadable);
  EXPECT_EQ(OutcomeOfParts({{.name = "content.xml", .is_encrypted = true}}), kEncrypted);
  EXPECT_EQ(OutcomeOfParts({{.name = "META-INF/manifest.xml", .packed = "<manifest:encryption-data/>"}}), kEncrypted);
}

TEST(ZippedDocument, StopsAtItsLimits) {
  const std::string blank = "<a>" + std::string(1u << 20, ' ') + "</a>";
  const ArchivedFile part{.name = "content.xml", .packed = blank};
  // Its entries share their bytes, like those of a ZIP bomb. Together they have 60 GiB.
  EXPECT_EQ(OutcomeOfParts(std::vector(60'000, part)), TextOutcome::kTooLarge);
  const std::string wordy = "<p>" + std::string(kDocumentTextBytesMax + 1, 'a') + "</p>";
  EXPECT_EQ(OutcomeOfParts({{.name = "content.xml", .packed = wordy}}), TextOutcome::kCut);
}

}  // namespace
}  // namespace filter::decoder
