#include "auth/sasl_messages.h"

#include <string>
#include <string_view>

#include <gtest/gtest.h>

namespace auth {
namespace {

using namespace std::string_literals;

std::string ShowBearer(const base::Result<BearerCredentials>& parsed) {
  return parsed ? parsed->address + "/" + parsed->token : "error";
}

TEST(ParsePlain, TakesWhatRfc4616Says) {
  const struct {
    std::string message;
    std::string expected;
  } rows[] = {
      {"\0alice@example.test\0secret"s, "/alice@example.test/secret"},
      {"alice\0alice\0secret"s, "/alice/secret"},
      {"bob\0alice\0secret"s, "bob/alice/secret"},
      {"alice\0secret"s, "error"},
      {"\0\0secret"s, "error"},
      {"\0alice\0"s, "error"},
      {"\0alice\0se\0cret"s, "error"},
      {"", "error"},
      {"\0"s, "error"},
      {"\0\0"s, "error"},
  };
  for (const auto& row : rows) {
    const auto parsed = ParsePlain(row.message);
    EXPECT_EQ(parsed ? parsed->acts_as + "/" + parsed->address + "/" + parsed->password : "error", row.expected);
  }
}

TEST(ParseOauthBearer, TakesWhatRfc7628Says) {
  EXPECT_EQ(ShowBearer(ParseOauthBearer("n,a=ann@a.test,\1host=mx\1port=143\1auth=Bearer t.k-n\1\1")),
            "ann@a.test/t.k-n");
  EXPECT_EQ(ShowBearer(ParseOauthBearer("n,,\1auth=bearer token\1\1")), "/token");
  for (const std::string_view bad : {"", "\1", "n,,\1\1", "n,,\1auth=Bearer \1\1", "n,,\1auth=Basic token\1\1",
                                     "p=tls-unique,,\1auth=Bearer token\1\1"}) {
    EXPECT_EQ(ShowBearer(ParseOauthBearer(bad)), "error") << bad;
  }
}

TEST(ParseXoauth2, TakesAUserAndAToken) {
  EXPECT_EQ(ShowBearer(ParseXoauth2("user=ann@a.test\1auth=Bearer token\1\1")), "ann@a.test/token");
  EXPECT_EQ(ShowBearer(ParseXoauth2("user=ann@a.test\1\1")), "error");
}

}  // namespace
}  // namespace auth
