// What `posthorn setup` finds out about the machine, and lets its service manager do.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>

#include "base/result.h"

namespace app {

// The machine's own name if it lies in the domain, else "mx." and the domain.
std::string ProposeHostname(const std::string& domain);

// What is free for a file in `folder`, which need not be there yet.
std::uint64_t FreeBytes(const std::string& folder);
// Two thirds of what is free, in whole GiB where there are some: the index and the log need room, too.
std::uint64_t ProposeVolumeBytes(std::uint64_t free_bytes);

bool HasIpv6();
// Whether a program listens on this TCP port.
bool IsPortTaken(std::uint16_t port);
// Returns the name of the machine's time zone, or "UTC" if that is not known.
std::string ProposeTimeZone();

// Whether systemd runs this machine and has the unit of the package.
bool HasSystemdUnit();
// Whether the unit's sandbox hides this absolute path from the node.
bool IsHiddenFromUnit(const std::string& path);
// Lets the node write to this folder from its next start on, with a drop-in for the unit. An empty `folder` removes
// the drop-in. Errors: kIo, and those of the file.
base::Result<> AllowUnitToWriteBackups(const std::string& folder);
// The node begins anew with its configuration, now and at each boot. Errors: kIo, with what to look at.
base::Result<> RestartUnit();

// Runs a program of the PATH on our terminal, waits for it, and returns whether it exited with 0.
bool Succeeds(std::initializer_list<const char*> command);

}  // namespace app
