#include "mail/footer/shown_text.h"

#include <gtest/gtest.h>

namespace mail {
namespace {

// In each source, "|" stands where the author's own text ends.
struct QuotingStyle {
  std::string_view label;
  std::string_view source;
};

void ExpectEndOfOwnText(const QuotingStyle& style, ShownText (*read)(std::string_view)) {
  const std::size_t expected = style.source.find('|');
  EXPECT_EQ(read(std::string(style.source).erase(expected, 1)).FindEndOfOwnText(), expected) << style.label;
}

TEST(ShownText, FindsTheQuotationInPlainText) {
  const QuotingStyle styles[] = {
      {"nothing", "|"},
      {"no quotation", "Hi\n\n-- \nAnn\n|"},
      {"Thunderbird", "Yes.\n\n|On 1/4/27 10:00, Bob wrote:\n> Well?\n>\n\n"},
      {"signature below", "Yes.\n\n|Am 04.01.27 um 10:00 schrieb Bob:\n> Well?\n-- \nAnn\n"},
      {"Apple Mail", "Yes.\n\n|> On 4 Jan 2027, at 10:00, Bob wrote:\n> \n> Well?\n"},
      {"Gmail, wrapped", "Yes.\n\n|On Mon, Jan 4, 2027 at 10:00 AM Bob <\nbob@b.test> wrote:\n\n> Well?\n"},
      {"no empty line", "At 10:30.\n|On 4 Jan 2027, Bob wrote:\n> When?\n"},
      {"French", "Oui.\n\n|Le 4 janv. 2027, Bob a écrit\xc2\xa0:\n> Alors?\n"},
      {"Chinese", "好\n\n|Bob 于 2027年1月4日 写道：\n> ?\n"},
      {"no date", "Yes.\n\n|Bob <bob@b.test> writes:\n\n> Well?\n"},
      {"own colon", "Please see this:\n|> Well?\n"},
      {"bottom-posting", "On 4 Jan 2027, Bob wrote:\n> Well?\n\nYes.\n\n-- \nAnn\n|"},
      {"interleaved", "> One?\nYes.\n> Two?\nNo.\n\n|> Bob\n"},
      {"Outlook", "Yes.\n\n|-----Original Message-----\nFrom: Bob\nSent: Monday\nTo: Ann\nSubject: x\n\n> a\nWell?\n"},
      {"Outlook, German", "Ja.\n\n|Von: Bob\nGesendet: Montag\nAn: Ann\nBetreff: x\n\nNa?\n"},
      {"Outlook on the web", "Yes.\n|________________________________\nDe : Bob\nObjet : x\n\nAlors?\n"},
      {"Outlook above a Gmail reply", "Yes.\n\n|On 4 Jan 2027, Bob wrote:\n> From: Ann\n> Subject: x\n"},
      {"Thunderbird's forward", "FYI\n\n|-------- Forwarded Message --------\nSubject: \tx\nFrom: \tBob\n\nHi\n"},
      {"Apple's forward", "FYI\n\n|Begin forwarded message:\n\n> From: Bob\n"},
      {"forward alone", "\n\n|---------- Forwarded message ----------\nFrom: Bob\nDate: now\nSubject: x\n\nHi\n"},
      {"own labels", "Ann\nPhone: 1\nFax: 2\nFrom: Monday on\n---\n|"},
  };
  for (const QuotingStyle& style : styles) ExpectEndOfOwnText(style, ShownText::OfPlain);
}

TEST(ShownText, FindsTheQuotationInHtml) {
  const QuotingStyle styles[] = {
      {"a fragment", "<p>Hi</p>|"},
      {"a document", "<html><head><title>a</title></head><BODY>Hi|</BODY></html>\n"},
      {"false ends", "<body><!-- </body> --><a title='</body>'>Hi</a><style></body></style>|</body>"},
      {"text after the end", "<body>Hi</body>there|"},
      {"an indentation", "Hi<blockquote style='border:none'>there</blockquote>|"},
      {"Thunderbird",
       "<p>Yes.</p>|\n<div class=moz-cite-prefix>On 1/4/27 10:00, Bob\n wrote:<br></div>"
       "<blockquote type=cite><br>Well?</blockquote><pre class=moz-signature>-- <br>Ann</pre>"},
      {"Apple Mail",
       "<body>Yes.<br><div><br>|<blockquote type=\"cite\"><div>On 4 Jan 2027, Bob wrote:</div>"
       "<blockquote>Well?</blockquote>Bob</blockquote></div><br></body>"},
      {"Gmail",
       "<div>Yes.</div><br>|<div class=gmail_quote><div class=gmail_attr>On Jan 4, 2027 Bob &lt;<a>b@b.test</a>"
       "&gt; wrote:<br></div><blockquote class=gmail_quote>Well?</blockquote></div>"},
      {"Gmail, bottom-posting",
       "<div class=gmail_quote><div>On Jan 4, 2027 Bob wrote:</div>"
       "<blockquote class=gmail_quote>Well?</blockquote><div>Yes.</div></div>|"},
      {"Outlook",
       "<p>Yes.</p><p><o:p>&nbsp;</o:p></p>|<div><div style='border-top:solid'><p><b>From:</b> Bob<br>"
       "<b>Subject:</b> x</p></div></div><p>Well?</p>"},
      {"Outlook on the web",
       "<div>Yes.</div><div id=appendonsend></div>|<hr><div id=divRplyFwdMsg><b>From:</b> Bob<br>"
       "<b>Subject:</b> x</div>Well?"},
      {"Thunderbird's forward",
       "<p>FYI</p><div class=moz-forward-container><br>|-------- Forwarded Message --------"
       "<table><tr><th>Subject:</th><td>x</td></tr><tr><th>From:</th><td>Bob</td></tr></table>Hi"},
      {"our webmail",
       "<div>Yes.</div><div><br></div>|<div class=write-quote><div>On 4 Jan 2027, Bob wrote:</div>"
       "<blockquote type=cite>Well?</blockquote></div>"},
      {"its forward",
       "FYI|<div class=write-quote><div>---------- 転送メッセージ ----------</div><div>差出人: Bob</div>"
       "<div>件名: x</div><div>Hi</div></div>"},
      {"only a quotation", "<!DOCTYPE html><html><head><meta charset=utf-8></head><body>|<blockquote type=cite>Hi"},
  };
  for (const QuotingStyle& style : styles) ExpectEndOfOwnText(style, ShownText::OfHtml);
}

TEST(ShownText, EndsOwnTextWhereAReaderSeesIt) {
  const QuotingStyle styles[] = {
      {"an open hidden element", "<body><p>Hi</p>|<div style='display:none'><p>preview</p></body></html>"},
      {"a closed one", "<body><div hidden>preview</div>Hi|</body>"},
      {"without a body", "Hi|<span style='visibility:hidden'>preview"},
      {"a template", "Hi|<template>preview"},
      {"a hidden quotation", "<p>Hi</p><div hidden><blockquote type=cite>Well?</blockquote></div>|"},
      {"a layout without a font size", "<body style='font-size:0'><div style='font-size:14px'>Hi|</div></body>"},
      {"a quotation in such a layout",
       "<div style='font-size:0'><p style='font-size:9pt'>Yes.|</p><blockquote type=cite style='font-size:9pt'>Well?"},
  };
  for (const QuotingStyle& style : styles) ExpectEndOfOwnText(style, ShownText::OfHtml);
}

}  // namespace
}  // namespace mail
