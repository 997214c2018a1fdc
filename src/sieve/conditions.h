// The tests of Sieve.
#pragma once

#include "sieve/run_state.h"
#include "sieve/script.h"

namespace sieve {

// May halt the run.
bool Evaluate(const Call& test, RunState* state);

}  // namespace sieve
