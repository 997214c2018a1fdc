// RefusalCounters: how often the store could not take a mail, by why.
#pragma once

#include "base/metrics.h"
#include "base/result.h"

namespace store {

// `posthorn_store_refusals` in docs/reference/metrics.md. Each counter may be null: nobody counts.
struct RefusalCounters {
  base::Counter* no_space;
  base::Counter* read_only;
  base::Counter* busy;
  base::Counter* over_quota;
  base::Counter* failed;

  // Of an error that a mail was refused for. What the client asked for wrongly is no refusal of the store's.
  void Count(const base::Error& error) const;
};

}  // namespace store
