#include "app/cli/setup/acme_setup.h"

#include <fmt/format.h>

#include "acme/messages.h"
#include "app/cli/setup/answers.h"
#include "app/cli/setup/machine.h"

namespace app {

base::Result<> PrepareAcme(const Questions& questions, const std::string& directory, bool has_agreed,
                           const node::NodeConfig& config) {
  RETURN_IF_ERROR(acme::ParseUrl(directory));
  const bool is_blocked =
      (config.public_listen.empty() && IsPortTaken(80)) || (config.public_listen_tls.empty() && IsPortTaken(443));
  if (is_blocked && config.acme_directory.empty()) {
    return base::Error(base::Errc::kExists,
                       "another program listens on port 80 or 443: use `posthorn setup --certbot` with its webroot "
                       "plugin, or set acme.challenge = \"dns-01\" by hand");
  }
  if (has_agreed || config.acme_directory == directory) return {};
  const std::string terms = directory == kLetsEncryptDirectory
                                ? "the terms of service of Let's Encrypt (https://letsencrypt.org/repository/)"
                                : "the terms of service of the CA at " + directory;
  ASSIGN_OR_RETURN(const std::string answer,
                   questions.Ask({.text = "Do you accept " + terms + "?", .proposal = "no", .check = CheckYesOrNo}));
  if (answer == "yes") return {};
  return base::Error(base::Errc::kDenied, fmt::format("ACME needs you to accept {}: add --agree-to-terms", terms));
}

}  // namespace app
