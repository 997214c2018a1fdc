// posthorn setup --certbot: gets a certificate, and makes its renewals reach the node with the same key.
// docs/design/mail-flow.md, "Certificates and DNS checks"
#pragma once

#include <string>

#include "base/result.h"

namespace app {

// Uses a valid certificate that certbot has for the host name, else lets certbot get one; certbot has the terminal for
// its own questions. Copies it to kHookedCertificate, and returns certbot's name for it. Safe to repeat.
// Errors: a sentence that says what to do.
base::Result<std::string> SetUpCertbot(const std::string& hostname);

// A renewal configuration of certbot with `reuse_key` switched on. Errors: kInvalid (it is no such file).
base::Result<std::string> WithKeyReuse(const std::string& renewal_config);

}  // namespace app
