// The LMTP listeners of a node. docs/design/mail-flow.md, "LMTP"
#pragma once

#include "base/result.h"
#include "node/node_parts.h"

namespace node {

// Creates `lmtp.socket`, if it is set. Called before the node drops its privileges.
base::Result<> BindLmtpSocket(Node::Parts* parts);
// Called after SMTP has been opened, whose services it uses.
base::Result<> OpenLmtp(Node::Parts* parts);

}  // namespace node
