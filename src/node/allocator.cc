#include "node/allocator.h"

#include <cstddef>
#include <cstdlib>

#include <gperftools/malloc_extension_c.h>
#include <sys/mman.h>

namespace node {

// tcmalloc keeps the range of a freed block for later allocations, and the kernel keeps the advice. The block is never
// touched, so it takes no memory yet.
void PreferHugePages() {
  constexpr std::size_t kHugePageBytes = 2u << 20;
  constexpr std::size_t kAdvisedBytes = 64u << 20;  // More would make idle connections cost their untouched buffers.
  void* const block = std::aligned_alloc(kHugePageBytes, kAdvisedBytes);
  if (block != nullptr) ::madvise(block, kAdvisedBytes, MADV_HUGEPAGE);  // Without it all works the same.
  std::free(block);
}

void ReturnFreeMemory() {
#if !__has_feature(address_sanitizer) && !__has_feature(thread_sanitizer)
  ::MallocExtension_ReleaseFreeMemory();
#endif
}

}  // namespace node
