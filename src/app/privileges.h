// Privileges: what a node that root started gives up, and to whom. docs/reference/system.md, "Privileges"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <sys/types.h>

#include "base/result.h"
#include "node/config/config.h"

namespace app {

// A user of the machine.
struct RunAs {
  std::string name;
  uid_t user_id = 0;
  gid_t group_id = 0;
  std::vector<gid_t> groups{};  // That one, and those that list the user as a member; never root's.
};

// "user" (with its own group) or "user:group". Errors: kInvalid (no such user or group, or the user is root).
base::Result<RunAs> FindUser(std::string_view run_as);

// Whom to become: nobody, if we are not root or if `dev` allows to stay root. Errors: those of FindUser, with what to
// do.
base::Result<std::optional<RunAs>> WhomToBecome(const node::NodeConfig& config);

// As many descriptors and as much locked memory as this process may have (root: as much locked memory as it likes).
void RaiseLimits();

// The kernel doubles the table of a process's descriptors when it is full, and with more than one thread the caller
// stands still for tens of milliseconds each time (synchronize_rcu in fs/file.c): just when a flood of connections
// comes. So it gets its size before the first thread, for `count` or as many as the limit allows; 8 bytes each.
void ReserveDescriptors(std::uint64_t count);

// No program that this process or its threads start gains rights by a set-user-id bit. Before the first thread is made:
// each thread has its own flag and inherits it. Errors: kIo.
base::Result<> ForbidNewPrivileges();

// Gives to `user` the folder and all in it that belongs to root: regular files with one name, folders, sockets. What
// anybody could have put there to have it given away (symbolic links, further names of other files) is left alone, and
// so is what lies in a folder with the sticky bit, which is for everybody.
// Errors: kIo.
base::Result<> HandOver(const std::string& folder, const RunAs& user);
// The same for one regular file; anything else (a block device) is left alone.
base::Result<> HandOverFile(const std::string& path, const RunAs& user);

// Becomes `user` for good, with its groups, in all threads. Errors: kDenied; then the process must not go on.
base::Result<> BecomeUser(const RunAs& user);

}  // namespace app
