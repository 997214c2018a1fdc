// SiteSessions: the sessions of this node and of the other nodes of its cluster as one, for the `user` commands.
#pragma once

#include <string>

#include <boost/json/object.hpp>

#include "async/asio.h"
#include "auth/session_registry.h"

namespace admin {

// Answers are those of the control socket (docs/reference/cli.md).
//
// Thread: the node's shard. Borrows both; `remote` is null on a node that cannot come into a cluster.
class SiteSessions {
 public:
  SiteSessions(auth::SessionRegistry* here, auth::RemoteSessions* remote) : here_(here), remote_(remote) {}

  async::Task<boost::json::object> List(auth::SessionQuery query);
  async::Task<boost::json::object> End(std::string account, auth::EndReason reason);
  void Keep(const auth::SessionCredentials& old, const std::string& new_password_hash);

 private:
  auth::SessionRegistry* here_;
  auth::RemoteSessions* remote_;
};

}  // namespace admin
