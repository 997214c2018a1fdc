#include "net/dns_rdata.h"

#include <string>

#include <gtest/gtest.h>

#include "net/dns_rdata_testing.h"

namespace net {
namespace {

using namespace std::string_literals;

std::string Label(std::size_t size) {
  return static_cast<char>(size) + std::string(size, 'a');
}

TEST(ParseMx, ReadsHostNamesAndNothingElse) {
  const struct {
    const char* label;
    std::string rdata;
    std::optional<MxRecord> expected;
  } rows[] = {
      {"a host", "\0\x0a\4mail\7example\3com\0"s, MxRecord{10, "mail.example.com"}},
      {"the highest preference", "\xff\xff\1a\0"s, MxRecord{65535, "a"}},
      {"upper case", "\0\0\4MAIL\7Example\0"s, MxRecord{0, "mail.example"}},
      {"the root: a null MX", "\0\0\0"s, MxRecord{0, ""}},
      {"an underscore and a hyphen", "\0\1\3a_b\3c-d\0"s, MxRecord{1, "a_b.c-d"}},
      {"an address in digits is a name too", "\0\1\3"s + "192\1" + "0\1" + "2\1" + "1\0"s, MxRecord{1, "192.0.2.1"}},
      {"nothing", "", std::nullopt},
      {"half a preference", "\0"s, std::nullopt},
      {"a preference alone", "\0\x0a"s, std::nullopt},
      {"a label cut short", "\0\x0a\4mai"s, std::nullopt},
      {"no end of the name", "\0\x0a\4mail"s, std::nullopt},
      {"bytes after the name", "\0\x0a\4mail\0x"s, std::nullopt},
      {"a pointer", "\0\x0a\xc0\x0c"s, std::nullopt},
      {"a label of 64", "\0\x0a\x40"s + std::string(64, 'a') + "\0"s, std::nullopt},
      {"a dot inside a label", "\0\x0a\3a.b\0"s, std::nullopt},
      {"a line end inside a label", "\0\x0a\3a\nb\0"s, std::nullopt},
      {"a zero inside a label", "\0\x0a\3a\0b\0"s, std::nullopt},
      {"8-bit bytes", "\0\x0a\2\xc3\xa4\0"s, std::nullopt},
      {"a space", "\0\x0a\3a b\0"s, std::nullopt},
      {"a name of 253 bytes", "\0\1"s + Label(63) + Label(63) + Label(63) + Label(61) + "\0"s,
       MxRecord{1, std::string(63, 'a') + "." + std::string(63, 'a') + "." + std::string(63, 'a') + "." +
                       std::string(61, 'a')}},
      {"a name of 254 bytes", "\0\1"s + Label(63) + Label(63) + Label(63) + Label(62) + "\0"s, std::nullopt},
  };
  for (const auto& row : rows) {
    SCOPED_TRACE(row.label);
    EXPECT_EQ(ParseMx(row.rdata), row.expected);
    if (row.expected.has_value()) EXPECT_EQ(ParseMx(EncodeMx(*row.expected)), row.expected);
  }
}

TEST(ParseSrv, ReadsWholeRecordsOfHostNames) {
  const struct {
    const char* label;
    std::string rdata;
    std::optional<SrvRecord> expected;
  } rows[] = {
      {"IMAP", "\0\0\0\1\3\xe1\2mx\4Test\0"s, SrvRecord{0, 1, 993, "mx.test"}},
      {"the highest numbers", "\xff\xff\xff\xff\xff\xff\1a\0"s, SrvRecord{65535, 65535, 65535, "a"}},
      {"the root: not offered", "\0\0\0\0\0\0\0"s, SrvRecord{}},
      {"nothing", "", std::nullopt},
      {"no port", "\0\0\0\1"s, std::nullopt},
      {"no target", "\0\0\0\1\3\xe1"s, std::nullopt},
      {"bytes after the target", "\0\0\0\1\3\xe1\1a\0x"s, std::nullopt},
      {"a pointer", "\0\0\0\1\3\xe1\xc0\x0c"s, std::nullopt},
      {"a line end in the target", "\0\0\0\1\3\xe1\3a\nb\0"s, std::nullopt},
  };
  for (const auto& row : rows) {
    SCOPED_TRACE(row.label);
    EXPECT_EQ(ParseSrv(row.rdata), row.expected);
    if (row.expected.has_value()) EXPECT_EQ(ParseSrv(EncodeSrv(*row.expected)), row.expected);
  }
}

TEST(ParsePtr, ReadsHostNamesAndNotTheRoot) {
  EXPECT_EQ(ParsePtr("\2MX\4test\0"s), "mx.test");
  EXPECT_EQ(ParsePtr(EncodePtr("mx.example.test")), "mx.example.test");
  for (const std::string& bad : {""s, "\0"s, "\2mx"s, "\2mx\0x"s, "\3m x\0"s, "\xc0\x0c"s}) {
    EXPECT_EQ(ParsePtr(bad), std::nullopt) << bad;
  }
}

TEST(ParseTxt, JoinsItsStringsWhateverBytesAreInThem) {
  const struct {
    const char* label;
    std::string rdata;
    std::optional<std::string> expected;
  } rows[] = {
      {"one string", "\6v=spf1"s, "v=spf1"},
      {"two, joined without a space", "\3v=s\3pf1"s, "v=spf1"},
      {"an empty string", "\0"s, ""},
      {"bytes that end lines and texts", "\3\n\0\xff"s, "\n\0\xff"s},
      {"no string", "", std::nullopt},
      {"a string cut short", "\4v=s"s, std::nullopt},
      {"the second cut short", "\1a\2b"s, std::nullopt},
  };
  for (const auto& row : rows) {
    SCOPED_TRACE(row.label);
    EXPECT_EQ(ParseTxt(row.rdata), row.expected);
  }
  for (const std::size_t size : {0U, 1U, 255U, 256U, 700U}) {
    EXPECT_EQ(ParseTxt(EncodeTxt(std::string(size, 'a'))), std::string(size, 'a'));
  }
}

TEST(ParseIp, ReadsAddressesOfTheRightSize) {
  const struct {
    const char* label;
    DnsType type;
    std::string rdata;
    std::optional<std::string> expected;
  } rows[] = {
      {"IPv4", DnsType::kA, "\xc0\0\2\1"s, "192.0.2.1"},
      {"three bytes", DnsType::kA, "\xc0\0\2"s, std::nullopt},
      {"five bytes", DnsType::kA, "\xc0\0\2\1\1"s, std::nullopt},
      {"IPv6 bytes in an A record", DnsType::kA, EncodeIp("2001:db8::1"), std::nullopt},
      {"IPv6", DnsType::kAaaa, EncodeIp("2001:db8::1"), "2001:db8::1"},
      {"IPv4 bytes in an AAAA record", DnsType::kAaaa, EncodeIp("192.0.2.1"), std::nullopt},
      {"IPv4 in IPv6 clothes", DnsType::kAaaa, EncodeIp("::ffff:127.0.0.1"), std::nullopt},
      {"nothing", DnsType::kAaaa, "", std::nullopt},
  };
  for (const auto& row : rows) {
    SCOPED_TRACE(row.label);
    EXPECT_EQ(ParseIp(row.type, row.rdata), row.expected);
  }
}

}  // namespace
}  // namespace net
