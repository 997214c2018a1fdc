#include "app/cli/node/config_user.h"

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/config/config_files.h"

namespace app {
namespace {

using node::NamedFile;
using routing::Problem;

std::string WhatToDo(const NamedFile& file, const RunAs& user) {
  if (file.key.starts_with("tls.")) {
    return fmt::format(
        "run /usr/share/posthorn/certbot-hook as certbot's deploy hook, which copies it to /etc/posthorn/tls, where {} "
        "may read it; then name the copy here",
        user.name);
  }
  return "give it to the user's group (chgrp, chmod 0640), and let the group into its folder";
}

// For each path one byte: 'y' or 'n'.
[[noreturn]] void TellWhatIsClosed(const RunAs& user, const std::vector<std::string>& paths, int answer) {
  if (!BecomeUser(user)) ::_exit(1);
  for (const std::string& path : paths) {
    const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    const char is_closed = file < 0 && (errno == EACCES || errno == EPERM) ? 'y' : 'n';
    if (::write(answer, &is_closed, 1) != 1) ::_exit(1);
    if (file >= 0) ::close(file);
  }
  ::_exit(0);
}

}  // namespace

std::vector<std::string> FilesClosedTo(const RunAs& user, const std::vector<std::string>& paths) {
  std::vector<std::string> closed;
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return closed;
  const pid_t child = ::fork();
  if (child == 0) TellWhatIsClosed(user, paths, ends[1]);
  ::close(ends[1]);
  char is_closed = 'n';
  for (const std::string& path : paths) {
    if (child < 0 || ::read(ends[0], &is_closed, 1) != 1) break;
    if (is_closed == 'y') closed.push_back(path);
  }
  ::close(ends[0]);
  if (child > 0) ::waitpid(child, nullptr, 0);
  return closed;
}

std::vector<Problem> CheckNodeUser(const node::NodeConfig& config) {
  const auto user = WhomToBecome(config);
  if (!user) return {{"run_as", 0, user.error().message()}};
  if (!*user) return {};
  const std::vector<NamedFile> files = node::FilesOf(config);
  std::vector<std::string> paths;
  std::ranges::transform(files, std::back_inserter(paths), &NamedFile::path);
  const std::vector<std::string> closed = FilesClosedTo(**user, paths);
  std::vector<Problem> problems;
  for (const NamedFile& file : files) {
    if (std::ranges::find(closed, file.path) == closed.end()) continue;
    problems.push_back(
        {file.key, 0,
         fmt::format("the node's user {} may not read {}: {}", (*user)->name, file.path, WhatToDo(file, **user))});
  }
  return problems;
}

}  // namespace app
