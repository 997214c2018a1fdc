#include "filter/learn/text/domains.h"

#include <string>
#include <string_view>
#include <utility>

#include <gtest/gtest.h>

namespace filter::learn {
namespace {

TEST(Domains, AreThoseOfAddressesWithoutTheirHosts) {
  const std::pair<std::string_view, std::string_view> cases[] = {
      {"Ann <ann@Shop.test>", "shop.test"},
      {"<1.2@mx1.mail.shop.test.>, bob@other.test", "shop.test"},
      {"ann@mail.shop.co.uk", "shop.co.uk"},
      {"ann@co.uk", "co.uk"},
      {"ann@localhost", "localhost"},
      {"ann@.", ""},
      {"ann@", ""},
      {"undisclosed recipients:;", ""},
  };
  for (const auto& [field, domain] : cases) EXPECT_EQ(DomainIn(field), domain) << field;
}

TEST(Domains, TiesTellWhatBelongsTogetherAndNotWhoseItIs) {
  const auto ties = [](const std::string& from, const std::string& reply_to, const std::string& host,
                       const std::string& link) {
    return FindDomainTies(ReadMail("Received: from mx." + host + "\nFrom: a@" + from + "\nReply-To: b@" + reply_to +
                                   "\n\nSee https://www." + link + "/\n"));
  };
  const auto all_one = ties("a.test", "a.test", "a.test", "a.test");
  EXPECT_EQ(ties("b.test", "news.b.test", "b.test", "b.test"), all_one);
  EXPECT_NE(ties("a.test", "b.test", "a.test", "a.test"), all_one);
  EXPECT_NE(ties("a.test", "a.test", "b.test", "a.test"), all_one);
  EXPECT_NE(ties("a.test", "a.test", "a.test", "b.test"), all_one);
}

}  // namespace
}  // namespace filter::learn
