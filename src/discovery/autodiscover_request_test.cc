#include "discovery/autodiscover_request.h"

#include <string>

#include <gtest/gtest.h>

#include "base/markup.h"
#include "base/random.h"
#include "base/seed_testing.h"

namespace discovery {
namespace {

std::string RequestWith(const std::string& content) {
  return "<Autodiscover><Request><EMailAddress>" + content + "</EMailAddress></Request></Autodiscover>";
}

TEST(AutodiscoverRequest, IsReadInEachFormThatXmlAllows) {
  const struct {
    std::string xml;
    AutodiscoverRequest expected;
  } cases[] = {
      {"<?xml version=\"1.0\" encoding=\"utf-8\"?>\r\n<Autodiscover xmlns=\"http://schemas.microsoft.com/exchange/"
       "autodiscover/outlook/requestschema/2006\">\r\n<Request>\r\n<EMailAddress>\r\n a@b.test </EMailAddress>"
       "<AcceptableResponseSchema>schema</AcceptableResponseSchema></Request></Autodiscover>",
       {"a@b.test", "schema"}},
      {"\xef\xbb\xbf<?xml version=\"1.0\"?>" + RequestWith("jörg@b.test"), {"jörg@b.test", ""}},
      {"<?xml version=\"1.0\" encoding=\"utf-16\"?>" + RequestWith("a@b.test"), {"a@b.test", ""}},
      {"<a:Autodiscover xmlns:a='urn:x'><a:Request><a:EmailAddress>a@b.test</a:EmailAddress></a:Request>"
       "</a:Autodiscover>",
       {"a@b.test", ""}},
      {RequestWith("r&amp;d&#64;<!-- no --><![CDATA[b.test]]>"), {"r&d@b.test", ""}},
  };
  for (const auto& [xml, expected] : cases) EXPECT_EQ(ParseAutodiscoverRequest(xml), expected) << xml;
}

TEST(AutodiscoverRequest, IsRejectedWithoutAnAddressOrWithADtd) {
  const std::string cases[] = {
      "",
      "a@b.test",
      "<Autodiscover/>",
      "<Request><EMailAddress>a@b.test</EMailAddress></Request>",
      RequestWith(" "),
      RequestWith("a@b.test") + "<more/>",
      RequestWith("\xff@b.test"),
      RequestWith("&unknown;@b.test"),
      RequestWith("a@b.test") + std::string(kAutodiscoverRequestBytesMax, ' '),
      "<!DOCTYPE Autodiscover>" + RequestWith("a@b.test"),
      "<!DOCTYPE Autodiscover [<!ENTITY name 'a'>]>" + RequestWith("&name;@b.test"),
      "<!DOCTYPE Autodiscover SYSTEM 'absent.dtd'>" + RequestWith("a@b.test"),
  };
  for (const std::string& xml : cases) EXPECT_EQ(ParseAutodiscoverRequest(xml), std::nullopt) << xml;
}

TEST(AutodiscoverRequest, GivesBackAnyTextThatWasEscaped) {
  const std::uint64_t seed = base::SeedOfTest();
  base::Random random(seed);
  for (int round = 0; round < 300; ++round) {
    std::string text(1 + random.Below(40), ' ');
    for (char& c : text) c = static_cast<char>('!' + random.Below('~' - '!' + 1));
    EXPECT_EQ(ParseAutodiscoverRequest(RequestWith(base::EscapeMarkup(text))), (AutodiscoverRequest{text, ""}))
        << "seed " << seed;
  }
}

TEST(AutodiscoverRequest, WritesNothingToTheLogWhateverItsBytes) {
  const std::uint64_t seed = base::SeedOfTest();
  base::Random random(seed);
  // The beginnings by which libxml2 would choose a converter: UTF-16, UCS-4, EBCDIC, and a declared encoding.
  const std::string beginnings[] = {"",
                                    "\xff\xfe",
                                    std::string("\0\0\0<", 4),
                                    "\x4c\x6f\xa7\x94",
                                    "<?xml version=\"1.0\" encoding=\"Shift_JIS\"?>",
                                    "<a xml:id='1' xml:lang='-'>"};
  testing::internal::CaptureStderr();
  for (int round = 0; round < 2000; ++round) {
    std::string xml = beginnings[round % std::size(beginnings)] + RequestWith("a@b.test");
    for (int change = 0; change < 3; ++change) xml[random.Below(xml.size())] = static_cast<char>(random.Next());
    ParseAutodiscoverRequest(xml);
  }
  EXPECT_EQ(testing::internal::GetCapturedStderr(), "") << "seed " << seed;
}

}  // namespace
}  // namespace discovery
