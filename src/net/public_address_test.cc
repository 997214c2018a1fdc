#include "net/public_address.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace net {
namespace {

TEST(SafeDestination, RefusesPrivateAndSpecialAddressesInEveryNotation) {
  for (const std::string v4 :
       {"0.0.0.0",     "0.1.2.3",         "10.0.0.1",       "100.64.0.1", "100.127.255.255", "127.0.0.1",
        "127.255.0.3", "169.254.169.254", "168.63.129.16",  "172.16.0.1", "172.31.255.255",  "192.0.0.192",
        "192.0.2.1",   "192.88.99.1",     "192.168.1.1",    "198.18.0.1", "198.19.255.255",  "198.51.100.1",
        "203.0.113.1", "224.0.0.1",       "255.255.255.255"}) {
    for (const std::string prefix : {"", "::ffff:", "64:ff9b::", "::"}) {
      EXPECT_FALSE(IsSafeDestination(prefix + v4, {})) << prefix << v4;
    }
  }
  for (const char* ip : {"::", "::1", "fe80::1", "fe80::1%1", "fec0::1", "fc00::1", "fd00:ec2::254", "ff02::1",
                         "100::1", "64:ff9b:1::b00:1", "::ffff:0:b00:1", "2001::1", "2001:1ff::1", "2001:db8::1",
                         "2002:a00:1::1", "3fff::1", "2a00::1%1"}) {
    EXPECT_FALSE(IsSafeDestination(ip, {})) << ip;
  }
}

TEST(SafeDestination, RefusesWhatIsNoAddress) {
  for (const char* text : {"", "example.org", "11.1", "0x0b.0.0.1", "184549377", "[2a00::1]", "11.0.0.1 "}) {
    EXPECT_FALSE(IsSafeDestination(text, {})) << text;
  }
}

TEST(SafeDestination, AllowsTheNeighboursOfThoseNetworks) {
  for (const char* ip :
       {"9.255.255.255", "11.0.0.0", "100.63.255.255", "100.128.0.0", "172.15.255.255", "172.32.0.0", "192.0.1.1",
        "198.20.0.0", "223.255.255.255", "::ffff:11.0.0.1", "64:ff9b::11.0.0.1", "2001:200::1", "2003::1", "2a00::1"}) {
    EXPECT_TRUE(IsSafeDestination(ip, {})) << ip;
  }
}

TEST(SafeDestination, RefusesTheMachinesOwnAddresses) {
  const std::vector<std::string> own = {"11.0.0.1", "2a00::1"};
  for (const char* ip : {"11.0.0.1", "::ffff:11.0.0.1", "64:ff9b::b00:1", "2a00:0::1"}) {
    EXPECT_FALSE(IsSafeDestination(ip, own)) << ip;
  }
  EXPECT_TRUE(IsSafeDestination("11.0.0.2", own));
}

}  // namespace
}  // namespace net
