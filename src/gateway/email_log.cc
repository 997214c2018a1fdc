#include "gateway/email_log.h"

#include "gateway/mixed_versions/feature_versions.h"

namespace gateway {

base::Result<> CheckAllNodesHaveJmap(const Client& client) {
  if (client.AllNodesHaveVersion(kVersionWithJmap)) return {};
  return base::Error(base::Errc::kUnsupported,
                     "a node of the cluster runs a version without JMAP: finish the upgrade of all nodes");
}

}  // namespace gateway
