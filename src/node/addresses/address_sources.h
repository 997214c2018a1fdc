// What the configuration says about addresses, for routing::AddressBook.
#pragma once

#include <memory>
#include <vector>

#include "base/result.h"
#include "node/config/config.h"
#include "routing/address_book.h"

namespace node {

routing::Sources AddressSources(const NodeConfig& config);

// Reads all tables: blocks, and is for any thread. A reload puts the book into smtp::Services::addresses, on the shard.
base::Result<std::shared_ptr<const routing::AddressBook>> LoadAddresses(
    const NodeConfig& config, bool is_start = false, std::shared_ptr<const routing::LiveEntries> live = nullptr);

// What the address tables allow though hardly anybody wants it; the node starts all the same.
std::vector<routing::Problem> AddressWarnings(const NodeConfig& config);

}  // namespace node
