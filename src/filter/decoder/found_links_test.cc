#include "filter/decoder/found_links.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "mail/text/charset.h"

namespace filter::decoder {
namespace {

TEST(FoundLinks, OfQrCodesAreOnlyWhatACameraWouldOpen) {
  const struct {
    std::string code;
    std::string lines;
  } cases[] = {
      {"HTTPS://A.TEST/X", "ha.test HTTPS://A.TEST/X\n"},
      {"login.a.test/#ann@b.test", "hlogin.a.test https://login.a.test/#ann@b.test\n"},
      {"BEGIN:VCARD\nURL:https://a.test/\nEND:VCARD", "ha.test https://a.test/\n"},
      {"BCD\n002\n1\nSCT\n\nSteel Ltd.\nDE02120300000000202051\nEUR184.00", ""},
      {"upi://pay?pa=shop@bank&am=184.00", ""},
      {"WIFI:T:WPA;S:guests;P:a.secret;;", ""},
      {"4711.0815", ""},
      {"eyJhbGciOi.eyJzdWIi.abc", ""},
  };
  for (const auto& [code, lines] : cases) EXPECT_EQ(LinesOfQrCodes({&code, 1}), lines) << code;
}

TEST(FoundLinks, KeepTheirHostBehindAnyPadding) {
  const std::string url = "https://" + std::string(100'000, 'u') + "@a.test/";
  const std::vector<learn::Url> links =
      ParseLinkLines(LinesOfAnnotations("Page  Type          URL\n   1  Annotation    " + url + "\n") +
                     LinesOfText("www.b.test\fNext"));
  ASSERT_EQ(links.size(), 2u);
  EXPECT_EQ(links[0].host, "a.test");
  EXPECT_FALSE(links[0].is_in_text);
  EXPECT_EQ(links[1].host, "www.b.test");
  EXPECT_TRUE(links[1].is_in_text);
}

TEST(FoundLinks, AreBoundedAndValidWhateverTheDecoderWrites) {
  EXPECT_TRUE(ParseLinkLines("\n \nh \nnospace\nha.test https://a.te").empty());
  std::string lines;
  for (int i = 0; i < 1000; ++i) lines += "h\xff.test \xc3\n";
  const std::vector<learn::Url> links = ParseLinkLines(lines);
  ASSERT_EQ(links.size(), 300u);
  EXPECT_TRUE(mail::IsValidUtf8(links.front().host + links.front().url));
}

}  // namespace
}  // namespace filter::decoder
