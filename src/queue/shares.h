// Shares: whose turn it is among kinds of mail that wait for the same workers.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

namespace queue {

// Each kind has a stride, and moves on by it with each turn. The turn is that of the kind that would stand least far on
// afterwards. So of two that always have mail, one with a stride of 1 has 32 turns while the other with 32 has one; a
// kind that had none waiting comes at once, before what may wait; and none waits for ever.
//
// A value; pure. Constant cost. Nothing overflows: 2^64 strides are more than a node claims in its life.
class Shares {
 public:
  static constexpr std::size_t kKindsMax = 8;

  // Mail of this kind waits, and none did before: it has saved up no turns.
  void Begin(std::size_t kind) { at_[kind] = std::max(at_[kind], now_); }
  // How far on the kind would stand after a turn: the least has the next one.
  std::uint64_t AfterTurn(std::size_t kind, std::uint32_t stride) const { return BeforeTurn(kind, stride) + stride; }
  // Which of the first `kinds` has the next turn; `kinds` if none is waiting. Of equal ones it is the first.
  template <class IsWaiting, class StrideOf>
  std::size_t Next(std::size_t kinds, IsWaiting is_waiting, StrideOf stride_of) const {
    std::size_t next = kinds;
    std::uint64_t least = 0;
    for (std::size_t kind = 0; kind < kinds; ++kind) {
      if (!is_waiting(kind)) continue;
      const std::uint64_t after = AfterTurn(kind, stride_of(kind));
      if (next != kinds && after >= least) continue;
      next = kind;
      least = after;
    }
    return next;
  }
  void TakeTurn(std::size_t kind, std::uint32_t stride) {
    const std::uint64_t before = BeforeTurn(kind, stride);
    now_ = std::max(now_, before);
    at_[kind] = before + stride;
  }

 private:
  // What waited for a destination that was full or paused has saved up one turn, and no more: else it would keep all
  // others waiting when the destination is back.
  std::uint64_t BeforeTurn(std::size_t kind, std::uint32_t stride) const {
    return std::max(at_[kind] + stride, now_) - stride;
  }

  std::array<std::uint64_t, kKindsMax> at_{};
  std::uint64_t now_ = 0;  // Where the last turns began.
};

}  // namespace queue
