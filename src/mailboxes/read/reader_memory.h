// The most memory that a MessageReader takes, for those who reserve it first.
#pragma once

#include <cstdint>

namespace mailboxes {

// One that gives pieces.
std::uint64_t MemoryOfReader(std::uint64_t size_bytes);
// One that is asked for the structure.
std::uint64_t MemoryOfScan(std::uint64_t size_bytes);

}  // namespace mailboxes
