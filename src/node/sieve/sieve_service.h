// Wires Sieve into a node: the site's scripts, delivery, the control commands and ManageSieve.
#pragma once

#include <istream>
#include <memory>
#include <string>

#include "base/result.h"
#include "node/config/config.h"
#include "node/node.h"
#include "sieve/account/runner.h"

namespace node {

// The text of a script as an editor has saved it, once it has compiled. Errors: a sentence that names the source.
base::Result<std::string> ReadScriptFile(const std::string& path);
base::Result<std::string> ReadScript(std::istream* input, const std::string& source);

// Reads and compiles the files of sieve.before and sieve.after; it blocks. Errors: a sentence that names the file.
base::Result<std::shared_ptr<const sieve::SiteScripts>> LoadSiteScripts(const NodeConfig& config);
sieve::SiteSettings SieveSettingsOf(const NodeConfig& config);

// After SMTP is open. An invalid site script stops the start, since mail must not get past it.
base::Result<> OpenSieve(Node::Parts* parts);

}  // namespace node
