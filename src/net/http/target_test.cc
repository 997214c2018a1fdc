#include "net/http/target.h"

#include <gtest/gtest.h>

#include "base/hex.h"

namespace net::http {
namespace {

TEST(HttpTarget, HasItsPathWithoutHostAndQuery) {
  const std::pair<std::string_view, std::string_view> rows[] = {{"/a/b", "/a/b"},
                                                                {"/a?b=/c", "/a"},
                                                                {"/a%2Fb", "/a%2Fb"},
                                                                {"http://node", "/"},
                                                                {"http://node:80/a?b", "/a"},
                                                                {"HTTPS://node/a", "/a"},
                                                                {"http://node?a=/b", "/"},
                                                                {"*", "*"}};
  for (const auto& [target, path] : rows) EXPECT_EQ(PathOf(target), path) << target;
}

TEST(HttpTarget, ParametersAreReadByTheTable) {
  const struct {
    std::string target;
    Parameters parameters;
  } rows[] = {{"/queue", {}},
              {"/queue?", {}},
              {"/queue?a", {{"a", ""}}},
              {"/queue?a=", {{"a", ""}}},
              {"/queue?a=1&b=2", {{"a", "1"}, {"b", "2"}}},
              {"/queue?&&a=1&&", {{"a", "1"}}},
              {"/queue?a=b=c", {{"a", "b=c"}}},
              {"/queue?a=x+y%20z", {{"a", "x y z"}}},
              {"/queue?a=%zz%4", {{"a", "%zz%4"}}},
              {"/queue?a=%41%", {{"a", "A%"}}},
              {"/queue?%61=%00", {{"a", std::string(1, '\0')}}},
              {"/queue?a=1#b=2", {{"a", "1"}}},
              {"/queue?a&b&c&d", {{"a", ""}, {"b", ""}, {"c", ""}}}};
  for (const auto& row : rows) EXPECT_EQ(ParseQuery(row.target, 3), row.parameters) << row.target;
  for (int c = 0; c < 256; ++c) {
    const std::string text(3, static_cast<char>(c));
    EXPECT_EQ(ParseQuery("?a=" + base::PercentEncode(text), 1), (Parameters{{"a", text}}));
  }
}

}  // namespace
}  // namespace net::http
