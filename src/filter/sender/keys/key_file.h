// Private DKIM keys in the file formats of other mail software. Pure.
#pragma once

#include <string>

#include "base/result.h"
#include "filter/sender/keys/key_signing.h"

namespace filter::sender {

// Reads PEM, DER, DER in base64, and a raw Ed25519 key in base64: the seed alone (dkimpy), or followed by the public
// key (Rspamd). Text may have any Unicode encoding, line ends and indentation.
// Errors: kInvalid, with a sentence that says what the file is instead. It quotes nothing from the file.
base::Result<SigningKey> ParseKeyFile(std::string bytes);

}  // namespace filter::sender
