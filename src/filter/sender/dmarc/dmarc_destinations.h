// Where the aggregate reports of a domain go, as its DMARC record asks, and whether those places want them (RFC 9990
// §4): a record must not send the reports of the whole Internet to somebody else.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "net/resolver.h"

namespace filter::sender {

struct ReportAddress {
  std::string address{};
  std::uint64_t bytes_max = 0;  // Of the mail; 0: any size.
  friend bool operator==(const ReportAddress&, const ReportAddress&) = default;
};

inline constexpr std::size_t kReportAddressesMax = 5;  // Others of a record get none.

// The mail addresses of a rua= tag, in order: "mailto:a@x.test!10m, mailto:b%2Bc@x.test". Pure.
std::vector<ReportAddress> ParseReportUris(std::string_view list);

// Those of `reports_to`, the tag of the record at `domain`, that may get its reports. Errors: as Resolver::LookUp(), so
// ask again later. Thread: the caller's shard; `resolver` outlives the task.
async::Task<base::Result<std::vector<ReportAddress>>> FindReportAddresses(net::Resolver* resolver, std::string domain,
                                                                          std::string reports_to);

}  // namespace filter::sender
