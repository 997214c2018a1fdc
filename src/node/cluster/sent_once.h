// What keeps a mail from going to another server twice when the lead of a cluster changes during its attempt.
// docs/design/cluster.md, "Failover"
#pragma once

#include <cstdint>
#include <functional>

#include "async/asio.h"
#include "base/result.h"
#include "cluster/replica/replicas.h"
#include "node/node.h"
#include "queue/mail_queue.h"

namespace node {

// For deliver::RemoteCourierWorld::confirm. Empty for a node that cannot come into a cluster.
std::function<async::Task<base::Result<>>(const queue::Claim*)> ConfirmerOf(Node::Parts* parts);

// A courier of this node has it.
bool IsAttempted(const Node::Parts& parts, queue::QueueId id);

// For cluster::replica::ReplicasOptions.
bool IsOutcome(replog::PartitionId partition, std::uint8_t type);
// Waits for a successor that takes it, for minutes. Errors: kBusy (it settles no recipient, and is of no use to one);
// what the last try has given.
async::Task<base::Result<replog::Index>> PassOutcomeOn(Node::Parts* parts, cluster::replica::LateEntry entry);

}  // namespace node
