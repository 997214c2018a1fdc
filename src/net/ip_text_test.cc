#include "net/ip_text.h"

#include <gtest/gtest.h>

namespace net {
namespace {

TEST(IpText, RefusesAllButAWholeAddress) {
  for (const char* text : {"", "192.0.2", "192.0.2.256", "192.0.2.01", " 192.0.2.1", "192.0.2.0/24", "[::1]", "1::2::3",
                           "fe80::1%lo", "2001:db8::1%any text"}) {
    EXPECT_FALSE(IsIpAddress(text)) << text;
  }
  EXPECT_FALSE(IsIpAddress(std::string("192.0.2.1") + '\0' + "x"));
}

TEST(IpText, ReadsAMappedAddressAsIpv4OrAsWritten) {
  EXPECT_EQ(ParseIpAddress("::ffff:192.0.2.1").value().to_string(), "192.0.2.1");
  EXPECT_EQ(ParseIpAddressAsWritten("::ffff:192.0.2.1").value().to_string(), "::ffff:192.0.2.1");
}

TEST(IpText, ANetworkHasOnlyAddressesOfItsVersionAndPrefix) {
  const struct {
    const char* address;
    const char* network;
    int bits;
    bool expected;
  } rows[] = {
      {"192.0.2.127", "192.0.2.1", 25, true},       {"192.0.2.128", "192.0.2.1", 25, false},
      {"203.0.113.1", "192.0.2.1", 0, true},        {"2001:db8:7fff::1", "2001:db8::", 33, true},
      {"2001:db8:8000::", "2001:db8::", 33, false}, {"192.0.2.1", "::", 0, false},
      {"192.0.2.1", "2001:db8::1", 128, false},
  };
  for (const auto& row : rows) {
    EXPECT_EQ(IsInNetwork(ParseIpAddress(row.address).value(), ParseIpAddress(row.network).value(), row.bits),
              row.expected)
        << row.address << " in " << row.network << "/" << row.bits;
  }
}

}  // namespace
}  // namespace net
