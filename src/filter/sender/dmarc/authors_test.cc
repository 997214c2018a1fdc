#include "filter/sender/dmarc/authors.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace filter::sender {
namespace {

TEST(Authors, AreTheDomainsOfAllFromFields) {
  struct {
    std::string_view header;
    std::vector<std::string> domains;
    std::size_t fields;
  } const cases[] = {
      {"From: Ann <ann@Example.test>\r\n", {"example.test"}, 1},
      {"from : ann@example.test.\r\n", {"example.test"}, 1},
      {"From: a@one.test, b@two.test,\r\n c@ONE.test\r\n", {"one.test", "two.test"}, 1},
      {"From: a@one.test\r\nTo: x@x.test\r\nFROM: b@two.test\r\n\r\nFrom: c@body.test\r\n",
       {"one.test", "two.test"},
       2},
      {"From: \"x@quoted.test\" <a@one.test> (b@comment.test)\r\n", {"one.test"}, 1},
      {"From: Friends: a@one.test, b@two.test;\r\n", {"one.test", "two.test"}, 1},
      {"From: a@b\xc3\xbc"
       "cher.test\r\n",
       {"xn--bcher-kva.test"},
       1},
      {"From: a@_odd.test\r\n", {"_odd.test"}, 1},
      {"From: a@[192.0.2.1], root, undisclosed:;\r\n", {}, 1},
      {"To: x@x.test\r\n", {}, 0},
  };
  for (const auto& test : cases) {
    const Authors authors = FindAuthors(test.header);
    EXPECT_EQ(authors.domains, test.domains) << test.header;
    EXPECT_EQ(authors.fields, test.fields) << test.header;
    EXPECT_FALSE(authors.is_cut);
  }
}

TEST(Authors, AreCutWhenThereAreTooMany) {
  std::string header = "From: a@0.test";
  for (std::size_t i = 1; i < kAuthorDomainsMax; ++i) header += fmt::format(", a@{}.test", i);
  EXPECT_FALSE(FindAuthors(header + "\r\n").is_cut);
  const Authors authors = FindAuthors(header + ", a@more.test\r\n");
  EXPECT_TRUE(authors.is_cut);
  EXPECT_EQ(authors.domains.size(), kAuthorDomainsMax);
  std::string fields;
  for (int i = 0; i < 100; ++i) fields += "From: a@one.test\r\n";
  EXPECT_TRUE(FindAuthors(fields).is_cut);
}

}  // namespace
}  // namespace filter::sender
