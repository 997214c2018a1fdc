#include "app/program_clock.h"

#include <cstdlib>

#include <fcntl.h>
#include <sys/mman.h>

#include "base/check.h"
#include "base/descriptor.h"

namespace app {

ProgramClock::ProgramClock() {
  const char* const path = std::getenv("POSTHORN_TEST_CLOCK");
  if (path == nullptr) return;
  const base::Descriptor file(::open(path, O_RDONLY | O_CLOEXEC));
  void* const mapped = ::mmap(nullptr, sizeof(*lead_seconds_), PROT_READ, MAP_SHARED, file.get(), 0);
  CHECK(mapped != MAP_FAILED);
  lead_seconds_ = static_cast<std::atomic<std::int64_t>*>(mapped);
}

ProgramClock::~ProgramClock() {
  if (is_movable()) ::munmap(lead_seconds_, sizeof(*lead_seconds_));
}

}  // namespace app
