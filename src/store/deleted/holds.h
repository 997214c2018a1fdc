// Holds: tells the store whose deleted mail must be kept, whatever its age and the free space.
// docs/design/legal-hold.md
#pragma once

#include "async/asio.h"
#include "base/result.h"
#include "store/types.h"

namespace store {

// Thread: any, unless noted.
class Holds {
 public:
  virtual ~Holds() = default;

  // Returns when the answers below include every hold that has been acknowledged. Thread: the store's shard.
  // Errors: kBusy.
  virtual async::Task<base::Result<>> AwaitCurrent() const = 0;
  // False: no account is held.
  virtual bool MayHoldAny() const = 0;
  virtual bool IsHeld(const Account& account) const = 0;
};

}  // namespace store
