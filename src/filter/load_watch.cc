#include "filter/load_watch.h"

#include <boost/asio/post.hpp>

namespace filter {

bool LoadWatch::IsBusy() {
  if (!state_->is_measuring) Measure();
  return clock_->SteadyNow() < state_->busy_until;
}

bool LoadWatch::PutsOff() {
  if (state_->put_off == kBurstMails) return false;
  state_->put_off += 1;
  return true;
}

// What is posted now runs after all that is ready.
void LoadWatch::Measure() {
  state_->is_measuring = true;
  asio::post(executor_, [clock = clock_, state = state_, began = clock_->SteadyNow()] {
    const base::SteadyTime now = clock->SteadyNow();
    state->is_measuring = false;
    state->long_waits = now - began >= kLongWait ? state->long_waits + 1 : 0;
    if (state->long_waits < kWaitsInARow) return;
    if (now >= state->busy_until + kCalmAfter) state->put_off = 0;
    state->busy_until = now + kBusyFor;
  });
}

}  // namespace filter
