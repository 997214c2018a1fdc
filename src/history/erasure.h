// EventEraser: takes one account out of the records of the history. docs/format/history.md, "Erased events"
#pragma once

#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "history/event.h"

namespace history {

// A canonical address, for the time in which one account had it.
struct AddressSpan {
  std::string address;
  base::WallTime after = base::WallTime::min();
  base::WallTime until = base::WallTime::max();

  bool Has(base::WallTime time) const { return time > after && time <= until; }
};

// A mail that the account has sent, or has got alone, goes with all its events. In other events the address is masked.
// All sizes stay, so the positions in the index hold.
//
// Thread: one at a time. Pure.
class EventEraser {
 public:
  // Later events than `until` are of another account with the same address.
  EventEraser(std::vector<AddressSpan> spans, char recipient_delimiter, base::WallTime until)
      : spans_(std::move(spans)), delimiter_(recipient_delimiter), until_(until) {}

  // The events of one record; records must come in their order. False: nothing has changed. An event that is later than
  // `now` was written before the clock went back, and so counts as earlier than `until`.
  bool Erase(std::span<char> events, base::WallTime now);

 private:
  void TakeAddressesAt(base::WallTime time, bool takes_all);
  bool IsOwn(std::string_view address) const;
  // Remembers the mail if it is.
  bool IsOfOwnMail(const Event& event);
  // How many bytes at the front of `text` are the address, with or without a detail. 0: none.
  std::size_t MatchAt(std::string_view text, std::string_view address) const;
  bool Mask(std::span<char> event) const;

  std::vector<AddressSpan> spans_;
  std::vector<std::string> addresses_;  // The account's, at the time of the current event.
  char delimiter_;
  base::WallTime until_;
  std::set<std::pair<replog::PartitionId, replog::Index>> own_mails_;  // Queued ones.
};

}  // namespace history
