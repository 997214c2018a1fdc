#include "net/url.h"

#include <string>
#include <utility>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace net {
namespace {

TEST(ParseUrl, SplitsItIntoSchemeHostPortAndPath) {
  const std::pair<const char*, const char*> cases[] = {
      {"HTTPS://id.example.test", "https|id.example.test|0|"},
      {"ldap://[::1]:389/", "ldap|::1|389|/"},
      {"https://10.0.0.1:8443/a%20b?c=d", "https|10.0.0.1|8443|/a%20b?c=d"},
      {"https://id.example.test?tenant=1", "https|id.example.test|0|/?tenant=1"},
      {"postgresql:///mail", "postgresql||0|/mail"},
      {"mysql://db_1/mail", "mysql|db_1|0|/mail"}};
  for (const auto& [text, parts] : cases) {
    const base::Result<Url> url = ParseUrl(text);
    ASSERT_TRUE(url) << text;
    EXPECT_EQ(fmt::format("{}|{}|{}|{}", url->scheme, url->host, url->port, url->path), parts);
  }
}

TEST(ParseUrl, RefusesCredentialsBadPortsAndOtherText) {
  for (const char* text :
       {"", "example.test", "mailto:a@example.test", "://x", "https://a b/", "https://x/\r\n", "https://user:secret@x/",
        "https://x:0/", "https://x:/", "https://x:65536/", "https://x:70000/", "https://x:655370/", "https://x:y/"}) {
    EXPECT_FALSE(ParseUrl(text)) << text;
  }
}

}  // namespace
}  // namespace net
