// The findings that a node has in memory about its storage, its queue and its other services. Thread: the engine's.
#pragma once

#include <optional>
#include <string>

#include "mffs/volume.h"
#include "node/node.h"
#include "replog/chunks/chunk_store.h"
#include "service/finding.h"
#include "store/mail_store.h"

namespace node {

service::Findings FindingsOfVolume(const mffs::Volume& volume);
service::Findings FindingsOfIndexes(const store::MailStore& store, const replog::ChunkStatus& chunks);
service::Findings FindingsOfDelivery(const Node::Parts& parts);
service::Findings FindingsOfFilter(const Node::Parts& parts);
// Returns why the node defers mail although it is healthy: its cluster lacks accounts.
service::Findings FindingsOfAdmission(const Node::Parts& parts);

}  // namespace node
