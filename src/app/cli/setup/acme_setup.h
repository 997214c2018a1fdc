// posthorn setup --acme: what has to be settled before the configuration turns ACME on.
#pragma once

#include <string>

#include "app/cli/setup/questions.h"
#include "base/result.h"
#include "node/config/config.h"

namespace app {

inline constexpr const char* kLetsEncryptDirectory = "https://acme-v02.api.letsencrypt.org/directory";

// Asks whether the operator accepts the CA's terms, unless an option or `config` says so. It also makes sure that the
// node can have ports 80 and 443, without which it would not start again. It contacts nobody. Errors: one sentence that
// says what to do.
base::Result<> PrepareAcme(const Questions& questions, const std::string& directory, bool has_agreed,
                           const node::NodeConfig& config);

}  // namespace app
