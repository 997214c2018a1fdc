#include "net/tlsa_record.h"

#include <fmt/format.h>

#include "base/hex.h"

namespace net {
namespace {

constexpr std::size_t kNumbersBytes = 3;

}  // namespace

std::optional<TlsaRecord> ParseTlsa(std::string_view rdata) {
  if (rdata.size() <= kNumbersBytes) return std::nullopt;
  const auto number = [rdata](std::size_t at) { return static_cast<std::uint8_t>(rdata[at]); };
  return TlsaRecord{.usage = number(0),
                    .selector = number(1),
                    .matching = number(2),
                    .data = std::string(rdata.substr(kNumbersBytes))};
}

std::string ToText(const TlsaRecord& record) {
  return fmt::format("{} {} {} {}", record.usage, record.selector, record.matching,
                     base::ToHex(base::AsBytes(record.data)));
}

}  // namespace net
