#include "jmap/mime/header_forms.h"

#include <boost/json/parse.hpp>
#include <gtest/gtest.h>

#include "jmap/mime/mail_text.h"

namespace jmap {
namespace {

using namespace std::string_view_literals;
using FormRow = std::pair<std::string_view, std::string_view>;

void ExpectForm(std::string_view form, std::initializer_list<FormRow> rows) {
  const HeaderProperty property = ParseHeaderProperty("header:x:as" + std::string(form)).value();
  for (const auto& [body, expected] : rows) {
    EXPECT_EQ(HeaderValue("X:" + std::string(body) + "\r\n\r\n", property), json::parse(expected)) << body;
  }
}

TEST(HeaderForms, RawKeepsFoldingAndIsValidUtf8) {
  ExpectForm("Raw", {{" a\r\n\tb ", R"(" a\r\n\tb ")"}, {"a\0b"sv, R"("ab")"}, {"\xe4 😀", R"("\ufffd 😀")"}});
}

TEST(HeaderForms, TextDecodesOnlyWellPlacedWords) {
  const FormRow rows[] = {
      {"  a\r\n\t b ", "a\t b "},
      {" =?utf-8?q?a_b?= \r\n =?UTF-8*de?B?w6Q=?= c", "a bä c"},
      {"=?utf-8?q?=C3?= =?utf-8?q?=A4?=", "ä"},
      {"=?iso-2022-jp?B?GyRCRWwbKEI=?= =?iso-2022-jp?B?GyRCNX4bKEI=?=", "東京"},
      {"=?iso-8859-1?q?=80?= =?gb2312?b?6UY=?=", "€镕"},
      {"=?utf-8?q?a=00=0D=0A=1Bb?=", "ab"},
      {"=?utf-8?q?=FF?=", "\ufffd"},
      {"=?ANSI_X3.4-1968?q?a_b?=", "a b"},
      {"x=?utf-8?q?a?=", "x=?utf-8?q?a?="},
      {"=?utf-8?q?a?=x", "=?utf-8?q?a?=x"},
      {"=?utf-8?q?a b?=", "=?utf-8?q?a b?="},
      {"=?nothing?q?a?= =?utf-8?x?a?= =?=", "=?nothing?q?a?= =?utf-8?x?a?= =?="},
      {"a\u0308 =?utf-8?q?o=CC=88?=", "ä ö"},
  };
  for (const auto& [body, text] : rows) EXPECT_EQ(HeaderText(body), text) << body;
}

TEST(HeaderForms, LenientTextDecodesMisplacedWordsButNothingTwice) {
  const FormRow rows[] = {
      {" =?utf-8?B?w6Q=?=. Then\r\n\tmore", "ä. Then more"},
      {"x=?utf-8?q?a=CC=88?=y", "xäy"},
      {"=?big5?Q?=A4H - (10=A4H)?=", "人 - (10人)"},
      {"x=?utf-8?q?a=0D=0A=1Bb?=", "xab"},
      {"Gr\xfc\xdf Gott", "Grüß Gott"},
      {"=?gb2312?b?6UY=?=", "镕"},
      {"=?utf-8?q?=3D=3Futf-8=3Fq=3Fa=3F=3D?=", "=?utf-8?q?a?="},
      {"is 1+1=?", "is 1+1=?"},
  };
  for (const auto& [body, text] : rows) EXPECT_EQ(HeaderText(body, TextRules::kLenient), text) << body;
  const EmailAddress address = HeaderAddresses("=?utf-8?q?J=C3=B6?=rg <j@x.test>", TextRules::kLenient).at(0);
  EXPECT_EQ(address.name, "Jörg");
}

TEST(HeaderForms, AddressesAreReadWithBestEffort) {
  ExpectForm("Addresses", {{"", "[]"},
                           {" a@x.test (Ann)", R"([{"name":"Ann","email":"a@x.test"}])"},
                           {R"( " A \"B\" " <"a b"@x.test>)", R"([{"name":"A \"B\"","email":"\"a b\"@x.test"}])"},
                           {" \"=?utf-8?q?J=C3=B6?=\" <jö@例.test>", R"([{"name":"Jö","email":"jö@例.test"}])"},
                           {" root, Nobody <>", R"([{"name":null,"email":"root"},{"name":"Nobody","email":""}])"},
                           {" =?utf-8?q?A_=3Ca=40x=3E?=", R"([{"name":"A <a@x>","email":""}])"},
                           {" undisclosed-recipients:;", "[]"}});
}

TEST(HeaderForms, AddressesOutsideOfGroupsAreCollected) {
  ExpectForm("GroupedAddresses", {{" a@x, b@x, =?utf-8?q?G=C3=A4?= : c@x; Empty:; d@x", R"([
      {"name":null,"addresses":[{"name":null,"email":"a@x"},{"name":null,"email":"b@x"}]},
      {"name":"Gä","addresses":[{"name":null,"email":"c@x"}]},
      {"name":"Empty","addresses":[]},
      {"name":null,"addresses":[{"name":null,"email":"d@x"}]}])"}});
}

TEST(HeaderForms, MessageIdsDatesAndUrlsAreNullIfThereAreNone) {
  ExpectForm("MessageIds", {{" <a@x> (from <b@x>)\r\n <c\r\n @x>", R"(["a@x","c@x"])"},
                            {" Your note of \"<b@x>\" <a@x>", R"(["a@x"])"},
                            {" a@x", "null"},
                            {" <> <a@x", "null"}});
  ExpectForm("Date", {{" Thu, 30 Oct 2014 14:12:00 +0800", R"("2014-10-30T14:12:00+08:00")"},
                      {" 1 Jan 99 00:00 EST", R"("1999-01-01T00:00:00-05:00")"},
                      {" 1 Jan 2020 00:00:01 -0000", R"("2020-01-01T00:00:01Z")"},
                      {" 1 Jan 2020 00:00:01 +9900", "null"},
                      {" yesterday", "null"}});
  ExpectForm("URLs", {{" <mailto:a@x> (mail), (web) <https://x/\r\n (a)>", R"j(["mailto:a@x","https://x/(a)"])j"},
                      {" <mailto:a@x>, see <https://x>", R"(["mailto:a@x"])"},
                      {" NO (closed)", "null"}});
}

TEST(HeaderForms, TheLastInstanceCountsUnlessAllAreAskedFor) {
  const auto value = [](std::string_view name) {
    return HeaderValue("Subject: a\r\nrubbish\r\nSUBJECT:b\r\n\r\nSubject: c\r\n",
                       ParseEmailHeaderProperty(name).value());
  };
  EXPECT_EQ(value("subject"), "b");
  EXPECT_EQ(value("header:sUbject:all"), json::parse(R"([" a","b"])"));
  EXPECT_EQ(value("to"), nullptr);
  EXPECT_EQ(value("header:To:asAddresses:all"), json::array());
  EXPECT_EQ(HeaderList("A: 1\r\nrubbish\r\n\r\n"), json::parse(R"([{"name":"A","value":" 1"}])"));
}

TEST(HeaderForms, MalformedNamesAndForbiddenFormsAreRefused) {
  for (const std::string_view name :
       {"", "From", "header:", "header::all", "header:a b", "header:ä", "header:X:", "header:X::all", "header:X:asraw",
        "header:X:all:asText", "header:X:asText:", "header:X:all:all", "header:From:asDate", "header:subject:asURLs",
        "header:Received:asDate", "header:List-Post:asMessageIds", "header:Date:asGroupedAddresses"}) {
    EXPECT_FALSE(ParseEmailHeaderProperty(name).has_value()) << name;
  }
  for (const std::string_view name :
       {"header:Received:asRaw:all", "header:List-Id:asText", "header:all:all", "header:resent-to:asGroupedAddresses",
        "header:List-Post:asText", "header:To:asText"}) {
    EXPECT_TRUE(ParseHeaderProperty(name).has_value()) << name;
  }
  EXPECT_FALSE(ParseHeaderProperty("from").has_value());
}

}  // namespace
}  // namespace jmap
