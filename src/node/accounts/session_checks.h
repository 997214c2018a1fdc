// SessionChecks: ends the sessions on this node whose login would no longer succeed.
#pragma once

#include <vector>

#include "accounts/identity/directories.h"
#include "admin/control/command_table.h"
#include "admin/operations/node.h"
#include "async/asio.h"
#include "auth/authenticator.h"
#include "base/result.h"
#include "service/service.h"

namespace node {

// Thread: the engine's. Borrows both arguments.
class SessionChecks {
 public:
  SessionChecks(auth::Authenticator* authenticator, const accounts::Directories* directories)
      : authenticator_(authenticator), directories_(directories) {}

  // Adds `node.recheck_sessions`.
  void AddTo(admin::CommandTable* table);
  std::vector<service::Job> Jobs();

 private:
  admin::Answer Recheck(admin::op::NodeRecheckSessions request);
  async::Task<base::Result<service::NextRun>> RecheckAll();
  async::Task<base::Result<service::NextRun>> RecheckAdministrators();
  async::Task<base::Result<service::NextRun>> RecheckDirectoryUsers();

  auth::Authenticator* authenticator_;
  const accounts::Directories* directories_;
  service::Trigger incomplete_;
};

}  // namespace node
