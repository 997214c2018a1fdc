// domain.check and client_settings.show: the console's commands that need the node's configuration.
#pragma once

#include <functional>
#include <memory>

#include "admin/accounts/parts.h"
#include "admin/control/command_table.h"
#include "async/asio.h"
#include "base/result.h"
#include "net/resolver.h"
#include "node/config/config.h"

namespace node {

// All are borrowed, and outlive the table's tasks.
struct SiteCommandParts {
  const NodeConfig* config = nullptr;
  const admin::AccountParts* accounts = nullptr;
  // Makes a resolver whose cache knows nothing of a record that was just published.
  std::function<async::Task<base::Result<std::shared_ptr<net::Resolver>>>()> fresh_resolver;
};

void AddSiteCommands(const SiteCommandParts& parts, admin::CommandTable* table);

}  // namespace node
