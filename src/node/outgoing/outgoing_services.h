// Builds what queued mail goes through: signing, remote delivery, bounces and the quarantine.
#pragma once

#include "base/result.h"
#include "deliver/courier.h"
#include "deliver/dispatcher.h"
#include "deliver/reports/bounce_recipients.h"
#include "node/node.h"

namespace node {

// Finds them by the tables that are in force when a notice is written.
deliver::NoticeRecipients NoticeRecipientsOf(Node::Parts* parts);
deliver::KeepForHolds KeepForHoldsOf(Node::Parts* parts);
base::Result<> MakeOutgoing(Node::Parts* parts);
// Call it after MakeJudge().
void MakeHeldMail(Node::Parts* parts);
// The courier of all mail for this node, once Parts::courier is there.
deliver::Courier* MakeLocalCouriers(Node::Parts* parts);

}  // namespace node
