// Builds what operators use: the metrics, the control socket with its commands, and the private HTTP pages.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "node/node.h"

namespace node {

// The addresses that lead to the account, by the alias files and the site table.
async::Task<base::Result<std::vector<std::string>>> FindAliasesOf(Node::Parts* parts, std::string account);

void RegisterReadings(Node::Parts* parts);
base::Result<> OpenControl(Node::Parts* parts);
base::Result<> OpenPages(Node::Parts* parts);

}  // namespace node
