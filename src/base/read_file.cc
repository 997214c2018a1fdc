#include "base/read_file.h"

#include <cerrno>
#include <cstddef>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/descriptor.h"

namespace base {
namespace {

constexpr std::size_t kStartBytes = 64u << 10;

// Fills a part of the buffer, and returns what read(2) would.
using ReadSome = std::function<ssize_t(std::span<char>)>;

bool AcceptsPipeAt(std::string_view path, Pipes pipes) {
  const bool is_open =
      path.starts_with("/dev/fd/") || path.starts_with("/proc/") || path == "/dev/stdin" || path == "/dev/null";
  return pipes == Pipes::kAccepted || (pipes == Pipes::kIfOpen && is_open);
}

Error TooLargeFileError(std::string_view name, std::uint64_t bytes_max) {
  const bool is_whole_mib = bytes_max > 0 && bytes_max % (1u << 20) == 0;
  return Error(Errc::kInvalid, fmt::format("{} is too large: it has more than {} {}", name,
                                           is_whole_mib ? bytes_max >> 20 : bytes_max, is_whole_mib ? "MiB" : "bytes"));
}

// `size_bytes` is only a hint: a pipe tells no size, and a file may grow.
Result<std::string> ReadToEnd(const ReadSome& read_some, std::size_t size_bytes, const std::string& name,
                              const ReadFileOptions& options) {
  std::string bytes;
  std::string piece(kStartBytes, '\0');
  for (;;) {
    const ssize_t got = read_some(piece);
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return ErrnoError("read " + name, errno);
    if (got == 0) return bytes;
    const auto count = static_cast<std::size_t>(got);
    if (bytes.size() + count > options.bytes_max) return TooLargeFileError(name, options.bytes_max);
    const bool passes_start = bytes.size() <= kStartBytes && bytes.size() + count > kStartBytes;
    bytes.append(piece, 0, count);
    if (!passes_start) continue;
    Result<> checked = options.check_start ? options.check_start(bytes.substr(0, kStartBytes)) : Result<>();
    if (!checked) return std::move(checked).error().In(name);
    if (size_bytes > bytes.size()) bytes.reserve(size_bytes);
  }
}

}  // namespace

Result<std::string> ReadFile(const std::string& path, const ReadFileOptions& options) {
  const std::string& name = options.name.empty() ? path : options.name;
  const bool accepts_pipe = AcceptsPipeAt(path, options.pipes);
  // Without O_NONBLOCK, opening a pipe waits for its writer.
  const int flags =
      O_RDONLY | O_CLOEXEC | O_NOCTTY | (accepts_pipe ? 0 : O_NONBLOCK) | (options.follows_link ? 0 : O_NOFOLLOW);
  const Descriptor file(::openat(options.folder, path.c_str(), flags));
  struct stat status{};
  if (!file.is_open() || ::fstat(file.get(), &status) != 0) return ErrnoError("read " + name, errno);
  if (S_ISDIR(status.st_mode)) return ErrnoError("read " + name, EISDIR);
  if (!S_ISREG(status.st_mode) && !accepts_pipe)
    return Error(Errc::kInvalid, name + " is a pipe or device: name a file");
  const auto size_bytes = static_cast<std::size_t>(status.st_size);
  if (size_bytes > options.bytes_max) return TooLargeFileError(name, options.bytes_max);
  const auto read_some = [&file](std::span<char> buffer) { return ::read(file.get(), buffer.data(), buffer.size()); };
  return ReadToEnd(read_some, size_bytes, name, options);
}

Result<std::string> ReadStream(std::istream* input, const ReadFileOptions& options) {
  const auto read_some = [input](std::span<char> buffer) -> ssize_t {
    input->read(buffer.data(), std::ssize(buffer));
    errno = EIO;  // A stream does not tell why it has failed.
    return input->bad() ? -1 : input->gcount();
  };
  return ReadToEnd(read_some, 0, options.name, options);
}

}  // namespace base
