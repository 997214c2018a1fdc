// Fuzzes the reading of RDATA. What is read is printable, has the sizes that the DNS allows, and is written back as it
// was read.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "net/dns_rdata_testing.h"
#include "net/tlsa_record.h"

namespace {

void CheckHostName(std::string_view name) {
  CHECK(name.size() <= 253);
  CHECK(std::ranges::all_of(name, [](char c) { return c > ' ' && c < '\x7f'; }));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view rdata(reinterpret_cast<const char*>(data), size);
  if (const auto record = net::ParseMx(rdata)) {
    CheckHostName(record->exchange);
    const std::string again = net::EncodeMx(*record);
    CHECK(again.size() == size);
    CHECK(net::ParseMx(again) == record);
  }
  if (const auto record = net::ParseSrv(rdata)) {
    CheckHostName(record->target);
    const std::string again = net::EncodeSrv(*record);
    CHECK(again.size() == size);
    CHECK(net::ParseSrv(again) == record);
  }
  if (const auto host = net::ParsePtr(rdata)) {
    CheckHostName(*host);
    const std::string again = net::EncodePtr(*host);
    CHECK(again.size() == size);
    CHECK(net::ParsePtr(again) == host);
  }
  if (const auto record = net::ParseTlsa(rdata)) CHECK(net::EncodeTlsa(*record) == rdata);
  // Its strings may be cut anywhere, so only the text is the same again.
  if (const auto text = net::ParseTxt(rdata)) {
    CHECK(text->size() < size);
    CHECK(net::ParseTxt(net::EncodeTxt(*text)) == text);
  }
  for (const net::DnsType type : {net::DnsType::kA, net::DnsType::kAaaa}) {
    if (const auto ip = net::ParseIp(type, rdata)) CHECK(net::EncodeIp(*ip) == rdata);
  }
  return 0;
}
