// What scripts have decided, as the actions that the queue and the history keep.
#pragma once

#include "queue/attempt.h"
#include "sieve/plan.h"

namespace deliver {

// Returns the action as if it was done as it stands.
queue::Action ActionOf(const sieve::Action& action);
queue::Action ActionOf(const sieve::Failure& failure);

}  // namespace deliver
