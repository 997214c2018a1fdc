#include "net/dns_rdata_testing.h"

#include <algorithm>
#include <cstdint>

#include "base/check.h"

namespace net {
namespace {

constexpr std::size_t kLabelBytesMax = 63;  // RFC 1035 §2.3.4.
constexpr std::size_t kTextBytesMax = 255;  // RFC 1035 §3.3: of one string of a TXT record.

void AppendNumber(std::uint16_t number, std::string* out) {
  out->push_back(static_cast<char>(number >> 8U));
  out->push_back(static_cast<char>(number & 0xffU));
}

void AppendName(std::string_view name, std::string* out) {
  while (!name.empty()) {
    const std::string_view label = name.substr(0, name.find('.'));
    CHECK(!label.empty() && label.size() <= kLabelBytesMax);
    out->push_back(static_cast<char>(label.size()));
    out->append(label);
    name.remove_prefix(std::min(name.size(), label.size() + 1));
  }
  out->push_back('\0');
}

}  // namespace

std::string EncodeMx(const MxRecord& record) {
  std::string out;
  AppendNumber(record.preference, &out);
  AppendName(record.exchange, &out);
  return out;
}

std::string EncodeSrv(const SrvRecord& record) {
  std::string out;
  for (const std::uint16_t number : {record.priority, record.weight, record.port}) AppendNumber(number, &out);
  AppendName(record.target, &out);
  return out;
}

std::string EncodePtr(std::string_view host) {
  std::string out;
  AppendName(host, &out);
  return out;
}

std::string EncodeTxt(std::string_view text) {
  std::string out;
  do {
    const std::string_view part = text.substr(0, kTextBytesMax);
    out.push_back(static_cast<char>(part.size()));
    out.append(part);
    text.remove_prefix(part.size());
  } while (!text.empty());
  return out;
}

std::string EncodeTlsa(const TlsaRecord& record) {
  std::string rdata;
  for (const std::uint8_t number : {record.usage, record.selector, record.matching}) {
    rdata.push_back(static_cast<char>(number));
  }
  return rdata + record.data;
}

}  // namespace net
