#include "filter/decoder/sandbox.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <fstream>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/capability.h>
#include <linux/landlock.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/descriptor.h"
#include "base/write_all.h"
#include "filter/decoder/system_call_filter.h"

namespace filter::decoder {
namespace {

// As in the shell. The dynamic loader uses the second one too.
constexpr int kExitNotConfined = 126;
constexpr int kExitNotStarted = 127;

struct ChildLimits {
  std::size_t address_space_bytes = Sandbox::kMemoryBytesMax;
  std::chrono::seconds cpu_time = Sandbox::kCpuTimeMax;
  std::uint32_t capabilities = 0;  // Those of the first 32 that it keeps, if it has them.
};

// `unpacking` may be null.
base::Result<Sandbox::Exit> RunProgram(std::vector<std::string> command, const Sandbox::Files& files,
                                       const std::string& filter, const ChildLimits& limits,
                                       const Sandbox::Unpacking* unpacking);
base::Result<Sandbox::Exit> RunInChild(const std::function<int()>& work);
bool LimitSelf(const Sandbox::Files& files, const ChildLimits& limits);
std::size_t AddressSpaceInUse();
base::Result<base::Descriptor> MakeFileRules(const std::string& program, const Sandbox::Unpacking* unpacking);

}  // namespace

base::Result<Sandbox> Sandbox::Make() {
  Sandbox sandbox;
  ASSIGN_OR_RETURN(sandbox.filter_of_functions_, CompileSystemCallFilter(Allowed::kComputing));
  ASSIGN_OR_RETURN(sandbox.filter_of_programs_, CompileSystemCallFilter(Allowed::kReadingFiles));
  return sandbox;
}

base::Result<Sandbox::Exit> Sandbox::Call(const Function& function, const Files& files,
                                          std::chrono::seconds cpu_time_max) const {
  const off_t end = ::lseek(files.input, 0, SEEK_END);
  if (end < 0) return base::ErrnoError("seek", errno);
  const auto size = static_cast<std::size_t>(end);
  return RunInChild([&] {
    const void* const input = size == 0 ? "" : ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE, files.input, 0);
    if (input == MAP_FAILED || !LimitSelf(files, {AddressSpaceInUse() + kMemoryBytesMax, cpu_time_max}))
      return kExitNotConfined;
    ::closefrom(STDERR_FILENO + 1);
    if (!InstallSystemCallFilter(filter_of_functions_)) return kExitNotConfined;
    const std::optional<std::string> output = function({static_cast<const char*>(input), size});
    return output && base::WriteAll(STDOUT_FILENO, *output) == 0 ? 0 : 1;
  });
}

base::Result<Sandbox::Exit> Sandbox::Run(std::vector<std::string> command, const Files& files,
                                         std::chrono::seconds cpu_time_max) const {
  return RunProgram(std::move(command), files, filter_of_programs_, {.cpu_time = cpu_time_max}, nullptr);
}

base::Result<Sandbox::Exit> Sandbox::Unpack(std::vector<std::string> command, const Files& files,
                                            const Unpacking& unpacking) {
  ASSIGN_OR_RETURN(const std::string filter, CompileSystemCallFilter(Allowed::kWritingFiles));
  // Root must be able to name a file in a user's home. Landlock still keeps the program from all others.
  const ChildLimits limits{unpacking.memory_bytes_max, unpacking.cpu_time_max, 1u << CAP_DAC_READ_SEARCH};
  return RunProgram(std::move(command), files, filter, limits, &unpacking);
}

namespace {

base::Result<Sandbox::Exit> RunProgram(std::vector<std::string> command, const Sandbox::Files& files,
                                       const std::string& filter, const ChildLimits& limits,
                                       const Sandbox::Unpacking* unpacking) {
  const base::Error not_started(base::Errc::kNotFound, fmt::format("{} cannot be run", command.front()));
  if (::access(command.front().c_str(), X_OK) != 0) return base::Error(not_started);
  ASSIGN_OR_RETURN(const base::Descriptor rules, MakeFileRules(command.front(), unpacking));
  std::vector<char*> arguments(command.size() + 1);
  for (std::size_t i = 0; i < command.size(); ++i) arguments[i] = command[i].data();
  std::array<char*, 1> environment{};
  ASSIGN_OR_RETURN(const Sandbox::Exit exit, RunInChild([&] {
                     if (!LimitSelf(files, limits)) return kExitNotConfined;
                     if (unpacking != nullptr && ::dup2(STDOUT_FILENO, STDERR_FILENO) < 0) return kExitNotConfined;
                     if (::syscall(SYS_landlock_restrict_self, rules.get(), 0) != 0) return kExitNotConfined;
                     ::closefrom(STDERR_FILENO + 1);
                     if (!InstallSystemCallFilter(filter)) return kExitNotConfined;
                     ::execve(arguments.front(), arguments.data(), environment.data());
                     return kExitNotStarted;
                   }));
  if (exit.code == kExitNotStarted) return base::Error(not_started);
  return exit;
}

// An exception must end the child, and not unwind into the code of its parent.
[[noreturn]] void EndChildAfter(const std::function<int()>& work, pid_t parent) noexcept {
  const bool ends_with_parent = ::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && ::getppid() == parent;
  ::_exit(ends_with_parent ? work() : kExitNotConfined);
}

base::Result<Sandbox::Exit> RunInChild(const std::function<int()>& work) {
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child < 0) return base::ErrnoError("fork", errno);
  if (child == 0) EndChildAfter(work, parent);
  int status = 0;
  rusage usage{};
  if (TEMP_FAILURE_RETRY(::wait4(child, &status, 0, &usage)) < 0) return base::ErrnoError("wait", errno);
  const Sandbox::Exit exit{.code = WIFEXITED(status) ? WEXITSTATUS(status) : 0,
                           .signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0,
                           .cpu_time = std::chrono::seconds(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
                                       std::chrono::microseconds(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec)};
  if (exit.code != kExitNotConfined) return exit;
  return base::Error(base::Errc::kUnsupported, "the kernel refuses to confine a process (seccomp, Landlock)");
}

// Never raises a limit that the operator has set lower.
bool LowerLimit(int resource, rlim_t most) {
  rlimit limit{};
  if (::getrlimit(resource, &limit) != 0) return false;
  limit.rlim_cur = limit.rlim_max = std::min(limit.rlim_max, most);
  return ::setrlimit(resource, &limit) == 0;
}

bool LimitSelf(const Sandbox::Files& files, const ChildLimits& limits) {
  // The systemd unit forbids this call, but leaves only CAP_NET_BIND_SERVICE, which is useless without a socket.
  __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
  std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> held{};
  if (limits.capabilities != 0) ::syscall(SYS_capget, &header, held.data());
  std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> kept{};
  kept[0].effective = kept[0].permitted = held[0].effective & limits.capabilities;
  ::syscall(SYS_capset, &header, kept.data());
  return ::dup2(files.input, STDIN_FILENO) >= 0 && ::lseek(STDIN_FILENO, 0, SEEK_SET) == 0 &&
         ::dup2(files.output, STDOUT_FILENO) >= 0 && LowerLimit(RLIMIT_CORE, 0) &&
         LowerLimit(RLIMIT_CPU, limits.cpu_time.count()) && LowerLimit(RLIMIT_FSIZE, files.output_bytes_max) &&
         LowerLimit(RLIMIT_AS, limits.address_space_bytes) && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0;
}

// The program and its libraries take some hundred MiB, and terabytes under a sanitizer.
std::size_t AddressSpaceInUse() {
  std::size_t pages = 0;
  std::ifstream("/proc/self/statm") >> pages;
  return pages * static_cast<std::size_t>(::getpagesize());
}

base::Result<base::Descriptor> MakeFileRules(const std::string& program, const Sandbox::Unpacking* unpacking) {
  // All rights of Landlock's first version. The later ones concern calls that seccomp refuses anyway.
  const landlock_ruleset_attr handled{.handled_access_fs = 2 * LANDLOCK_ACCESS_FS_MAKE_SYM - 1};
  base::Descriptor rules(static_cast<int>(::syscall(SYS_landlock_create_ruleset, &handled, sizeof handled, 0)));
  if (!rules.is_open()) {
    return base::Error(base::Errc::kUnsupported,
                       "Landlock is needed to keep the decoder from the node's files, and the kernel or the "
                       "container does not offer it");
  }
  const auto allow = [&rules](const char* path, std::uint64_t rights) {
    const base::Descriptor place(::open(path, O_PATH | O_CLOEXEC));
    const landlock_path_beneath_attr rule{.allowed_access = rights, .parent_fd = place.get()};
    // A rule that fails only leaves the program with less.
    if (place.is_open()) ::syscall(SYS_landlock_add_rule, rules.get(), LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
  };
  constexpr std::uint64_t kOfFile = LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_EXECUTE;
  allow(program.c_str(), kOfFile);
  allow("/etc/ld.so.cache", kOfFile);
  // No fonts: text in a font that is not embedded is extracted without being drawn.
  for (const char* const folder : {"/usr/bin", "/usr/lib", "/usr/lib64", "/lib", "/lib64", "/usr/share/poppler"}) {
    allow(folder, kOfFile | LANDLOCK_ACCESS_FS_READ_DIR);
  }
  if (unpacking == nullptr) return rules;
  allow(unpacking->file.c_str(), LANDLOCK_ACCESS_FS_READ_FILE);
  allow(unpacking->folder.c_str(), LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_WRITE_FILE |
                                       LANDLOCK_ACCESS_FS_MAKE_REG | LANDLOCK_ACCESS_FS_MAKE_DIR);
  return rules;
}

}  // namespace
}  // namespace filter::decoder
