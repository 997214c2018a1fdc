// What DmarcTally has counted, as bytes that outlive a restart (docs/format/reports.md). Pure.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "base/bytes.h"
#include "filter/sender/dmarc/dmarc_tally.h"

namespace filter::sender {

using DmarcDomains = std::map<std::string, DmarcCounts>;  // By the domain of the policy.

// Appends them. What goes beyond `bytes_max` is counted as left out, and of very many domains the last are.
void EncodeCounts(const DmarcDomains& domains, std::size_t bytes_max, std::string* out);
// Of damaged bytes `in` is not ok() afterwards, and what came before the damage is there.
DmarcDomains DecodeCounts(base::Decoder* in);

}  // namespace filter::sender
