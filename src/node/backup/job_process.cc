#include "node/backup/job_process.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <utility>

#include <boost/json/parse.hpp>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/disk_priority.h"
#include "base/spawn.h"

namespace node {
namespace {

constexpr std::string_view kJobProcessName = "posthorn-job";
// Not the lowest, since a starved backup would keep its pins, and with them the volume's space, for long.
constexpr int kJobNiceness = 10;
constexpr std::size_t kJobResultBytesMax = 512u << 10;
constexpr std::size_t kJobLineBytesMax = 1000;
constexpr std::size_t kJobMessagesMax = 20;

// Returns the child's end. Only the node's end does not block.
base::Result<base::Descriptor> OpenJobPipe(base::Descriptor* reader) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return base::ErrnoError("make a pipe", errno);
  *reader = base::Descriptor(ends[0]);
  base::Descriptor writer(ends[1]);
  if (::fcntl(reader->get(), F_SETFL, O_NONBLOCK) != 0) return base::ErrnoError("make a pipe", errno);
  return writer;
}

// One read takes all that a pipe holds.
std::string ReadJobPipe(const base::Descriptor& pipe) {
  std::string bytes(static_cast<std::size_t>(std::max(::fcntl(pipe.get(), F_GETPIPE_SZ), 0)), '\0');
  const ssize_t count = ::read(pipe.get(), bytes.data(), bytes.size());
  bytes.resize(count > 0 ? static_cast<std::size_t>(count) : 0);
  return bytes;
}

std::optional<boost::json::object> ParseJobObject(std::string_view text) {
  boost::json::error_code failed;
  boost::json::value value = boost::json::parse(text, failed);
  return value.is_object() ? std::optional(std::move(value.get_object())) : std::nullopt;
}

}  // namespace

void PrepareIfJob(std::string_view program) {
  if (program != kJobProcessName) return;
  // A job that is refused any of these is still worth running.
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ::prctl(PR_SET_NAME, kJobProcessName.data());  // NOLINT(bugprone-suspicious-stringview-data-usage): a literal.
  ::setpriority(PRIO_PROCESS, 0, kJobNiceness);
  base::LowerDiskPriority(base::DiskPriority::kLow);
}

JobProcess::~JobProcess() {
  if (id_ == 0) return;
  // Waiting for a child that hangs on a dead mount would hang the node. The node's own exit frees it.
  Signal(SIGKILL);
  ::waitpid(id_, nullptr, WNOHANG);
}

JobProcess& JobProcess::operator=(JobProcess&& other) noexcept {
  std::swap(id_, other.id_);
  std::swap(out_, other.out_);
  std::swap(errors_, other.errors_);
  std::swap(printed_, other.printed_);
  std::swap(partial_error_line_, other.partial_error_line_);
  std::swap(output_, other.output_);
  return *this;
}

base::Result<> JobProcess::Start(Command command) {
  ASSIGN_OR_RETURN(const base::Descriptor out, OpenJobPipe(&out_));
  ASSIGN_OR_RETURN(const base::Descriptor errors, OpenJobPipe(&errors_));
  command.arguments.emplace(command.arguments.begin(), kJobProcessName);
  ASSIGN_OR_RETURN(id_, base::Spawn({.program = std::move(command.program),
                                     .arguments = std::move(command.arguments),
                                     .output = out.get(),
                                     .errors = errors.get(),
                                     .inherits_environment = true,
                                     .variables = std::move(command.variables)},
                                    "start its process"));
  return {};
}

bool JobProcess::Poll() {
  // The child is not reaped yet, so that no other process can get the number of its group.
  siginfo_t end{};
  const bool has_ended = ::waitid(P_PID, id_, &end, WEXITED | WNOHANG | WNOWAIT) != 0 || end.si_pid != 0;
  TakeOutput();
  if (!has_ended) return true;
  Signal(SIGKILL);
  ::waitpid(std::exchange(id_, 0), nullptr, WNOHANG);
  TakeErrorLine(std::exchange(partial_error_line_, {}));
  output_.exit_code = end.si_code == CLD_EXITED ? end.si_status : -std::max(end.si_status, 1);
  output_.result = ParseJobObject(std::exchange(printed_, {}));
  out_ = {};
  errors_ = {};
  return false;
}

void JobProcess::Signal(int signal) const {
  if (id_ != 0) ::kill(-id_, signal);
}

void JobProcess::TakeOutput() {
  const std::string more = ReadJobPipe(out_);
  if (printed_.size() < kJobResultBytesMax) printed_ += more;
  for (const char c : ReadJobPipe(errors_)) {
    if (c == '\n') {
      TakeErrorLine(std::exchange(partial_error_line_, {}));
    } else if (partial_error_line_.size() < kJobLineBytesMax) {
      partial_error_line_ += c;
    }
  }
}

void JobProcess::TakeErrorLine(std::string_view line) {
  constexpr std::string_view kPrefix = "posthorn: ";
  if (std::optional<boost::json::object> object = ParseJobObject(line)) {
    boost::json::value& progress = (*object)["progress"];
    if (progress.is_object()) output_.progress = std::move(progress.get_object());
    return;
  }
  if (line.starts_with(kPrefix)) line.remove_prefix(kPrefix.size());
  if (line.empty()) return;
  if (output_.messages.size() == kJobMessagesMax) output_.messages.erase(output_.messages.begin());
  output_.messages.emplace_back(line);
}

}  // namespace node
