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

}  // namespace
}  // namespace net::http
