// ThreadUtilization: how busy the threads are that every incoming mail has to pass.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/descriptor.h"

namespace node {

// A thread is busy while it runs or waits for a core, as the kernel counts it in /proc/PID/task/TID/schedstat. So the
// figure rises both when one thread is the bottleneck and when other threads or programs take the cores, and work of a
// lower priority does not raise it. Without that file it is 0.
//
// Thread: the engine's. The others are found by their names: "sessions-N", and "tls" for handshakes.
class ThreadUtilization {
 public:
  // Since the last call, from 0 to 1: the highest of the calling thread, of the session threads on average, and of the
  // handshake workers on average.
  double Read();

 private:
  enum class Group : std::uint8_t { kEngine, kSessions, kHandshakes };
  struct Thread {
    Group group;
    base::Descriptor schedstat;
    std::chrono::nanoseconds busy;  // At the last call.
  };
  void FindThreads();
  static std::optional<Group> GroupOf(const std::string& id, const std::string& name);

  std::map<std::string, Thread> threads_;  // By id.
  std::chrono::steady_clock::time_point read_at_{};
  std::chrono::steady_clock::time_point find_at_{};
};

}  // namespace node
