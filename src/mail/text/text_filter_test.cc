#include "mail/text/text_filter.h"

#include <string>

#include <gtest/gtest.h>

namespace mail {
namespace {

std::string WithPart(const std::string& part) {
  return "Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\nan order\r\n--b\r\n" + part + "\r\n--b--\r\n";
}

std::string Repeated(const std::string& text, int times) {
  std::string all;
  while (times-- > 0) all += text;
  return all;
}

TEST(TextFilter, SeeksOtherLettersThanThoseOfAscii) {
  TextFilter text_filter;
  text_filter.Add("\xd0\xb4\xd0\xb0", true);
  EXPECT_FALSE(text_filter.RulesOut("Content-Type: text/plain; charset=koi8-r\r\n\r\n\xe4\xe1"));
  EXPECT_TRUE(text_filter.RulesOut("Content-Type: text/plain; charset=koi8-r\r\n\r\n\xee\xe5\xf4"));
}

TEST(TextFilter, RulesOutOnlyWhatHasNoneOfTheTexts) {
  const struct {
    const char* what;
    std::string message;
    bool in_header;
    bool is_ruled_out;
  } rows[] = {
      {"none", "Subject: an order\r\n\r\nfor you", true, true},
      {"the first", "\r\nan invoice", false, false},
      {"the second", "\r\na budget", false, false},
      {"in the header", "Subject: an invoice\r\n\r\nfor you", true, false},
      {"in a header that does not count", "Subject: an invoice\r\n\r\nfor you", false, true},
      {"in the header of a part", WithPart("Content-Description: invoice\r\n\r\nfor you"), false, false},
      {"encoded in a part", WithPart("Content-Transfer-Encoding: base64\r\n\r\naW52b2ljZQ=="), false, false},
      {"none in an encoded part", WithPart("Content-Transfer-Encoding: base64\r\n\r\nb3JkZXI="), false, true},
      {"over a soft line break", "Content-Transfer-Encoding: quoted-printable\r\n\r\nINV=\r\nOICE", false, false},
      {"none in other letters", "Subject: =?utf-8?B?b3JkZXI=?=\r\n\r\nf\xc3\xbcr dich", true, true},
      {"in an encoded word", "To: you\r\nSubject: =?utf-8?B?aW52b2ljZQ==?=\r\n\r\nfor you", true, false},
      {"too many encoded words", "Subject:" + Repeated(" =?utf-8?q?x?=", 100) + "\r\n\r\nfor you", true, false},
      {"in a part that is no text", WithPart("Content-Type: image/png\r\n\r\ninvoice"), false, true},
      {"perhaps in a wrapper", WithPart("Content-Type: application/ms-tnef\r\n\r\nfor you"), false, false},
      {"too long for a look", "\r\n" + std::string(100'000, 'x'), false, false},
  };
  for (const auto& row : rows) {
    TextFilter text_filter;
    text_filter.Add("invoice", row.in_header);
    text_filter.Add("budget", row.in_header);
    EXPECT_EQ(text_filter.RulesOut(row.message), row.is_ruled_out) << row.what;
  }
}

}  // namespace
}  // namespace mail
