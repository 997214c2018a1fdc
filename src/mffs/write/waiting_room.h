// WaitingRoom: where records wait that let others go first, as long as the device is slow.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "base/clock.h"
#include "mffs/format/format.h"
#include "mffs/write/request_list.h"

namespace mffs {

// All records of a write are durable together, so a small one takes as long as whatever it shares the write with, and
// waits for the write before. Where the device writes slowly, few large records are let into each write, and the small
// ones of mail that somebody waits for are through in no time. Where it takes as long for much as for little, nobody
// waits here (docs/design/mail-flow.md, "Disk overload").
//
// How fast the device is follows from its writes: by how much longer the large ones take than the small ones. So what a
// flush takes, however small the write is, does not count.
//
// Pure; thread: one. Times are those of the volume's clock: with a clock that stands nobody waits.
class WaitingRoom {
 public:
  // Each lane has a row of its own, and they take turns.
  explicit WaitingRoom(std::size_t lanes) : lanes_(lanes) {}

  // A write has ended. The device came to it when it was done with the one before.
  void Written(std::size_t bytes, base::SteadyTime begun, base::SteadyTime now);
  bool IsNeeded() const { return BytesAtOnce() < kBlockBytesMax; }
  // So many bytes hold up nobody who comes behind them: they take a millisecond, or no longer than a flush does.
  std::uint64_t BytesUnnoticed() const { return BytesIn(TimeUnnoticed()); }

  void Add(std::size_t lane, AppendRequest* request);
  bool empty() const { return waiting_ == 0; }
  // For the next write: twice BytesUnnoticed(), but one record at least.
  void LetIn(const std::function<void(std::size_t lane, AppendRequest* request)>& enter);
  // Those of a lane, which will not be written.
  RequestList TakeAll(std::size_t lane);

 private:
  using Seconds = std::chrono::duration<double>;
  // Of a write in the averages: about the last sixteen count.
  static constexpr double kWeight = 1. / 16;

  std::uint64_t BytesAtOnce() const { return BytesIn(2 * TimeUnnoticed()); }
  Seconds TimeUnnoticed() const;
  std::uint64_t BytesIn(Seconds time) const;

  std::vector<RequestList> lanes_;
  std::size_t waiting_ = 0;
  std::size_t last_lane_ = 0;  // That had its turn.

  // Moving averages over writes, from which the regression line of time over bytes has its slope.
  bool has_writes_ = false;
  double bytes_ = 0;
  Seconds took_{0};
  double variance_ = 0;       // Of the bytes.
  double covariance_ = 0;     // Of bytes and seconds.
  base::SteadyTime written_;  // When the last one ended.
};

}  // namespace mffs
