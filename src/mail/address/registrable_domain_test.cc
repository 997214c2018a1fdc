#include "mail/address/registrable_domain.h"

#include <utility>

#include <gtest/gtest.h>

namespace mail {
namespace {

TEST(RegistrableDomain, IsWhatSomebodyHasRegistered) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"mail.Example.COM", "example.com"},
      {"a.b.example.co.uk.", "example.co.uk"},
      {"www.ann.github.io", "ann.github.io"},
      {"a.shop.test", "shop.test"},
      {"co.uk", ""},
      {"localhost", ""},
      {"192.0.2.1", ""},
      {"[2001:db8::1]", ""},
      {"", ""},
  };
  for (const auto& [host, domain] : rows) EXPECT_EQ(RegistrableDomain(host), domain) << host;
}

TEST(HasPublicTopLevelDomain, KnowsTheTopLevelDomainsOfTheInternet) {
  for (const char* host :
       {"example.com", "a.example.DE.", "example.co.za", "example.com.np", "example.xn--p1ai", "a.рф"}) {
    EXPECT_TRUE(HasPublicTopLevelDomain(host)) << host;
  }
  for (const char* host : {"example.qqzx", "localhost", "192.0.2.1", ""})
    EXPECT_FALSE(HasPublicTopLevelDomain(host)) << host;
}

}  // namespace
}  // namespace mail
