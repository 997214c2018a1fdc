// UidSet: UIDs of one folder, as ranges. Stored: docs/format/accounts.md, "Migration"
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/fields.h"

namespace transfer {

// It holds UIDs from 1 to 2^32 - 2. Memory: 8 bytes a range.
class UidSet {
 public:
  void Add(std::uint32_t uid) { Add(uid, uid + 1); }
  // Without `end`.
  void Add(std::uint32_t first, std::uint32_t end);
  bool Contains(std::uint32_t uid) const { return FirstAbsentFrom(uid) != uid; }
  std::uint32_t FirstAbsentFrom(std::uint32_t uid) const;
  // Forgets the lowest ranges. False: it has no more than that many.
  bool CutTo(std::size_t ranges_max);
  // Adds the shortest gaps, until it has no more than that many ranges, or one.
  void JoinTo(std::size_t ranges_max);

  friend bool operator==(const UidSet&, const UidSet&) = default;
  friend void PutField(base::FieldWriter& out, const UidSet& set);
  friend void GetField(base::FieldReader& in, UidSet& set);

 private:
  struct Range {
    std::uint32_t first = 0;
    std::uint32_t end = 0;
    friend bool operator==(const Range&, const Range&) = default;
  };
  std::vector<Range> ranges_;  // They ascend, and no two touch.
};

}  // namespace transfer
