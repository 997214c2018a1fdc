#include "node/sessions/thread_utilization.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

namespace node {
namespace {

using std::chrono::nanoseconds;
using std::chrono::steady_clock;

// A thread names itself when it first runs, which may be after the first look.
constexpr std::chrono::seconds kFindEvery{10};

// The file begins with the nanoseconds on a core and those in a run queue.
nanoseconds BusyTimeIn(const base::Descriptor& schedstat) {
  std::array<char, 100> text{};
  if (::pread(schedstat.get(), text.data(), text.size() - 1, 0) <= 0) return {};
  std::int64_t running = 0;
  std::int64_t waiting = 0;
  std::istringstream(text.data()) >> running >> waiting;
  return nanoseconds(running + waiting);
}

}  // namespace

double ThreadUtilization::Read() {
  const steady_clock::time_point now = steady_clock::now();
  const std::chrono::duration<double> passed = now - std::exchange(read_at_, now);
  struct Sum {
    nanoseconds busy{0};
    int threads = 0;
  };
  std::map<Group, Sum> sums;
  for (auto& [id, thread] : threads_) {
    const nanoseconds busy = BusyTimeIn(thread.schedstat);
    sums[thread.group].busy += busy - std::exchange(thread.busy, busy);
    sums[thread.group].threads += 1;
  }
  if (now >= find_at_) {
    FindThreads();
    find_at_ = now + kFindEvery;
  }
  double highest = 0;
  for (const auto& [group, sum] : sums) highest = std::max(highest, sum.busy / passed / sum.threads);
  return std::min(highest, 1.0);
}

void ThreadUtilization::FindThreads() {
  std::error_code error;
  for (std::filesystem::directory_iterator task("/proc/self/task", error), end; task != end; task.increment(error)) {
    const std::string id = task->path().filename();
    if (threads_.contains(id)) continue;
    std::string name;
    std::ifstream(task->path() / "comm") >> name;
    const std::optional<Group> group = GroupOf(id, name);
    if (!group) continue;
    base::Descriptor schedstat(::open((task->path() / "schedstat").c_str(), O_RDONLY | O_CLOEXEC));
    if (schedstat.get() < 0) continue;
    const nanoseconds busy = BusyTimeIn(schedstat);
    threads_.emplace(id, Thread{.group = *group, .schedstat = std::move(schedstat), .busy = busy});
  }
}

std::optional<ThreadUtilization::Group> ThreadUtilization::GroupOf(const std::string& id, const std::string& name) {
  if (id == std::to_string(::gettid())) return Group::kEngine;
  if (name.starts_with("sessions-")) return Group::kSessions;
  if (name == "tls") return Group::kHandshakes;
  return std::nullopt;
}

}  // namespace node
