#include "net/http/headers.h"

#include <gtest/gtest.h>

namespace net::http {
namespace {

TEST(HttpHeaders, AreFoundAndReplacedWhateverTheCaseOfTheirNames) {
  Headers headers{{"Rcpt", "a"}, {"From", "b"}, {"RCPT", "c"}};
  EXPECT_EQ(headers.Get("rcpt"), "a");
  EXPECT_EQ(headers.Count("rcpt"), 2u);
  EXPECT_EQ(headers.Get("Helo"), "");
  headers.Set("rcpt", "d");
  EXPECT_TRUE(headers == (Headers{{"From", "b"}, {"rcpt", "d"}}));
}

TEST(HttpHeaders, ACookieIsFoundAmongOthers) {
  const struct {
    std::string field;
    std::string value;
  } rows[] = {{"", ""},          {"a", ""},         {"a=", ""},          {"a=1", "1"},         {"b=2; a=1", "1"},
              {"a=1; a=2", "1"}, {"ba=2;a=1", "1"}, {"ab=2; b=a=3", ""}, {"; ;a=1=2;", "1=2"}, {"A=1", ""}};
  for (const auto& row : rows) EXPECT_EQ(FindCookie(row.field, "a"), row.value) << row.field;
}

}  // namespace
}  // namespace net::http
