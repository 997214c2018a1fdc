#include "mail/footer/footer.h"

#include <array>
#include <initializer_list>

#include <gtest/gtest.h>

#include "base/base64.h"
#include "base/seed_testing.h"
#include "mail/footer/footer_check.h"
#include "mail/mime/composer.h"

namespace mail {
namespace {

std::string EntityOf(const std::string& type, const std::string& body, const std::string& encoding = {}) {
  return "Content-Type: " + type + (encoding.empty() ? "" : "\nContent-Transfer-Encoding: " + encoding) + "\n\n" + body;
}

std::string MultipartOf(const std::string& subtype, std::initializer_list<std::string> parts) {
  std::string body;
  for (const std::string& part : parts) body.append("--").append(subtype).append("\n").append(part).append("\n");
  return EntityOf("multipart/" + subtype + "; boundary=" + subtype, body + "--" + subtype + "--\n");
}

struct FooterCase {
  std::string_view label;
  std::string footer;
  std::string before;
  std::string after;
};

void ExpectFooter(const FooterCase& one) {
  SCOPED_TRACE(one.label);
  const Footer footer = FillFooter({.text = one.footer}, {});
  std::string message = WithCrlf(one.before);
  EXPECT_EQ(CheckFooter(footer, message, 3), FooterOutcome::kAdded);
  AddFooter(footer, &message);
  EXPECT_EQ(message, WithCrlf(one.after));
}

TEST(Footer, KeepsCharsetAndEncodingIfTheyCanHoldIt) {
  const auto both = [](std::string_view label, std::string footer, const std::string& type, const std::string& encoding,
                       const std::array<std::string, 2>& bodies) {
    ExpectFooter({label, std::move(footer), EntityOf(type, bodies[0], encoding), EntityOf(type, bodies[1], encoding)});
  };
  ExpectFooter({"no MIME", "Acme", "Subject: a\n\nHi\n", "Subject: a\n\nHi\n\nAcme\n"});
  ExpectFooter({"no body", "Acme", "Subject: a\n\n", "Subject: a\n\nAcme\n"});
  both("a quotation", "Acme", "text/plain", "", {"Hi\n\n> a\n", "Hi\n\nAcme\n\n> a\n"});
  both("UTF-8", "Söhne", "text/plain; charset=UTF-8", "8bit", {"Hi\n", "Hi\n\nSöhne\n"});
  both("Latin-1", "Söhne", "text/plain; charset=iso-8859-1", "8bit",
       {"\xe4\n> \xe4\n", "\xe4\n\nS\xf6hne\n\n> \xe4\n"});
  both("unlabelled bytes", "Acme", "text/plain", "", {"\xe4\n", "\xe4\n\nAcme\n"});
  both("ISO-2022-JP", "あ", "text/plain; charset=iso-2022-jp", "",
       {"\x1b$B$$\x1b(B\n", "\x1b$B$$\x1b(B\n\n\x1b$B$\"\x1b(B\n"});
  both("quoted-printable", "Söhne", "text/plain; charset=utf-8", "quoted-printable",
       {"=48=\ni\n\n=3E a\n>=\n b\n", "=48=\ni\n\nS=C3=B6hne\n\n> a\n>=\n b\n"});
  both("base64", "Acme", "text/plain", "base64", {"SGk=\n", base::EncodeBase64("Hi\r\n\r\nAcme\r\n") + "\n"});
  both("flowed", "-- \nAcme \n> Ltd\nFrom 1901", "text/plain; format=flowed", "",
       {"Hi\n", "Hi\n\n-- \nAcme\n > Ltd\n From 1901\n"});
  both("HTML", "€", "text/html; charset=iso-8859-1", "quoted-printable",
       {"<body>=E4</bo=\ndy>\n", "<body>=E4\n<div style=3D\"margin:1em 0\">\n&#8364;\n</div>\n</bo=\ndy>\n"});
}

TEST(Footer, ChangesCharsetOrEncodingIfItMust) {
  const std::string version = "MIME-Version: 1.0\n";
  const std::string utf8 = "text/plain; charset=utf-8";
  const std::string quoted = "quoted-printable";
  const FooterCase cases[] = {
      {"no 8-bit bytes are brought in", "ö", "\nHi\n", version + EntityOf(utf8, "Hi\n\n=C3=B6\n", quoted)},
      {"a charset that lacks a character", "€",
       version + EntityOf("text/plain; charset=latin1; format=flowed", "=E4\n", quoted),
       version + "Content-Transfer-Encoding: quoted-printable\n" +
           EntityOf(utf8 + "; format=flowed", "=C3=A4\n\n=E2=82=AC\n")},
      {"a line like a delimiter", "--mixed", MultipartOf("mixed", {"\nHi"}),
       MultipartOf("mixed",
                   {"Content-Transfer-Encoding: base64\n\n" + base::EncodeBase64("Hi\r\n\r\n--mixed\r\n") + "\n"})},
  };
  for (const FooterCase& one : cases) ExpectFooter(one);
  std::string message = "\r\nHi\r\n";
  AddFooter({.text = std::string(999, 'x'), .html = "x"}, &message);
  EXPECT_TRUE(message.contains(std::string(75, 'x') + "=\r\n")) << message;
}

TEST(Footer, GoesIntoEachAlternativeAndNoAttachment) {
  const std::string html = "\n<div style=\"margin:1em 0\">\nAcme\n</div>\n";
  const std::string image = EntityOf("image/png", "AAAA", "base64");
  const auto usual = [&](const std::string& in_text, const std::string& in_html) {
    const std::string related = MultipartOf("related", {EntityOf("text/html", "Hi" + in_html), image});
    return MultipartOf("mixed", {MultipartOf("alternative", {"\nHi" + in_text, related}), "\nInline",
                                 EntityOf("text/plain; name=a.txt", "File"),
                                 EntityOf("message/rfc822", MultipartOf("signed", {"\nEnclosed"}))});
  };
  const auto cut = [&](const std::string& first, const std::string& second) {
    return MultipartOf("mixed", {image, "\n" + first, image, "\n" + second, image, "\n"});
  };
  const FooterCase cases[] = {
      {"usual", "Acme", usual("", ""), usual("\n\nAcme\n", html)},
      {"only one alternative has it", "Acme", MultipartOf("alternative", {"\nAcme", EntityOf("text/html", "Hi")}),
       MultipartOf("alternative", {"\nAcme", EntityOf("text/html", "Hi" + html)})},
      {"Apple's fragments", "Acme", cut("Hi", "Bye"), cut("Hi", "Bye\n\nAcme\n")},
      {"with a quotation", "Acme", cut("Hi\n> a", "> b"), cut("Hi\n\nAcme\n\n> a", "> b")},
  };
  for (const FooterCase& one : cases) ExpectFooter(one);
}

TEST(Footer, SaysWhyItIsNotAdded) {
  using enum FooterOutcome;
  const std::pair<FooterOutcome, std::string> cases[] = {
      {kPresent, "\nYes\n> > Acme\n> > Söhne, *www.acme.test\n> <http://www.acme.test/a>* Bonn\n"},
      {kPresent, EntityOf("text/html", "<i>Acme</i>&nbsp;S&ouml;hne<br>www.acme.test Bonn\n")},
      {kAdded, EntityOf("text/html", "Hi<p hidden>Acme S&ouml;hne www.acme.test Bonn</p>\n")},
      {kSigned, MultipartOf("signed", {"\nHi", EntityOf("application/pgp-signature", "x")})},
      {kSigned, MultipartOf("mixed", {MultipartOf("encrypted", {"\nx"})})},
      {kSigned, MultipartOf("mixed", {"\n", EntityOf("application/pgp-encrypted", "Version: 1")})},
      {kSigned, EntityOf("application/x-pkcs7-mime; name=smime.p7m", "AAAA\n", "base64")},
      {kSigned, "\n-----BEGIN PGP SIGNED MESSAGE-----\nHi\n"},
      {kSigned, EntityOf("text/html", "<pre>-----BEGIN PGP MESSAGE-----\nx</pre>\n")},
      {kSigned, "DKIM-Signature: v=1\n\nHi\n"},
      {kAdded, "\nWhat?\n> -----BEGIN PGP MESSAGE-----\n"},
      {kAdded, MultipartOf("mixed", {"\nHi", EntityOf("application/pkcs7-mime; name=a.p7m", "x")})},
      {kInvitation, MultipartOf("alternative", {"\nHi", EntityOf("text/calendar", "x")})},
      {kInvitation, MultipartOf("mixed", {"\nHi", EntityOf("text/calendar; method=REPLY; name=a.ics", "x")})},
      {kAdded, MultipartOf("mixed", {"\nHi", EntityOf("text/calendar; name=holidays.ics", "x")})},
      {kAdded, MultipartOf("mixed", {"\nHi", EntityOf("text/calendar; method=PUBLISH; name=fair.ics", "x")})},
      {kAdded, MultipartOf("alternative", {"\nHi", EntityOf("text/calendar; method=publish", "x")})},
      {kAdded, MultipartOf("mixed", {"\nHi", EntityOf("text/calendar", "x")})},
      {kInvitation, MultipartOf("mixed", {"\nHi", EntityOf("text/calendar; method=REQUEST", "x")})},
      {kReport, MultipartOf("report", {"\nIt was read."})},
      {kResent, "Resent-From: ann@a.test\n\nHi\n"},
      {kNoText, EntityOf("application/pdf", "x\n")},
      {kTooLarge, "\n" + std::string(FooterSurvey::kHeldBytesMax, 'x') + "\n"},
      {kAdded, MultipartOf("mixed", {"\nHi", EntityOf("image/png", std::string(FooterSurvey::kHeldBytesMax, 'x'))})},
      {kMalformed, EntityOf("text/plain", "x\n", "uuencode")},
      {kMalformed, EntityOf("text/plain", "SGk=\nmore\n", "base64")},
      {kMalformed, EntityOf("text/plain; charset=nonsense", "\xe4\n")},
      {kMalformed, EntityOf("text/html", "Hi <!-- cut off\n")},
      {kMalformed, EntityOf("text/html", "Hi<hr><!-- cut off\n")},
      {kMalformed, EntityOf("text/html", "<html><body style='display:none'>Hi</body></html>\n")},
      {kAdded, EntityOf("text/html", "<body>Hi<div style='display:none'>preview</body>\n")},
  };
  const Footer footer = FillFooter({.text = "Acme Söhne\nwww.acme.test Bonn"}, {});
  for (const auto& [outcome, message] : cases)
    EXPECT_EQ(NameOf(CheckFooter(footer, WithCrlf(message), 4096)), NameOf(outcome)) << message.substr(0, 200);
}

TEST(Footer, IsShownDespiteAStyleSheetOrIsNotAdded) {
  // "@" stands where the footer goes. Without one, no place can show it.
  const std::pair<std::string, std::string> pages[] = {
      {".Preview{display:none}", "Hi@<div class='a preview'>text"},
      {"<!-- /* } */ @import 'a.css'; b, #p {visibility: hidden} -->", "Hi@<div id=p>text"},
      {"@media (max-width:600px){td,.sm\\:gone{font-size:0}}", "Hi@<div class='sm:gone'>text"},
      {"[data-x='a,b']{opacity:0", "Hi@<div data-x='a,b'>text"},
      {"body .a > span:not(.b, .c){display:none}", "<div class=a>Hi@<span>text"},
      {".a span{display:none}", "<div class=a>Hi</div><span>text@"},
      {".a + span{display:none}", "<b class=a>Hi</b>@<span>text"},
      {"img + div{display:none!important}", "Hi<img src=a>@"},
      {"div{display:none}", "Hi@"},
      {".a{display:none}", "<div class=a style='display:block'>Hi@"},
      {".a{display:none} p::after, ::-webkit-scrollbar, p:empty{display:none}", "<p>Hi@"},
      {".a{display:none}", "Hi<p class=a>Acme</p>@"},
      {"body{display:none}", "Hi"},
      {"body.a{display:none}", "<body class=a>Hi"},
      {".a div{opacity:0}", "<body class=a>Hi"},
      {"div{visibility:hidden}", "Hi"},
      {"p{display:none}", "Hi"},
  };
  const Footer footer{.text = "Acme", .html = "<p>Acme</p>"};
  const std::string addition = "\n<div style=\"margin:1em 0;display:block!important\">\n<p>Acme</p>\n</div>\n";
  for (auto [sheet, page] : pages) {
    const auto message_with = [start = "<style>" + sheet + "</style>"](const std::string& body) {
      return WithCrlf(EntityOf("text/html", start + body + "</body>"));
    };
    const std::size_t place = page.find('@');
    const bool is_shown = place != std::string::npos;
    if (is_shown) page.erase(place, 1);
    std::string message = message_with(page);
    const std::string_view shown_as = sheet.contains("@import") ? "restyled" : "added";
    EXPECT_EQ(NameOf(CheckFooter(footer, message, 7)), is_shown ? shown_as : "malformed") << sheet;
    AddFooter(footer, &message);
    EXPECT_EQ(message, message_with(is_shown ? page.insert(place, addition) : page));
  }
}

TEST(Footer, IsReportedAsRestyledWhereStylesThatAreNotEvaluatedApplyToIt) {
  const std::pair<std::string, std::string_view> pages[] = {
      {"<link rel='Stylesheet' href=a.css>Hi", "restyled"},
      {"<style>@import url(a.css);</style>Hi", "restyled"},
      {"<style>p{color:white}</style>Hi", "restyled"},
      {"<style>.a{background:#888}</style><div class=a>Hi", "restyled"},
      {"<body bgcolor=gray>Hi", "restyled"},
      {"<font color=white>Hi", "restyled"},
      {"<div style='position:absolute;left:-999em'>Hi", "restyled"},
      {"<link rel=File-List href=a.xml>Hi", "added"},
      {"<style>.a, a:link{color:white}</style><div class=a>Hi</div>", "added"},
      {"<div style='color:white'>Hi</div>", "added"},
      {"<body style='overflow-wrap:break-word'>Hi", "added"},
  };
  const Footer footer{.text = "Acme", .html = "<p style='color:#123'>Acme</p>"};
  for (const auto& [page, outcome] : pages) {
    std::string message = WithCrlf(EntityOf("text/html", page));
    EXPECT_EQ(NameOf(CheckFooter(footer, message, 7)), outcome) << page;
    AddFooter(footer, &message);
    EXPECT_TRUE(message.contains(footer.html)) << page;
    EXPECT_EQ(NameOf(CheckFooter(footer, message, 7)), outcome == "added" ? "present" : "restyled") << page;
  }
}

TEST(Footer, HeedsAStyleSheetBelowItsPlace) {
  const std::string page = "Hi<blockquote type=cite>text</blockquote><style>div{opacity:0}</style>\n";
  EXPECT_EQ(CheckFooter(FillFooter({.text = "Acme"}, {}), WithCrlf(EntityOf("text/html", page)), 7),
            FooterOutcome::kMalformed);
}

TEST(Footer, BoundsWhatAMessageGrowsBy) {
  const Footer footer{.text = std::string(FooterSurvey::kHeldBytesMax / 2, 'x'), .html = "x"};
  EXPECT_EQ(CheckFooter(footer, "\r\nHi\r\n", 4096), FooterOutcome::kAdded);
  EXPECT_EQ(CheckFooter(footer, WithCrlf(MultipartOf("alternative", {"\nHi", "\nHi"})), 4096),
            FooterOutcome::kTooLarge);
}

std::string RandomFooterEntity(base::Random* random, int depth) {
  const auto one_of = [random](std::initializer_list<const char*> texts) -> std::string {
    return texts.begin()[random->Below(texts.size())];
  };
  if (depth < 3 && random->OneIn(2)) {
    return MultipartOf(std::array{"mixed", "alternative", "related"}.at(static_cast<std::size_t>(depth)),
                       {RandomFooterEntity(random, depth + 1), RandomFooterEntity(random, depth + 1)});
  }
  std::string body;
  for (std::uint64_t left = random->Below(12); left > 0; --left) {
    body += one_of({"Hi", " ", "\n", "\n", "\n> a", "ä", "\xe4", "=\n", "=C3=A4", "=0A", "=", "<p>", "</body>", "<br>",
                    "<blockquote type=cite>", "\nFrom: a\nSubject: b\n", "\n-- \n", "\x1b$B$\"\x1b(B"});
  }
  const std::string encoding = one_of({"", "8bit", "quoted-printable", "base64"});
  return EntityOf(one_of({"text/plain", "text/plain; format=flowed", "text/html", "image/png"}) + "; charset=" +
                      one_of({"us-ascii", "utf-8", "iso-8859-1", "iso-2022-jp", "shift_jis", "utf-16", "unknown"}),
                  encoding == "base64" ? base::EncodeBase64(body) : body, encoding);
}

TEST(Footer, OnlyInsertsIntoRandomMessages) {
  constexpr int kMessages = 3000;
  base::Random random(base::SeedOfTest());
  int added = 0;
  for (int i = 0; i < kMessages; ++i) {
    const Footer footer = FillFooter({.text = random.OneIn(2) ? "Acme" : "Acme Söhne\n--mixed"}, {});
    const std::string message = WithCrlf(RandomFooterEntity(&random, 0));
    added += CheckFooter(footer, message, 1 + random.Below(50)) == FooterOutcome::kAdded ? 1 : 0;
  }
  EXPECT_GT(added, kMessages / 3);
}

}  // namespace
}  // namespace mail
