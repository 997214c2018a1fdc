// The command line of the program `posthorn`. docs/reference/cli.md
#pragma once

#include <istream>
#include <ostream>

namespace app {

// Where a command reads and writes: the standard streams, or a test's.
struct Terminal {
  std::istream* in;
  std::ostream* out;
  std::ostream* err;
};

// Exit codes. 75 is EX_TEMPFAIL of sysexits.h: try again when the node runs. 78 is EX_CONFIG: `serve` would fail again
// until somebody mends the file, so the systemd unit does not try (RestartPreventExitStatus=).
inline constexpr int kExitOk = 0;
inline constexpr int kExitFailed = 1;
inline constexpr int kExitUsage = 2;
inline constexpr int kExitNoNode = 75;
inline constexpr int kExitBadConfig = 78;

// Runs one command and returns the exit code. Each error is one sentence on the error stream.
int RunCommandLine(int argc, const char* const* argv, Terminal terminal);

}  // namespace app
