// SenderChecks: the results of SPF, DKIM and DMARC for one mail.
#pragma once

#include <optional>
#include <vector>

#include "filter/sender/dkim/dkim_result.h"
#include "filter/sender/dmarc/dmarc_result.h"
#include "filter/sender/spf/spf_result.h"

namespace filter::sender {

// A check that has not run is empty, as for a client in a private network.
struct SenderChecks {
  std::optional<Spf> spf{};
  std::vector<DkimResult> dkim{};
  std::optional<Dmarc> dmarc{};
};

}  // namespace filter::sender
