// The values that a test with a match type compares with its keys: header fields, addresses, dates, the body.
#pragma once

#include "sieve/match.h"
#include "sieve/run_state.h"
#include "sieve/script.h"

namespace sieve {

// May halt the run.
void AddComparedValues(const Call& test, RunState* state, Matcher* matcher);

}  // namespace sieve
