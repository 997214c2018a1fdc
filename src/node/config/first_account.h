// The account that a standalone node creates if it has none: [first_account].
#pragma once

#include <string>

#include "base/result.h"
#include "node/config/config.h"

namespace node {

struct FirstAccount {
  std::string address;  // In its canonical form.
  std::string password;
};

// Errors: kInvalid (no address of this node's domains, or none at all).
base::Result<std::string> FirstAddressOf(const NodeConfig& config);

// Reads the password's file. Errors, each with its key: those of FirstAddressOf() and ReadPasswordFile(), and kInvalid
// (no password, or the node has cluster.listen).
base::Result<FirstAccount> ReadFirstAccount(const NodeConfig& config);

}  // namespace node
