#include "app/transfer/pst_file.h"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <string_view>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "app/cli/text.h"
#include "base/descriptor.h"
#include "base/text.h"
#include "filter/decoder/protocol.h"
#include "filter/decoder/sandbox.h"
#include "mail/ascii.h"
#include "transfer/files.h"
#include "transfer/readpst_output.h"
#include "transfer/saved_files.h"

namespace app {
namespace {

constexpr std::size_t kPstHeaderBytes = 512;
constexpr std::size_t kUnpackedFileBytesMax = 2ull << 30;
constexpr std::size_t kReadpstMemoryBytesMax = 8ull << 30;
constexpr std::size_t kReadpstOutputBytesMax = 64u << 20;
constexpr std::string_view kElsewhere = "unpack the PST file; TMPDIR names another folder for that";

[[noreturn]] void RemoveWhenClosed(int pipe, const std::filesystem::path& folder) noexcept;
base::Error NoRoomToUnpack(const std::string& folder, std::uint64_t pst_bytes);
base::Result<std::string> FindReadpst();
base::Result<std::uint64_t> SizeOfWholePst(int file);
base::Error FailureOfReadpst(const filter::decoder::Sandbox::Exit& exit, std::string_view output);

}  // namespace

bool IsPstFile(const std::string& path) {
  const base::Descriptor file(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  const std::string beginning = transfer::ReadPart(file.get(), 0, kPstHeaderBytes).value_or("");
  return transfer::KindOfFile("", beginning).kind == transfer::FileKind::kPst;
}

// /tmp is often in memory.
UnpackedPst::UnpackedPst() : scratch_(std::getenv("TMPDIR") != nullptr ? std::getenv("TMPDIR") : "/var/tmp") {}

UnpackedPst::~UnpackedPst() {
  lifeline_ = base::Descriptor();
  if (cleaner_ > 0) TEMP_FAILURE_RETRY(::waitpid(cleaner_, nullptr, 0));
}

base::Result<std::vector<std::string>> UnpackedPst::Fill(const std::string& path, Items items) {
  using filter::decoder::Sandbox;
  ASSIGN_OR_RETURN(const std::string program, FindReadpst());
  const base::Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.is_open()) return base::ErrnoError("open " + path, errno);
  base::Result<std::uint64_t> size_bytes = SizeOfWholePst(file.get());
  if (!size_bytes) return std::move(size_bytes).error().In(path);
  if (::mkdir(folder().c_str(), 0700) != 0) return base::ErrnoError("make " + folder(), errno).In(kElsewhere);
  // The node may live on the same file system, so this is not left to be found out by filling it.
  if (std::error_code failed; std::filesystem::space(folder(), failed).available < *size_bytes) {
    return NoRoomToUnpack(folder(), *size_bytes);
  }
  RETURN_IF_ERROR(StartCleaner());
  ASSIGN_OR_RETURN(const base::Descriptor output, filter::decoder::MakeMemoryFile());
  // Far more than it needs: the limit only ends a loop in a damaged file.
  const std::chrono::seconds cpu_time_max(60 + (*size_bytes >> 20));
  // -D: with Deleted Items. -e: a file for each mail, with its attachments. -8: UTF-8. -j 0: no processes of its own.
  // -tac: only appointments and contacts.
  const char* const choice = items == Items::kAll ? "-D" : "-tac";
  auto exit = Sandbox::Unpack({program, choice, "-e", "-8", "-j", "0", "-o", folder(), "--", path},
                              {.input = file.get(), .output = output.get(), .output_bytes_max = kUnpackedFileBytesMax},
                              {path, folder(), cpu_time_max, kReadpstMemoryBytesMax});
  if (!exit) return std::move(exit).error().In("run readpst");
  // readpst does not check its writes, and would leave mails cut off without a word.
  const std::string probe = folder() + "/.room";
  if (base::Result<> room = transfer::ReplaceFile(probe, std::string(1u << 20, 'x')); !room) {
    if (room.error().code() == base::Errc::kNoSpace) return NoRoomToUnpack(folder(), *size_bytes);
    return std::move(room).error().In(kElsewhere);
  }
  ::unlink(probe.c_str());
  ASSIGN_OR_RETURN(const std::string said, filter::decoder::ReadMemoryFile(output.get(), kReadpstOutputBytesMax));
  if (exit->code != 0 || exit->signal != 0) return FailureOfReadpst(*exit, said).In(path);
  return transfer::SkippedByReadpst(said);
}

// A signal handler could not remove a tree, and would not run after SIGKILL.
base::Result<> UnpackedPst::StartCleaner() {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return base::ErrnoError("make a pipe", errno);
  const base::Descriptor reading(ends[0]);
  lifeline_ = base::Descriptor(ends[1]);
  cleaner_ = ::fork();
  if (cleaner_ < 0) return base::ErrnoError("fork", errno);
  if (cleaner_ == 0) RemoveWhenClosed(reading.get(), std::filesystem::path(folder()).parent_path());
  return {};
}

namespace {

void RemoveWhenClosed(int pipe, const std::filesystem::path& folder) noexcept {
  constexpr int kAttemptsMax = 10;
  // Neither the terminal nor a service manager may end it together with its parent.
  ::setsid();
  sigset_t all;
  ::sigfillset(&all);
  ::sigprocmask(SIG_BLOCK, &all, nullptr);
  ::dup2(pipe, STDIN_FILENO);
  ::closefrom(STDERR_FILENO + 1);
  char nothing = 0;
  TEMP_FAILURE_RETRY(::read(STDIN_FILENO, &nothing, 1));
  // readpst may write a last file before it follows its parent.
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    std::error_code failed;
    std::filesystem::remove_all(folder, failed);
    if (!failed) break;
  }
  ::_exit(0);
}

base::Error NoRoomToUnpack(const std::string& folder, std::uint64_t pst_bytes) {
  return {
      base::Errc::kNoSpace,
      fmt::format("{} has no room to unpack the PST file, which takes about {}; free up space there, or set TMPDIR "
                  "to another folder",
                  std::filesystem::path(folder).parent_path().parent_path().string(), ReadableBytes(2 * pst_bytes))};
}

base::Result<std::string> FindReadpst() {
  const char* const given = std::getenv("PATH");
  for (std::string_view folders = given != nullptr ? given : "/usr/bin"; !folders.empty();) {
    std::string program = fmt::format("{}/readpst", base::TakeUntil(&folders, ':'));
    if (program.starts_with('/') && ::access(program.c_str(), X_OK) == 0) return program;
  }
  return base::Error(base::Errc::kNotFound, "a PST file needs the program readpst; install the package pst-utils");
}

// The header has the size of the file ([MS-PST] §2.2.2.5, ibFileEof). readpst would pass over what is missing.
base::Result<std::uint64_t> SizeOfWholePst(int file) {
  constexpr std::size_t kVersionAt = 10;
  constexpr unsigned char kFirstUnicodeVersion = 21;
  ASSIGN_OR_RETURN(const std::string header, transfer::ReadPart(file, 0, kPstHeaderBytes));
  std::uint64_t whole_bytes = kPstHeaderBytes;
  if (header.size() == kPstHeaderBytes) {
    const bool is_unicode = static_cast<unsigned char>(header[kVersionAt]) >= kFirstUnicodeVersion;
    const std::string_view field = std::string_view(header).substr(is_unicode ? 184 : 168, is_unicode ? 8 : 4);
    whole_bytes = 0;
    for (auto byte = field.rbegin(); byte != field.rend(); ++byte) {
      whole_bytes = whole_bytes << 8 | static_cast<unsigned char>(*byte);
    }
  }
  const off_t end = ::lseek(file, 0, SEEK_END);
  if (end < 0) return base::ErrnoError("seek", errno);
  if (static_cast<std::uint64_t>(end) >= whole_bytes) return static_cast<std::uint64_t>(end);
  return base::Error(
      base::Errc::kCorrupt,
      fmt::format("the file is cut off after {} of {} bytes; close Outlook, and copy it again", end, whole_bytes));
}

base::Error FailureOfReadpst(const filter::decoder::Sandbox::Exit& exit, std::string_view output) {
  constexpr std::size_t kShownBytesMax = 200;
  output = mail::Trim(output);
  const std::string_view last_line = mail::Trim(output.substr(output.rfind('\n') + 1)).substr(0, kShownBytesMax);
  const std::string how = exit.signal != 0 ? fmt::format("crashed or exceeded a limit (signal {})", exit.signal)
                                           : fmt::format("failed with the exit code {}", exit.code);
  return {base::Errc::kCorrupt, fmt::format("readpst {} after \"{}\"; repair the file with Outlook's scanpst.exe", how,
                                            Printable(last_line))};
}

}  // namespace
}  // namespace app
