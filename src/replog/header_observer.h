// HeaderObserver: a state machine that also wants the header of each mail that it applies, without a read of the disk.
#pragma once

#include <string>
#include <utility>

#include "replog/state_machine.h"

namespace replog {

// Implemented beside StateMachine. Thread: the log's shard.
class HeaderObserver {
 public:
  virtual ~HeaderObserver() = default;

  // Called directly before Apply() of the mail's entry, with its header or its first 64 KiB. Not called where the log
  // does not have the mail in memory: in a replay, and for a mail in parts that another node has sent.
  virtual void ObserveHeader(std::string header) = 0;
};

inline void ShowHeaderTo(StateMachine* machine, std::string header) {
  auto* const observer = header.empty() ? nullptr : dynamic_cast<HeaderObserver*>(machine);
  if (observer != nullptr) observer->ObserveHeader(std::move(header));
}

}  // namespace replog
