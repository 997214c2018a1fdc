#include "net/tlsa_record.h"

#include <string>

#include <gtest/gtest.h>

#include "net/dns_rdata_testing.h"

namespace net {
namespace {

using namespace std::string_literals;

TEST(TlsaRecord, IsReadWholeAndWrittenBack) {
  const std::string rdata = "\3\1\1\xab\0\xff"s;
  const auto record = ParseTlsa(rdata);
  ASSERT_TRUE(record.has_value());
  EXPECT_EQ(*record, (TlsaRecord{.usage = 3, .selector = 1, .matching = 1, .data = "\xab\0\xff"s}));
  EXPECT_EQ(EncodeTlsa(*record), rdata);
  EXPECT_EQ(ToText(*record), "3 1 1 ab00ff");
}

TEST(TlsaRecord, IsNoneWithoutData) {
  for (const std::string& rdata : {""s, "\3"s, "\3\1"s, "\3\1\1"s}) EXPECT_FALSE(ParseTlsa(rdata).has_value());
}

}  // namespace
}  // namespace net
