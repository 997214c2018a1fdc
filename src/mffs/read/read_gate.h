// ReadGate: keeps a crowd of reads from standing before the writes of a disk that is behind.
// docs/design/storage.md, "A slow disk"
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <optional>
#include <utility>

#include "async/asio.h"
#include "base/slow_thresholds.h"

namespace mffs {

// While the disk is behind, no read begins while slow::kReadBytesMax are being read. Reads start in their order.
//
// Thread: one shard. Outlives its turns.
class ReadGate {
 public:
  // Of one read, from the wish for it to its end or its cancellation.
  class Turn {
   public:
    Turn(ReadGate* gate, std::uint64_t bytes);
    ~Turn();
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

    bool has_come() const { return !waiting_.has_value(); }
    // After the gate's patience it comes whatever the disk does.
    async::Task<void> Await();

   private:
    friend class ReadGate;
    void Come();

    ReadGate* const gate_;
    const std::uint64_t bytes_;
    std::optional<std::list<Turn*>::iterator> waiting_;
    std::optional<async::SteadyTimer> patience_;
  };

  ReadGate(async::Executor executor, std::chrono::milliseconds patience, std::function<bool()> is_disk_behind)
      : executor_(std::move(executor)), patience_(patience), is_disk_behind_(std::move(is_disk_behind)) {}

  bool is_reading() const { return bytes_ > 0; }

 private:
  bool HasRoom() const { return bytes_ < base::slow::kReadBytesMax || !is_disk_behind_(); }

  const async::Executor executor_;
  const std::chrono::milliseconds patience_;
  const std::function<bool()> is_disk_behind_;
  std::uint64_t bytes_ = 0;  // Of the turns that have come.
  std::list<Turn*> waiting_;
};

}  // namespace mffs
