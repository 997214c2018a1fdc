// The memory and the file descriptors of this process, with their limits.
#pragma once

#include "base/metrics.h"

namespace node {

// A value that the kernel does not tell is 0.
void AddProcessMetrics(base::MetricsRegistry* registry);

}  // namespace node
