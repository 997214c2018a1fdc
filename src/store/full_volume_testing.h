// For tests of a volume that takes nothing but removals.
#pragma once

#include <string>

#include <gtest/gtest.h>

#include "store/testing.h"

namespace store {

// Fills the volume with live records, until neither changes nor snapshots find room.
inline void FillReserves(TestNode& node) {
  const mffs::RecordKey key{.type = 2, .index = 1};
  const std::string body(200'000, 'x');
  while (node.Run(node.volume().AppendCopy(mffs::Stream::kMeta, key, "", body, mffs::Need::kState)).has_value()) {
  }
  ASSERT_FALSE(node.volume().Admit(mffs::Stream::kMeta, 100, mffs::Need::kAccepted).has_value());
}

}  // namespace store
