// Patience: how much longer a session waits for its client.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

namespace smtp {

// Usually each silence has the whole time-out. A client that is granted less, since places or memory lack, has that
// much for all its pauses together: else a NOOP or a byte now and then would keep what it holds for ever. The bytes of
// a mail earn the time back.
//
// A value; pure.
class Patience {
 public:
  using Duration = std::chrono::microseconds;
  static constexpr std::int64_t kBytesASecond = 16 << 10;

  // Of a client that has been silent for `silent`. Zero or less: it has waited enough.
  Duration Left(std::chrono::seconds usual, std::chrono::seconds granted, Duration silent) const {
    return granted < usual ? granted - pauses_ - silent : usual - silent;
  }

  // Only those that end while less is granted.
  void NotePause(Duration pause) { pauses_ += pause; }
  void NoteBytesOfMail(std::size_t bytes) {
    const Duration earned = Duration(std::chrono::seconds(static_cast<std::int64_t>(bytes))) / kBytesASecond;
    pauses_ -= std::min(pauses_, earned);
  }
  void NoteMailAccepted() { pauses_ = {}; }

 private:
  Duration pauses_{0};
};

}  // namespace smtp
