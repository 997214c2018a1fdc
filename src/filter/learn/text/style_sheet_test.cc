#include "filter/learn/text/style_sheet.h"

#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "filter/learn/text/mail_text.h"

namespace filter::learn {
namespace {

bool ShowsTheWord(const std::string& html) {
  const MailText text = ReadMail("Content-Type: text/html\n\n" + html);
  EXPECT_NE(text.text.contains("word"), text.hidden.contains("word")) << html;
  return text.text.contains("word");
}

TEST(StyleSheet, HidesOnlyWhatItCertainlyHides) {
  const std::pair<std::string, bool> rows[] = {
      {".note { display: none }", false},
      {"<!-- /* a } */ @import 'a'; h1, div.note { visibility: hidden } -->", false},
      {"#n { opacity: 0", false},
      {"div { font-size: 0 } a { font-size: 12px }", false},
      {"@media print { a { color: red } } .note { display: none }", false},
      {"p.note, .other, .Note { display: none }", true},
      {".note:hover, table .note { display: none }", true},
      {"@media print { .note { display: none } }", true},
      {".note { display: none } @media (max-width: 9px) { body > .wide { DISPLAY: block } }", true},
      {".note { display: none } [id] { display: block }", true},
      {"div { font-size: 0 } div b { font-size: 14px }", true},
      {".note { display: none }" + std::string(70'000, ' ') + ".note { display: block }", true},
  };
  for (const auto& [sheet, shows] : rows) {
    EXPECT_EQ(ShowsTheWord("<style>" + sheet + "</style><div id=n class='wide\tnote'><b>word</b></div>"), shows)
        << sheet.substr(0, 100);
  }
}

TEST(StyleSheet, GivesWayToTheElementAndToLaterSheets) {
  const std::string sheet = "<style>p { display: none }</style>";
  EXPECT_FALSE(ShowsTheWord(sheet + "<p>word</p>"));
  EXPECT_TRUE(ShowsTheWord(sheet + "<p style='display:block'>word</p>"));
  EXPECT_TRUE(ShowsTheWord(sheet + "<p>word</p><style>p { display: block }"));
}

TEST(StyleSheet, HidesNothingWhereClientsIgnoreIt) {
  for (const std::string start : {"<style media=print>", "<style type=text/plain>", "<template><style>"}) {
    EXPECT_TRUE(ShowsTheWord(start + "p { display: none }</style></template><p>word</p>")) << start;
  }
}

}  // namespace
}  // namespace filter::learn
