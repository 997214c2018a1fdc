// SecretFile: a secret of the node, made at its first start and kept.
#pragma once

#include <string>

#include "base/result.h"

namespace node {

// The bytes of the file at `path`, which is made with random ones, readable to its owner only, when there is none or it
// is too short. Blocks on the disk: at the start only. Errors: kIo, and what the system says.
base::Result<std::string> EnsureSecretFile(const std::string& path);
// Another one in its place. Blocks on the disk too.
base::Result<> WriteSecretFile(const std::string& path, const std::string& secret);

}  // namespace node
