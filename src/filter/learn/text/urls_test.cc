#include "filter/learn/text/urls.h"

#include <utility>

#include <gtest/gtest.h>

namespace filter::learn {
namespace {

TEST(FindUrls, FindsAddressesInText) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"", ""},
      {"no address: at all", ""},
      {"see https://a.test/b, or http://c.test.", "https://a.test/b\nhttp://c.test\n"},
      {"<https://a.test/b>(www.c.test)", "https://a.test/b\nwww.c.test\n"},
      {"at:https://a.test", "https://a.test\n"},
      {"://", "://\n"},
      {"a.test/b", ""},
      {"WWW.a.test awww.b.test www. http://www.c.test:8/d://e www.f.test",
       "WWW.a.test\nhttp://www.c.test:8/d://e\nwww.f.test\n"},
  };
  for (const auto& [text, urls] : rows) {
    std::string found;
    for (const std::string_view url : FindUrls(text)) (found += url) += '\n';
    EXPECT_EQ(found, urls) << text;
  }
}

TEST(MakeUrl, FindsTheHostThatABrowserWouldAsk) {
  const std::pair<std::string, std::string_view> rows[] = {
      {"https://Shop.Test/a@b", "shop.test"},
      {" HTTP://shop.test.:8080?x", "shop.test"},
      {"http://bank.test@other.test/", "other.test"},
      {"http://" + std::string(5000, 'x') + "@other.test/", "other.test"},
      {"https:\\\\other.test\\bank.test", "other.test"},
      {"https:other.test", "other.test"},
      {"//other.test#a", "other.test"},
      {"www.shop.test/a", "www.shop.test"},
      {"http://%73hop%2etest%", "shop.test%"},
      {"http://sh\r\nop.test", "shop.test"},
      {"http://[2001:db8::1]/", "[2001:db8::1]"},
      {"http://[2001:db8::1]:80/", "[2001:db8::1]"},
      {"mailto:ann@shop.test", ""},
      {"cid:picture", ""},
      {"#top", ""},
      {"http://", ""},
  };
  for (const auto& [url, host] : rows) EXPECT_EQ(MakeUrl(url).host, host) << url;
}

}  // namespace
}  // namespace filter::learn
