// RecentCopies: the mails that this node has let into inboxes lately, so that they can be found by likeness when their
// campaign becomes known.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/guarded.h"
#include "filter/learn/sketch.h"
#include "filter/reputation/known_identity.h"

namespace filter {

struct RecentCopy {
  std::string mail_id;
  base::WallTime received{};
  learn::Sketch sketch{};
  Identities senders{};
  std::vector<std::string> accounts{};  // In whose inboxes it may still be unread.
};

// Thread: any. Only in memory: at most `bytes_max`, about 400 bytes for a mail to one user. The oldest go first.
class RecentCopies {
 public:
  using Number = std::uint64_t;  // Of a mail, in the order of Add().
  struct Limits {
    std::size_t bytes_max = 16u << 20;
    std::chrono::hours age_max{72};  // A weekend.
  };
  RecentCopies() : RecentCopies(Limits()) {}
  explicit RecentCopies(Limits limits) : limits_(limits) {}

  // While it is off, it forgets everything and adds nothing.
  void SetOn(bool is_on);
  void Add(RecentCopy copy);

  bool empty() const;
  // The mails that still have an account and may be like the sketch. Linear: about 1 ns a mail.
  std::vector<Number> FindLike(const learn::Sketch& sketch, base::WallTime now) const;
  // Nothing: it has been forgotten.
  std::optional<RecentCopy> Get(Number number) const;
  // Only these accounts are left to look at.
  void SetAccounts(Number number, std::vector<std::string> accounts);

 private:
  struct Slot {
    RecentCopy copy;
    std::size_t bytes = 0;
  };
  struct Ring {
    bool is_on = true;
    Number first = 0;
    std::size_t bytes = 0;
    std::deque<Slot> slots;
    std::deque<learn::Outline> outlines;  // Of each slot. Apart, so that a search reads little memory.

    void DropOldest();
    RecentCopy* Find(Number number) { return number - first < slots.size() ? &slots[number - first].copy : nullptr; }
  };

  const Limits limits_;
  mutable base::Guarded<Ring> ring_;
};

}  // namespace filter
