#include "node/sessions/thread_utilization.h"

#include <filesystem>
#include <future>
#include <thread>

#include <gtest/gtest.h>
#include <pthread.h>

namespace node {
namespace {

using namespace std::chrono_literals;

// It is busy whether or not the machine has a core for it.
std::jthread Spin(const char* name) {
  std::promise<void> named;
  std::future<void> has_name = named.get_future();
  std::jthread thread([name, named = std::move(named)](const std::stop_token& stop) mutable {
    ::pthread_setname_np(::pthread_self(), name);
    named.set_value();
    while (!stop.stop_requested()) {
    }
  });
  has_name.wait();
  return thread;
}

// The time is what is measured, so there is no condition to wait for.
double UtilizationBeside(const char* name) {
  const std::jthread busy = Spin(name);
  ThreadUtilization threads;
  threads.Read();
  std::this_thread::sleep_for(400ms);
  return threads.Read();
}

TEST(ThreadUtilization, IsThatOfTheBusiestThreadOnAMailsPath) {
  if (!std::filesystem::exists("/proc/self/schedstat")) GTEST_SKIP() << "this kernel does not count it";
  EXPECT_GT(UtilizationBeside("tls"), 0.6);
  EXPECT_GT(UtilizationBeside("sessions-1"), 0.6);
  EXPECT_LT(UtilizationBeside("zeroer"), 0.4);
}

}  // namespace
}  // namespace node
