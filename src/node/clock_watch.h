// ClockWatch: keeps the node's CheckedClock across restarts, and reports jumps and skew. docs/design/clock.md
#pragma once

#include <optional>
#include <string>

#include "async/asio.h"
#include "async/task_group.h"
#include "node/node.h"

namespace node {

// A file that cannot be read or written is logged, and only delays expiry.
//
// Thread: the engine's. Made before anything that expires, because it reads the file. Await Stop() before destruction.
class ClockWatch {
 public:
  explicit ClockWatch(Node::Parts* parts);

  // Returns when the file has this start.
  async::Task<void> Start();
  async::Task<void> Stop();

  // For `status`. Nothing: the clock has not jumped lately.
  std::optional<std::string> Warning() const;

 private:
  async::Task<void> Run();
  async::Task<void> Save();

  Node::Parts* parts_;
  std::string path_;
  bool is_started_ = false;
  async::TaskGroup tasks_;
};

}  // namespace node
