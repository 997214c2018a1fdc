// LineWriter: writes lines on a thread of its own, so that a slow terminal or pipe holds nobody up.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>

namespace base {

// A line goes out at once. Where more than 50 a second keep coming they gather for 20 ms, and take one write together.
//
// Thread: any. Destruction waits until all that was taken is written. Memory: twice `waiting_bytes_max`.
class LineWriter {
 public:
  // `write` gets whole lines, on the writer's thread, and may block.
  LineWriter(std::function<void(std::string_view)> write, std::size_t waiting_bytes_max);
  ~LineWriter();
  LineWriter(const LineWriter&) = delete;
  LineWriter& operator=(const LineWriter&) = delete;

  // With their line ends. False: too much waits already, and they are not taken.
  bool Add(std::string_view lines);

 private:
  void Work();

  std::function<void(std::string_view)> write_;
  std::size_t waiting_bytes_max_;
  std::mutex mutex_;
  std::condition_variable wake_;
  std::string waiting_;
  bool is_asleep_ = false;  // Until somebody wakes it.
  bool is_ending_ = false;
  std::thread thread_;  // Last: it uses the others.
};

}  // namespace base
