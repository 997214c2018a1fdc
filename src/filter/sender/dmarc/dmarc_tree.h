// The DNS Tree Walk of DMARC (RFC 9989 §4.10): which domains are of one organisation, told from the DMARC records of
// the domains above them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "filter/sender/dmarc/dmarc_record.h"
#include "net/resolver.h"

namespace filter::sender {

struct PublishedRecord {
  std::string domain{};
  DmarcRecord record{};
  friend bool operator==(const PublishedRecord&, const PublishedRecord&) = default;
};

// The domains whose records are asked for, in order: the domain itself and those above it, eight at most. Pure.
std::vector<std::string> NamesToWalk(std::string_view domain);

// The domain at the top of `start`'s organisation, by the records that a walk from there found (longest name first).
// Pure.
std::string OrganizationOf(std::string_view start, const std::vector<PublishedRecord>& found);

// The record that holds for mail of `author`: its own, that of its organisation, or that of the public suffix above.
// Null: none. Pure.
const PublishedRecord* RecordFor(std::string_view author, const std::vector<PublishedRecord>& found);

// Asks for records and remembers them, since the walks of one mail meet. For one mail; thread: one shard.
class DmarcTree {
 public:
  // `resolver` outlives this.
  explicit DmarcTree(net::Resolver* resolver) : resolver_(resolver) {}

  // The record of a domain itself. Errors: as Resolver::LookUp().
  async::Task<base::Result<std::optional<DmarcRecord>>> At(std::string domain);
  // All records from `start` up, longest name first.
  async::Task<base::Result<std::vector<PublishedRecord>>> Walk(std::string start);

 private:
  net::Resolver* resolver_;
  std::map<std::string, std::optional<DmarcRecord>, std::less<>> known_;
};

}  // namespace filter::sender
