// The allocator of the program: tcmalloc (docs/decisions/0069-allocator.md). Builds with a sanitizer have its own.
#pragma once

namespace node {

// Lets the next 64 MiB of the heap lie in huge pages, also where the kernel gives those only on request. Call it once,
// at the start.
void PreferHugePages();

// What the allocator keeps for later goes back to the system.
void ReturnFreeMemory();

}  // namespace node
