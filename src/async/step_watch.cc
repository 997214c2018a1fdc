#include "async/step_watch.h"

#include <cerrno>
#include <utility>

#include <execinfo.h>
#include <fmt/format.h>
#include <unistd.h>

#include "async/processor_time.h"
#include "base/check.h"
#include "base/log.h"

// Where the program lies in memory: the linker gives these names.
extern "C" const char __executable_start;  // NOLINT(bugprone-reserved-identifier)
extern "C" const char etext;

namespace async {
namespace {

using std::chrono::nanoseconds;

constexpr int kSignal = SIGPROF;
constexpr int kOwnCalls = 3;  // The signal's own, which are the innermost.

}  // namespace

StepWatch::StepWatch(std::string thread, nanoseconds limit)
    : thread_(std::move(thread)), limit_(limit), began_ns_(ProcessorTime().count()) {
  ::backtrace(calls_.data(), 1);  // The first call loads a library, which a signal must not.
  struct sigaction action{};
  action.sa_sigaction = &StepWatch::OnSignal;
  action.sa_flags = SA_SIGINFO | SA_RESTART | SA_ONSTACK;  // The thread may be on a small stack of the Raft engine.
  CHECK(::sigaction(kSignal, &action, nullptr) == 0);
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = kSignal;
  event.sigev_value.sival_ptr = this;
  event._sigev_un._tid = ::gettid();  // What glibc has no other name for.
  CHECK(::timer_create(CLOCK_THREAD_CPUTIME_ID, &event, &timer_) == 0);
  WakeAt(ProcessorTime() + limit_);
}

StepWatch::~StepWatch() {
  ::timer_delete(timer_);
}

void StepWatch::StepEnded() {
  const nanoseconds now = ProcessorTime();
  const nanoseconds took = now - nanoseconds(began_ns_.load(std::memory_order_relaxed));
  if (took > limit_) {
    const std::chrono::duration<double, std::milli> ms = took;
    base::LogWarning("long_step", {{"thread", thread_}, {"ms", ms.count()}, {"where", Where()}});
  }
  call_count_.store(0, std::memory_order_relaxed);
  // The log has taken its time too, which is not the next step's.
  began_ns_.store((took > limit_ ? ProcessorTime() : now).count(), std::memory_order_relaxed);
}

void StepWatch::OnSignal(int, siginfo_t* info, void*) {
  const int error = errno;
  if (info->si_code == SI_TIMER) static_cast<StepWatch*>(info->si_value.sival_ptr)->LookAtStep();
  errno = error;
}

// One signal watches many steps: it comes again when the one that runs now would be too long.
void StepWatch::LookAtStep() {
  const nanoseconds end = nanoseconds(began_ns_.load(std::memory_order_relaxed)) + limit_;
  const nanoseconds now = ProcessorTime();
  if (now < end) return WakeAt(end);
  if (call_count_.load(std::memory_order_relaxed) == 0) {
    call_count_.store(::backtrace(calls_.data(), kCallsMax), std::memory_order_relaxed);
  }
  WakeAt(now + limit_);
}

void StepWatch::WakeAt(nanoseconds time) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time);
  itimerspec wake{};
  wake.it_value.tv_sec = seconds.count();
  wake.it_value.tv_nsec = (time - seconds).count();
  ::timer_settime(timer_, TIMER_ABSTIME, &wake, nullptr);
}

std::string StepWatch::Where() const {
  std::string where;
  for (int i = kOwnCalls; i < call_count_.load(std::memory_order_relaxed); ++i) {
    const auto* const call = static_cast<const char*>(calls_[static_cast<std::size_t>(i)]);
    if (call < &__executable_start || call >= &etext) continue;  // A library's.
    if (!where.empty()) where += ' ';
    where += fmt::format("{:#x}", call - &__executable_start);
  }
  return where;
}

}  // namespace async
