// The coordinator's periodic work for tenures. docs/design/accounts.md, "History and quarantine"
#pragma once

#include <chrono>

#include "accounts/site.h"
#include "cluster/member/member.h"
#include "node/config/config.h"
#include "service/service.h"

namespace node {

// How far the fastest clock of another node is ahead of this one's. Outside a cluster `member` is null, and it is zero.
std::chrono::milliseconds LeadOfPeerClocks(const cluster::member::Member* member);

// Both jobs borrow their arguments, and run on the engine's thread.
service::Job TenureExpiryJob(const accounts::Site* site, const NodeConfig* config);
service::Job ArchiveMarkJob(const accounts::Site* site);

}  // namespace node
