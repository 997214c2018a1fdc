// Connects filter::ImplicitLabels to the mailboxes, to the filter and to the other nodes.
#pragma once

#include "filter/training/learn_implicit.h"
#include "node/config/config.h"
#include "node/node.h"

namespace node {

filter::ImplicitLabels::Settings ImplicitSettingsOf(const NodeConfig& config);

// After the teacher and the known senders were made.
void MakeImplicitLabels(Node::Parts* parts);

}  // namespace node
