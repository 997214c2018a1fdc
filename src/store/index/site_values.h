// The site values of a partition: rows of the index, put piece by piece. docs/format/store.md "Rows".
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "store/index/queries.h"
#include "store/log/changeset.h"
#include "store/log/entries.h"
#include "store/site_value.h"

namespace store {

// The first mailbox partition, which every site has.
inline constexpr replog::PartitionId kSitePartition{0};

// The pieces of a value, whole or still coming.
struct SiteValueRow {
  std::uint64_t put = 0;
  std::uint32_t pieces = 0;
  std::uint64_t bytes = 0;

  void EncodeTo(std::string& out) const;
  bool DecodeFrom(std::string_view in);
};

// Thread: the apply worker. Errors: kNotFound (to be removed), kLimit (all values together are too large), kBusy (the
// pieces before are another's by now).
base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const SiteValueEntry& entry);

// Errors: kNotFound, kCorrupt (a piece is missing: of an index that was made from damaged records).
base::Result<std::string> QuerySiteValue(const ReadView& view, replog::PartitionId partition, std::string_view name);
// In the order of their names.
base::Result<std::vector<SiteValue>> QuerySiteValues(const ReadView& view, replog::PartitionId partition,
                                                     std::string_view prefix);

// Whether it is a row of a site value. The key has no partition in front.
bool IsSiteValueRow(std::string_view key, std::string_view value);

}  // namespace store
