// LineWriter: writes lines on a thread of its own, so that a slow terminal or pipe holds nobody up.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>

#include "base/rush.h"

namespace base {

// A line goes out at once. Where more than 50 a second keep coming they gather for 100 ms, or until a quarter of
// `waiting_bytes_max` waits, and take one write together.
//
// Thread: any. Destruction waits until all that was taken is written. Memory: twice `waiting_bytes_max`.
class LineWriter {
 public:
  static constexpr std::uint32_t kCalmLinesAtOnce = 400;
  static constexpr std::chrono::milliseconds kGatheringMax{100};

  // `write` gets whole lines, on the writer's thread, and may block.
  LineWriter(std::function<void(std::string_view)> write, std::size_t waiting_bytes_max,
             std::chrono::milliseconds gathering_max = kGatheringMax);
  ~LineWriter();
  LineWriter(const LineWriter&) = delete;
  LineWriter& operator=(const LineWriter&) = delete;

  // With their line ends. False: too much waits already, and they are not taken.
  bool Add(std::string_view lines);

 private:
  void Work();
  bool IsDue() const { return is_ending_ || waiting_.size() >= waiting_bytes_max_ / 4; }

  std::function<void(std::string_view)> write_;
  std::size_t waiting_bytes_max_;
  std::chrono::milliseconds gathering_max_;
  std::mutex mutex_;
  std::condition_variable wake_;
  std::string waiting_;
  Rush rush_;
  bool gathers_ = false;
  bool is_asleep_ = false;  // Until somebody wakes it.
  bool is_ending_ = false;
  std::thread thread_;  // Last: it uses the others.
};

}  // namespace base
