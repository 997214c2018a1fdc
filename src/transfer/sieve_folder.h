// Sieve scripts as Dovecot keeps them in a user's home: sieve/NAME.sieve, and the link .dovecot.sieve to the active
// one.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"

namespace transfer {

struct SieveFolder {
  std::map<std::string, std::string> scripts;  // By name.
  std::string active;                          // Empty: none is.
  std::vector<std::string> faults{};           // A sentence for each file that could not be read.
};

// The home that goes with a Maildir: that of an export, its folder "home", the Maildir itself, or the folder above it.
// Nothing: none has scripts.
std::optional<std::string> FindSieveHome(const std::string& maildir);

// Follows no symbolic link below `home`, because its owner must not make an import read other people's files. Scripts
// come in UTF-8. Errors: kNotFound, kDenied, kIo.
base::Result<SieveFolder> ReadSieveFolder(const std::string& home);

// Writes a home into the Maildir. Other scripts of an earlier export stay, inactive.
// Errors: those of the disk.
base::Result<> WriteSieveFolder(const std::string& maildir, const SieveFolder& folder);

}  // namespace transfer
