#include "mffs/write/buffer_pool.h"

#include <algorithm>
#include <list>
#include <new>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include "async/hop.h"
#include "base/check.h"
#include "mffs/write/idle_pages.h"

namespace mffs {

namespace {
constexpr std::uint64_t kAheadBytes = 4u << 20;
}  // namespace

Buffer::Buffer(Buffer&& other) noexcept
    : pool_(std::exchange(other.pool_, nullptr)),
      data_(std::exchange(other.data_, nullptr)),
      capacity_(std::exchange(other.capacity_, 0)),
      size_(std::exchange(other.size_, 0)) {}

Buffer& Buffer::operator=(Buffer&& other) noexcept {
  Buffer old(std::move(other));
  std::swap(pool_, old.pool_);
  std::swap(data_, old.data_);
  std::swap(capacity_, old.capacity_);
  std::swap(size_, old.size_);
  return *this;
}

Buffer::~Buffer() {
  if (pool_ != nullptr) pool_->GiveBack(data_, capacity_);
}

// The memory of one size. Owns an address range of which only touched pages cost memory.
class BufferPool::SizeClass {
 public:
  SizeClass(std::uint32_t buffer_bytes, const Options& options)
      : buffer_bytes_(buffer_bytes),
        keep_free_bytes_(options.keep_free_bytes),
        range_bytes_(options.budget_bytes / buffer_bytes * buffer_bytes),
        idle_pages_(buffer_bytes, static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE))) {
    void* range =
        ::mmap(nullptr, range_bytes_, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (range == MAP_FAILED) throw std::bad_alloc();
    range_ = static_cast<char*>(range);
    // A huge page under one small buffer would take 2 MiB for 8 KiB. Advice: it does not matter if the kernel declines.
    ::madvise(range_, range_bytes_, MADV_NOHUGEPAGE);
  }
  ~SizeClass() {
    if (range_ != nullptr) ::munmap(range_, range_bytes_);
  }
  SizeClass(SizeClass&& other) noexcept
      : buffer_bytes_(other.buffer_bytes_),
        keep_free_bytes_(other.keep_free_bytes_),
        range_bytes_(other.range_bytes_),
        range_(std::exchange(other.range_, nullptr)),
        fresh_at_(other.fresh_at_),
        resident_(std::move(other.resident_)),
        returned_(std::move(other.returned_)),
        idle_pages_(std::move(other.idle_pages_)) {}
  SizeClass& operator=(SizeClass&&) = delete;

  std::uint32_t buffer_bytes() const { return buffer_bytes_; }

  // The caller has checked the budget, so the range cannot be exhausted.
  char* Take() {
    // Warm memory first, then pages that the kernel has to fault in.
    for (std::vector<char*>* list : {&resident_, &returned_}) {
      if (list->empty()) continue;
      char* data = list->back();
      list->pop_back();
      if (list == &returned_) idle_pages_.MarkBusy(static_cast<std::uint64_t>(data - range_));
      return data;
    }
    CHECK(fresh_at_ < range_bytes_);
    return range_ + std::exchange(fresh_at_, fresh_at_ + buffer_bytes_);
  }

  void GiveBack(char* data) {
    CHECK(data >= range_ && data < range_ + range_bytes_);
    if (resident_.size() * buffer_bytes_ < keep_free_bytes_) {
      resident_.push_back(data);
      return;
    }
    if (const auto pages = idle_pages_.MarkIdle(static_cast<std::uint64_t>(data - range_))) {
      CHECK(::madvise(range_ + pages->offset, pages->bytes, MADV_DONTNEED) == 0);
    }
    returned_.push_back(data);
  }

 private:
  std::uint32_t buffer_bytes_;
  std::uint64_t keep_free_bytes_;
  std::uint64_t range_bytes_;
  char* range_ = nullptr;
  std::uint64_t fresh_at_ = 0;   // Never handed out from here on.
  std::vector<char*> resident_;  // Free, in memory; the warmest last.
  std::vector<char*> returned_;  // Free; their pages are given back unless other buffers need them.
  IdlePages idle_pages_;
};

// One call of Acquire() that waits. Its fields but the timer, which is its own shard's, are touched under the pool's
// lock.
struct BufferPool::Waiter {
  Waiter(const async::Executor& executor, std::chrono::milliseconds wait_max, std::uint32_t wanted)
      : home(executor), timer(executor, wait_max), bytes(wanted) {}

  const async::Executor home;
  async::SteadyTimer timer;
  const std::uint32_t bytes;
  bool is_served = false;
  Buffer buffer;
  std::list<std::shared_ptr<Waiter>>::iterator self;
};

struct BufferPool::Memory {
  explicit Memory(const Options& options) : free_bytes(options.budget_bytes) {
    for (const std::uint32_t bytes : {kSmallBytes, kMediumBytes, kLargeBytes}) classes.emplace_back(bytes, options);
  }

  SizeClass& ClassFor(std::uint32_t bytes) {
    for (SizeClass& size_class : classes) {
      if (bytes <= size_class.buffer_bytes()) return size_class;
    }
    CHECK(bytes <= kLargeBytes);
    std::unreachable();
  }

  std::uint64_t free_bytes;
  std::vector<SizeClass> classes;  // By size.
  std::list<std::shared_ptr<Waiter>> waiters;
};

// A waiter's place in the queue, until it is served or its task has ended (time-out, cancellation).
class BufferPool::Place {
 public:
  Place(BufferPool* pool, std::shared_ptr<Waiter> waiter) : pool_(pool), waiter_(std::move(waiter)) {
    pool_->memory_->With(
        [this](Memory& memory) { waiter_->self = memory.waiters.insert(memory.waiters.end(), waiter_); });
  }
  ~Place() { Leave(); }
  Place(const Place&) = delete;
  Place& operator=(const Place&) = delete;

  bool IsServed() const {
    return pool_->memory_->With([this](Memory&) { return waiter_->is_served; });
  }
  // Whether it was served; it is not any more from now on.
  bool Leave() {
    if (has_left_) return waiter_->is_served;
    has_left_ = true;
    const bool is_served = pool_->memory_->With([this](Memory& memory) {
      if (!waiter_->is_served) memory.waiters.erase(waiter_->self);
      return waiter_->is_served;
    });
    // The next may want less than this one did.
    if (!is_served) pool_->ServeWaiters();
    return is_served;
  }

 private:
  BufferPool* pool_;
  std::shared_ptr<Waiter> waiter_;
  bool has_left_ = false;
};

BufferPool::BufferPool(async::Executor executor, Options options) : executor_(executor), options_(options) {
  CHECK(options_.budget_bytes >= kLargeBytes);
  memory_ = std::make_unique<base::Guarded<Memory>>(options_);
}

BufferPool::~BufferPool() {
  CHECK(used_bytes() == 0);
  CHECK(waiting() == 0);
}

std::uint64_t BufferPool::used_bytes() const {
  return options_.budget_bytes - memory_->With([](const Memory& memory) { return memory.free_bytes; });
}

std::size_t BufferPool::waiting() const {
  return memory_->With([](const Memory& memory) { return memory.waiters.size(); });
}

Buffer BufferPool::TryAcquire(std::uint32_t bytes) {
  for (;;) {
    bool somebody_waits = false;
    Buffer buffer = memory_->With([this, bytes, &somebody_waits](Memory& memory) {
      somebody_waits = !memory.waiters.empty();
      return somebody_waits ? Buffer() : Take(this, &memory, bytes);
    });
    if (buffer.data() != nullptr || somebody_waits || !ReclaimOne()) return buffer;
  }
}

async::Task<base::Result<Buffer>> BufferPool::Acquire(std::uint32_t bytes) {
  Buffer buffer = TryAcquire(bytes);
  if (buffer.data() != nullptr) co_return buffer;
  const auto waiter = std::make_shared<Waiter>(co_await asio::this_coro::executor, options_.wait_max, bytes);
  Place place(this, waiter);
  // Another thread may have given some back before this place was taken, and only the keeper's can ask the keeper.
  ServeWaiters();
  if (!place.IsServed()) {
    // Being served ends the wait as a cancellation of the timer; a cancelled task unwinds at its next co_await.
    const auto [ec] = co_await waiter->timer.async_wait(async::as_result);
    if (!place.Leave() && !ec) {
      co_return base::Error(base::Errc::kBusy,
                            fmt::format("no mail buffer was free within {} ms; all {} MiB are in use",
                                        options_.wait_max.count(), options_.budget_bytes >> 20));
    }
    const auto cancellation = co_await asio::this_coro::cancellation_state;
    if (cancellation.cancelled() != asio::cancellation_type::none) {
      throw boost::system::system_error(asio::error::operation_aborted);
    }
  }
  CHECK(place.Leave());
  co_return std::move(waiter->buffer);
}

// Without memory when the budget is used up.
Buffer BufferPool::Take(BufferPool* pool, Memory* memory, std::uint32_t bytes) {
  SizeClass& size_class = memory->ClassFor(bytes);
  const std::uint32_t capacity = size_class.buffer_bytes();
  if (memory->free_bytes < capacity) return {};
  memory->free_bytes -= capacity;
  return Buffer(pool, size_class.Take(), capacity);
}

void BufferPool::GiveBack(char* data, std::uint32_t capacity) {
  const bool somebody_waits = memory_->With([data, capacity](Memory& memory) {
    memory.ClassFor(capacity).GiveBack(data);
    memory.free_bytes += capacity;
    return !memory.waiters.empty();
  });
  if (!somebody_waits) return;
  // What is reclaimed goes to the one it was reclaimed for.
  const bool is_reclaimed = !async::IsElsewhere(executor_) && is_reclaiming_;
  if (!is_reclaimed) ServeWaiters();
}

void BufferPool::ServeWaiters() {
  for (;;) {
    bool somebody_waits = false;
    const auto served = memory_->With([this, &somebody_waits](Memory& memory) -> std::shared_ptr<Waiter> {
      somebody_waits = !memory.waiters.empty();
      if (!somebody_waits) return nullptr;
      std::shared_ptr<Waiter> first = memory.waiters.front();
      first->buffer = Take(this, &memory, first->bytes);
      if (first->buffer.data() == nullptr) return nullptr;
      first->is_served = true;
      memory.waiters.pop_front();
      return first;
    });
    if (served != nullptr) {
      async::PostTo(served->home, [served] { served->timer.cancel(); });
    } else if (!somebody_waits) {
      return;
    } else if (async::IsElsewhere(executor_)) {
      asio::post(executor_, [this] {
        ServeWaiters();
        ReclaimAhead();
      });
      return;
    } else if (!ReclaimOne()) {
      return;
    }
  }
}

// The keeper may fill the budget. Only its own thread can ask it for room: some for the next callers elsewhere saves
// each of them the way here.
void BufferPool::ReclaimAhead() {
  const std::uint64_t ahead_bytes = std::min(kAheadBytes, options_.budget_bytes / 16);
  while (options_.budget_bytes - used_bytes() < ahead_bytes && ReclaimOne()) {
  }
}

// False: nothing is kept that could be given up, or this is not the keeper's thread.
bool BufferPool::ReclaimOne() {
  if (async::IsElsewhere(executor_) || is_reclaiming_ || !free_one_) return false;
  is_reclaiming_ = true;
  const bool has_freed = free_one_();
  is_reclaiming_ = false;
  return has_freed;
}

}  // namespace mffs
