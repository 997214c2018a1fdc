// What the domain of a next hop asks of TLS (deliver/tls_policy), for all who speak to its hosts.
#pragma once

#include "base/result.h"
#include "deliver/remote/hop_session.h"
#include "deliver/remote/next_hop.h"
#include "deliver/remote/next_hop_table.h"
#include "deliver/tls_policy/policies.h"
#include "smtp/client/client_settings.h"

namespace deliver {

// Whose word counts: that of the domain, or that of the configuration alone.
bool HasPolicyOfDomain(const NextHop& hop, const NextHopTable& table);

tls_policy::MailHostName PolicyNameOf(const NextHop& hop, const Endpoint& endpoint);

// The settings of a connection that is made under the demand.
void DemandTls(const tls_policy::Demand& demand, smtp::ClientSettings* settings);

// Counts how the connection went. `host` is PolicyNameOf().
void NoteTls(tls_policy::Policies* policies, const tls_policy::MailHostName& host, const tls_policy::Demand& demand,
             const base::Result<HopSession>& opened);

}  // namespace deliver
