// What goes on to other servers from addresses of ours, and what their domains hear of mail in their names.
#pragma once

#include <string>

#include "deliver/reports/dmarc_reports.h"
#include "deliver/signing/forwarding.h"
#include "node/config/config.h"
#include "node/node_parts.h"

namespace node {

deliver::ForwardingSettings ForwardingSettingsOf(const NodeConfig& config);
deliver::DmarcReportSettings DmarcReportSettingsOf(const NodeConfig& config);

// Before the couriers and the signer are made.
void MakeForwarding(Node::Parts* parts);
// After the resolver and the filter.
void MakeDmarcReports(Node::Parts* parts, deliver::NoticeRecipients recipients_of);

// Where a notice for a sender goes: one that forwarded mail has got here stands for who sent it first.
std::string NoticeAddressOf(const Node::Parts& parts, std::string sender);

}  // namespace node
