// Reads a whole file that people bring: configuration, tables, scripts, keys and imports. Blocks.
// mail::TextOfFile turns the bytes into text.
#pragma once

#include <cstdint>
#include <functional>
#include <istream>
#include <string>

#include <fcntl.h>

#include "base/result.h"

namespace base {

// Whether the path may name a pipe or a device, which can keep the reader waiting for ever.
enum class Pipes : std::uint8_t {
  kRefused,
  kIfOpen,  // Only one that the process has open, such as /dev/stdin or a shell's `<(...)`, and /dev/null.
  kAccepted,
};

struct ReadFileOptions {
  std::uint64_t bytes_max = 0;
  Pipes pipes = Pipes::kRefused;
  std::string name{};        // What errors call the file. Empty: its path.
  int folder = AT_FDCWD;     // Where a relative path begins.
  bool follows_link = true;  // Whether the last part of the path may be a symbolic link.
  // Gets the first 64 KiB of a longer file, and can refuse it before the rest is read.
  std::function<Result<>(std::string)> check_start{};
};

// Errors: kInvalid (too large, or a pipe that is refused), those of `check_start`, and those of errno.
Result<std::string> ReadFile(const std::string& path, const ReadFileOptions& options);

// The same for standard input. Uses only `bytes_max`, `name` and `check_start`.
Result<std::string> ReadStream(std::istream* input, const ReadFileOptions& options);

}  // namespace base
