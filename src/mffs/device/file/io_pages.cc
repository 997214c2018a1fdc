#include "mffs/device/file/io_pages.h"

#include <cstdint>
#include <cstdlib>

#include <sys/mman.h>

#include "mffs/device/block_device.h"

#if __has_feature(address_sanitizer)
#include <array>
#include <bit>
#include <vector>

#include <sanitizer/asan_interface.h>
#else
#include <atomic>
#include <bit>
#include <cstring>
#include <limits>
#include <thread>
#endif

namespace mffs {
namespace {

constexpr std::size_t kHugePageBytes = 2u << 20;

std::size_t InHugePages(std::size_t bytes) {
  return (bytes + kHugePageBytes - 1) / kHugePageBytes * kHugePageBytes;
}

}  // namespace

std::byte* MapHugePages(std::size_t bytes) {
  const std::size_t size = InHugePages(bytes);
  void* const mapped = ::mmap(nullptr, size + kHugePageBytes, PROT_READ | PROT_WRITE,
                              MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (mapped == MAP_FAILED) return nullptr;
  // The kernel aligns to small pages only: what lies before and behind the huge ones goes back.
  const std::size_t before = -reinterpret_cast<std::uintptr_t>(mapped) % kHugePageBytes;
  std::byte* const pages = static_cast<std::byte*>(mapped) + before;
  if (before > 0) ::munmap(mapped, before);
  ::munmap(pages + size, kHugePageBytes - before);
  ::madvise(pages, size, MADV_HUGEPAGE);  // Advice: without it all works the same.
  return pages;
}

void UnmapHugePages(std::byte* pages, std::size_t bytes) {
  ::munmap(pages, InHugePages(bytes));
}

#if __has_feature(address_sanitizer)

namespace {

// Sizes are powers of two from the first on; smaller pieces the sanitizer keeps itself.
constexpr std::size_t kKeptBytesMin = 64u << 10;
constexpr std::size_t kKeptBytesMax = 2u << 20;
constexpr std::size_t kKeptPerSize = 4;
constexpr std::size_t kSizes = std::countr_zero(kKeptBytesMax / kKeptBytesMin) + 1;

bool IsKept(std::size_t bytes) {
  return bytes >= kKeptBytesMin && bytes <= kKeptBytesMax;
}

// Pieces that were given back. Thread: the one that has it.
class KeptPages {
 public:
  KeptPages() = default;
  KeptPages(const KeptPages&) = delete;
  KeptPages& operator=(const KeptPages&) = delete;
  ~KeptPages() {
    for (std::size_t size = 0; size < kSizes; ++size) {
      for (std::byte* pages : kept_[size]) Free(pages, kKeptBytesMin << size);
    }
  }

  std::byte* Take(std::size_t bytes) {
    const std::size_t capacity = std::bit_ceil(bytes);
    std::vector<std::byte*>& kept = kept_[std::countr_zero(capacity / kKeptBytesMin)];
    std::byte* pages = nullptr;
    if (kept.empty()) {
      pages = static_cast<std::byte*>(std::aligned_alloc(kSectorBytes, capacity));
      if (pages == nullptr) return nullptr;
    } else {
      pages = kept.back();
      kept.pop_back();
    }
    ASAN_UNPOISON_MEMORY_REGION(pages, bytes);
    ASAN_POISON_MEMORY_REGION(pages + bytes, capacity - bytes);
    return pages;
  }
  void GiveBack(std::byte* pages, std::size_t bytes) {
    const std::size_t capacity = std::bit_ceil(bytes);
    std::vector<std::byte*>& kept = kept_[std::countr_zero(capacity / kKeptBytesMin)];
    if (kept.size() >= kKeptPerSize) return Free(pages, capacity);
    ASAN_POISON_MEMORY_REGION(pages, capacity);
    kept.push_back(pages);
  }

 private:
  static void Free(std::byte* pages, std::size_t capacity) {
    ASAN_UNPOISON_MEMORY_REGION(pages, capacity);
    std::free(pages);
  }

  std::array<std::vector<std::byte*>, kSizes> kept_;
};

KeptPages& Kept() {
  thread_local KeptPages kept;
  return kept;
}

}  // namespace

std::byte* TakePages(std::size_t bytes) {
  return IsKept(bytes) ? Kept().Take(bytes) : static_cast<std::byte*>(std::aligned_alloc(kSectorBytes, bytes));
}

void GiveBackPages(std::byte* pages, std::size_t bytes) {
  if (pages != nullptr && IsKept(bytes)) return Kept().GiveBack(pages, bytes);
  std::free(pages);
}

#else

namespace {

// Room for some large reads in huge pages. To the device each is then one piece and not a hundred, and a quick one
// reads a third more. The first who asks sets off a thread that gets the memory, which then stays: a huge page can take
// the kernel 5 ms.
class HugeSlots {
 public:
  static constexpr std::size_t kSlotBytes = 512u << 10;

  // Null: all are taken.
  std::byte* Take() {
    Bits taken = taken_.load(std::memory_order_relaxed);
    while (taken != kAll) {
      const int slot = std::countr_one(taken);
      if (taken_.compare_exchange_weak(taken, static_cast<Bits>(taken | 1u << slot), std::memory_order_acquire)) {
        return memory_ + static_cast<std::size_t>(slot) * kSlotBytes;
      }
    }
    return nullptr;
  }
  // False: it is none of these.
  bool GiveBack(const std::byte* pages) {
    const std::uintptr_t offset = reinterpret_cast<std::uintptr_t>(pages) - reinterpret_cast<std::uintptr_t>(memory_);
    if (memory_ == nullptr || offset >= kBytes) return false;
    taken_.fetch_and(static_cast<Bits>(~(1u << offset / kSlotBytes)), std::memory_order_release);
    return true;
  }

 private:
  using Bits = std::uint16_t;
  static constexpr Bits kAll = std::numeric_limits<Bits>::max();
  static constexpr std::size_t kBytes = std::numeric_limits<Bits>::digits * kSlotBytes;

  void Populate() {
    if (memory_ == nullptr) return;
    std::memset(memory_, 0, kBytes);
    taken_.store(0, std::memory_order_release);
  }

  std::byte* const memory_ = MapHugePages(kBytes);
  std::atomic<Bits> taken_ = kAll;
  std::jthread populating_{[this] { Populate(); }};
};

bool FillsASlot(std::size_t bytes) {
  return bytes > HugeSlots::kSlotBytes / 4 * 3 && bytes <= HugeSlots::kSlotBytes;
}

HugeSlots& Slots() {
  static HugeSlots slots;
  return slots;
}

}  // namespace

std::byte* TakePages(std::size_t bytes) {
  std::byte* const slot = FillsASlot(bytes) ? Slots().Take() : nullptr;
  return slot != nullptr ? slot : static_cast<std::byte*>(std::aligned_alloc(kSectorBytes, bytes));
}

void GiveBackPages(std::byte* pages, std::size_t bytes) {
  if (!FillsASlot(bytes) || !Slots().GiveBack(pages)) std::free(pages);
}

#endif

}  // namespace mffs
