// How a node reaches the mailboxes that others lead, and answers for those that it leads itself: the seam between
// gateway::Router and the cluster.
#pragma once

#include "cluster/member/copies.h"
#include "node/node.h"

namespace node {

// If the node is in a cluster, or can come into one. When its log has recovered.
void MakeRouter(Node::Parts* parts);
// From now on no partition is this node's until the cluster says so.
void AwaitLeaders(Node::Parts* parts);
cluster::member::Mailboxes MailboxesOf(Node::Parts* parts);

}  // namespace node
