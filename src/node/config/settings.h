// Settings: what the parts of a node take from the configuration as plain values: the same at a start and at a reload.
#pragma once

#include <string>

#include "node/node_parts.h"

namespace node {

queue::RetrySchedule RetryOf(const NodeConfig& config);
history::KeepingLimits KeepingOf(const NodeConfig& config);
auth::LoginRules LoginRulesOf(const NodeConfig& config);
// What accounts may store.
store::QuotaRule QuotaRuleOf(const NodeConfig& config);
deliver::LocalCourierOptions LocalCourierOptionsOf(const NodeConfig& config);
// With the domains that commands manage.
void SetCourierOptions(Node::Parts* parts, deliver::LocalCourierOptions options);
// Who is told of mail that failed and has no sender.
std::string PostmasterOf(const NodeConfig& config);
// The sender and contact of DMARC and TLS reports: a role address, so that no user's own address is disclosed.
std::string ReportContactOf(const NodeConfig& config);

// What SMTP, POP3 and IMAP sessions look up each time that they need it. On the shard.
void SetSessionSettings(Node::Parts* parts, const NodeConfig& config);

// Puts all of it in force in the parts of a node: what a reload changes without reading another file. A start does the
// same, so a key that is left out here has no effect at all. On the shard.
void ChangeSettings(Node::Parts* parts, const NodeConfig& config);
// All that a reload changes, the files too. Errors: as Reloader::Run().
async::Task<base::Result<ConfigChanges>> PutInForce(Node::Parts* parts, NodeConfig next);
// Whether ChangeSettings does the same for both.
bool HaveSameSettings(const NodeConfig& a, const NodeConfig& b);

}  // namespace node
