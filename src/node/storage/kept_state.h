// What a node must read, or make, in its store before it serves anybody.
#pragma once

#include "async/asio.h"
#include "base/result.h"
#include "node/node.h"

namespace node {

// In this node's own store.
async::Task<base::Result<bool>> HasAnyAccount(const Node::Parts* parts);
// Creates the account of [first_account] on a standalone node that has none. It becomes the administrator.
async::Task<base::Result<>> MakeFirstAccount(Node::Parts* parts);
// Creates the missing accounts of [[account]], and gives their site a policy that restricts nothing unless it has one.
async::Task<base::Result<>> MakeDevAccounts(Node::Parts* parts);

// What services keep in memory: keys, secrets, what was learned. In a cluster also each time that the node begins to
// serve.
async::Task<base::Result<>> LoadKeptState(Node::Parts* parts);

}  // namespace node
