// posthorn filter replay: what is held or waits in the queue is judged anew by the running node's filter.
#pragma once

#include <CLI/App.hpp>

#include "app/cli/invocation.h"

namespace app {

// Holds what the options are parsed into. Borrows both, which outlive it.
class FilterReplaySubcommand {
 public:
  FilterReplaySubcommand(CLI::App* group, Invocation* invocation);
  FilterReplaySubcommand(const FilterReplaySubcommand&) = delete;
  FilterReplaySubcommand& operator=(const FilterReplaySubcommand&) = delete;

 private:
  int Replay();

  Invocation* invocation_;
  bool dry_run_ = false;
  bool quiet_ = false;
};

}  // namespace app
