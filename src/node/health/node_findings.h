// The findings that a node has in memory about its storage, its queue and its other services. Thread: the engine's.
#pragma once

#include <optional>
#include <string>

#include "admin/findings/finding.h"
#include "node/node.h"

namespace node {

admin::Findings FindingsOfVolume(const Node::Parts& parts);
admin::Findings FindingsOfIndexes(const Node::Parts& parts);
admin::Findings FindingsOfDelivery(const Node::Parts& parts);
admin::Findings FindingsOfFilter(const Node::Parts& parts);
// Returns why the node defers mail although it is healthy: it is empty, or overloaded.
admin::Findings FindingsOfAdmission(const Node::Parts& parts);
// Returns the findings about the clock and the certificates.
admin::Findings FindingsOfSystem(const Node::Parts& parts);

// These return nothing unless the state holds.
std::optional<std::string> WhyMailIsDeferredForSpace(const Node::Parts& parts);
std::optional<std::string> WhyQuarantineGrows(const Node::Parts& parts);

}  // namespace node
