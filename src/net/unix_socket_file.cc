#include "net/unix_socket_file.h"

#include <cerrno>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/descriptor.h"

namespace net {

base::Result<sockaddr_un> UnixAddressOf(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.empty() || path.size() >= sizeof address.sun_path) {
    return base::Error(base::Errc::kInvalid, fmt::format("the path of a socket has 1 to {} bytes, not {}",
                                                         sizeof address.sun_path - 1, path.size()));
  }
  path.copy(address.sun_path, path.size());
  return address;
}

base::Result<bool> RemoveStaleSocket(const std::string& path) {
  ASSIGN_OR_RETURN(const sockaddr_un address, UnixAddressOf(path));
  struct stat status{};
  if (::lstat(path.c_str(), &status) != 0) return false;  // If anything else is wrong, bind() reports it.
  if (!S_ISSOCK(status.st_mode)) return base::Error(base::Errc::kInvalid, path + " is not a socket");
  const base::Descriptor probe(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (probe.get() < 0) return base::ErrnoError("open a Unix socket", errno);
  const int code = ::connect(probe.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 ? 0 : errno;
  // EAGAIN comes from a listener whose backlog is full.
  if (code == 0 || code == EAGAIN) return base::Error(base::Errc::kBusy, "another program listens on " + path);
  if (code != ECONNREFUSED) return base::ErrnoError("check whether a program listens on " + path, code);
  if (::unlink(path.c_str()) != 0) return base::ErrnoError("remove the old socket " + path, errno);
  return true;
}

base::Result<> SetSocketPermissions(const UnixSocketFile& file) {
  const char* const path = file.path.c_str();
  struct stat status{};
  if (::lstat(path, &status) != 0) return base::ErrnoError("look at the socket " + file.path, errno);
  // The systemd unit forbids chown(2), even if it would change nothing.
  if (file.group && *file.group != status.st_gid && ::lchown(path, static_cast<uid_t>(-1), *file.group) != 0) {
    const int code = errno;
    return base::ErrnoError(
        fmt::format("set the group of {} (without root, give its directory that group and the setgid bit)", file.path),
        code);
  }
  if (::fchmodat(AT_FDCWD, path, file.mode, AT_SYMLINK_NOFOLLOW) != 0) {
    return base::ErrnoError("set the mode of " + file.path, errno);
  }
  return {};
}

}  // namespace net
