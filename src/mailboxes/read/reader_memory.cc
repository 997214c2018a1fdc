#include "mailboxes/read/reader_memory.h"

#include <algorithm>

#include "mail/mime/structure_scanner.h"
#include "search/message_text.h"

namespace mailboxes {

std::uint64_t MemoryOfReader(std::uint64_t size_bytes) {
  return 2 * std::min<std::uint64_t>(size_bytes, search::kWholeMessageBytesMax);
}

std::uint64_t MemoryOfScan(std::uint64_t size_bytes) {
  if (size_bytes <= search::kWholeMessageBytesMax) return MemoryOfReader(size_bytes);
  return MemoryOfReader(size_bytes) +
         std::min<std::uint64_t>(size_bytes, mail::StructureScannerLimits().kept_bytes_max);
}

}  // namespace mailboxes
