// For tests that add keys.
#pragma once

#include <optional>
#include <utility>

#include "deliver/signing/key_ring.h"

namespace deliver {

// A task that a test starts by itself must have a result that can be empty, and a key cannot.
inline async::Task<base::Result<std::optional<KeyReport>>> AddKey(KeyRing* keys, NewKey wanted) {
  ASSIGN_OR_CO_RETURN(KeyReport report, co_await keys->Add(std::move(wanted)));
  co_return std::optional(std::move(report));
}

}  // namespace deliver
