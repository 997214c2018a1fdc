// The domain lists of the filter's signals: the built-in ones, and the file `filter.domain_lists`.
#pragma once

#include <memory>

#include "base/result.h"
#include "filter/signals/domain_lists.h"
#include "node/config/config.h"
#include "node/node_parts.h"

namespace node {

// Blocks. Errors: the file cannot be read, or a line of it is wrong.
base::Result<std::shared_ptr<const filter::signals::DomainLists>> LoadDomainLists(const NodeConfig& config);

// Loads them now and at each reload. A start with a wrong file goes on with the built-in lists.
void UseDomainLists(Node::Parts* parts);

}  // namespace node
