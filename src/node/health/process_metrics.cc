#include "node/health/process_metrics.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <system_error>

#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

namespace node {
namespace {

double BytesOfPages(double pages) {
  return pages * static_cast<double>(::sysconf(_SC_PAGESIZE));
}

double ReadResidentBytes() {
  double mapped_pages = 0;
  double resident_pages = 0;
  std::ifstream("/proc/self/statm") >> mapped_pages >> resident_pages;
  return BytesOfPages(resident_pages);
}

double ReadMemoryLimitBytes() {
  constexpr std::string_view kUnified = "0::";
  const double physical = BytesOfPages(static_cast<double>(::sysconf(_SC_PHYS_PAGES)));
  std::ifstream groups("/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    if (!line.starts_with(kUnified)) continue;
    std::ifstream file("/sys/fs/cgroup" + line.substr(kUnified.size()) + "/memory.max");
    if (double limit = 0; file >> limit) return std::min(limit, physical);
  }
  return physical;
}

double CountOpenDescriptors() {
  constexpr const char* kFolder = "/proc/self/fd";
  // Since Linux 6.2 the size is the count, which saves listing an entry for each connection.
  struct stat folder{};
  if (::stat(kFolder, &folder) == 0 && folder.st_size > 0) return static_cast<double>(folder.st_size);
  double count = 0;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(kFolder, error), end; entry != end; entry.increment(error)) count += 1;
  return count;
}

double ReadDescriptorLimit() {
  rlimit limit{};
  return ::getrlimit(RLIMIT_NOFILE, &limit) == 0 ? static_cast<double>(limit.rlim_cur) : 0;
}

}  // namespace

void AddProcessMetrics(base::MetricsRegistry* registry) {
  registry->AddCallback("posthorn_process_resident_memory_bytes", "Resident memory of the process.", ReadResidentBytes);
  registry->AddCallback("posthorn_process_memory_limit_bytes",
                        "Memory of the machine, or the limit of the process's cgroup if that is lower.",
                        ReadMemoryLimitBytes);
  registry->AddCallback("posthorn_process_open_fds", "Open file descriptors.", CountOpenDescriptors);
  registry->AddCallback("posthorn_process_max_fds", "Limit of open file descriptors.", ReadDescriptorLimit);
}

}  // namespace node
