// The file of a listening Unix socket: its address, its permissions, and what an earlier process has left of it.
#pragma once

#include <optional>
#include <string>

#include <sys/types.h>
#include <sys/un.h>

#include "base/result.h"

namespace net {

struct UnixSocketFile {
  std::string path;
  std::optional<gid_t> group{};  // Nothing: the group that a new file gets in its directory.
  mode_t mode = 0660;
};

// Errors: kInvalid (the path is empty or too long).
base::Result<sockaddr_un> UnixAddressOf(const std::string& path);

// Removes the socket file if no process listens on it. Returns whether there was such a file.
// Errors: kBusy (a process listens there), kInvalid (the path is too long, or is not a socket), and those of errno.
base::Result<bool> RemoveStaleSocket(const std::string& path);

// Gives an existing socket file its group and mode. It follows no symbolic link, because root may call it in the
// directory of another user.
base::Result<> SetSocketPermissions(const UnixSocketFile& file);

}  // namespace net
