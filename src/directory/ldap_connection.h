// Users, aliases and groups in LDAP or Active Directory, through libldap.
#pragma once

#include <memory>

#include "directory/connection.h"

namespace directory {

// As Connect(). An ldap:// server must offer StartTLS.
base::Result<std::unique_ptr<Connection>> ConnectToLdap(const Settings* settings, net::SocketBreaker* breaker);

}  // namespace directory
