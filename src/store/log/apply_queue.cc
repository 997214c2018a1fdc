#include "store/log/apply_queue.h"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <thread>
#include <utility>

#include "base/log.h"
#include "store/log/apply.h"

namespace store {

namespace {

// A group this large goes to the worker though another is there: at replay the shard does not return to its loop in
// between.
constexpr std::uint64_t kGroupBytes = 1u << 20;
constexpr std::uint64_t kItemBytes = 256;  // What an entry takes besides its meta.
constexpr std::size_t kSpareTextBytes = 1u << 20;
constexpr std::chrono::milliseconds kBetweenTries{200};
// Entries gather only while more than 200 a second keep coming.
constexpr std::chrono::milliseconds kBetweenCalmEntries{5};
constexpr std::uint32_t kCalmEntriesAtOnce = 200;
constexpr std::chrono::milliseconds kGatheringMax{500};

struct Portions {
  std::size_t gathered_max = 0;
  // The kernel would let a whole group keep the core from a thread that clients wait for.
  std::size_t before_giving_way = 0;
};
// Who asks waits for some 8 ms, and another thread for a tenth of a millisecond or two.
constexpr Portions kOwnPortions{.gathered_max = 512, .before_giving_way = 10};
// A batch has several mails of a mailbox then, whose rows of mailbox, quota and partition are written once. The first
// entry of this node behind them may wait three times as long.
constexpr Portions kPortionsOfCopies{.gathered_max = 2048, .before_giving_way = 64};

const Portions& PortionsFor(bool has_only_copies) {
  return has_only_copies ? kPortionsOfCopies : kOwnPortions;
}

// RocksDB ends this by itself when there is space again: it looks each five seconds. It calls it "incomplete" where it
// could take more writes but has no memory for them.
bool IsForSpace(const rocksdb::Status& status) {
  return (status.IsNoSpace() && status.severity() < rocksdb::Status::kFatalError) || status.IsIncomplete();
}

}  // namespace

ApplyQueue::ApplyQueue(async::Executor executor, Index* index, const Gate* gate, Options options,
                       std::function<void(Effects)> visible)
    : executor_(executor),
      gate_(gate),
      options_(options),
      visible_(std::move(visible)),
      changes_(index, options.cached_mailboxes_max),
      pending_(std::make_unique<Group>()),
      rush_(kBetweenCalmEntries, kCalmEntriesAtOnce),
      gathering_(executor),
      room_(executor),
      worker_({.name = "store-apply", .threads = 1, .jobs_max = 1}) {
  changes_.SetRetry([this](const rocksdb::Status& status) { return AwaitSpace(status); });
}

ApplyQueue::~ApplyQueue() {
  is_ending_.store(true);
}

void ApplyQueue::Add(const replog::EntryView& entry, Done done, Hurry hurry) {
  Item& item = pending_->items.emplace_back();
  item.entry = entry;
  item.meta_offset = pending_->text.size();
  item.meta_bytes = entry.meta.size();
  item.done = std::move(done);
  pending_->text.append(entry.meta);
  pending_->has_only_copies = pending_->has_only_copies && entry.is_copy;
  last_groups_[entry.partition.value() % last_groups_.size()].store(handed_over_ + 1, std::memory_order_release);
  const bool gathers = hurry == Hurry::kWhenAskedFor && rush_.Comes(std::chrono::steady_clock::now(), kGatheringMax);
  Added(kItemBytes + entry.meta.size(), !gathers);
}

void ApplyQueue::AddWork(Work work, std::uint64_t bytes, Done done) {
  Item& item = pending_->items.emplace_back();
  item.work = std::move(work);
  item.done = std::move(done);
  Added(kItemBytes + bytes, true);
}

async::Task<base::Result<std::string>> ApplyQueue::Run(Work work) {
  async::OneShot<base::Result<std::string>> result;
  AddWork(std::move(work), 0, [&result](base::Result<std::string> r) { result.Set(std::move(r)); });
  co_return co_await result.Wait();
}

void ApplyQueue::Added(std::uint64_t bytes, bool is_due) {
  pending_->bytes += bytes;
  backlog_bytes_.fetch_add(bytes, std::memory_order_relaxed);
  if (is_due || pending_->bytes >= kGroupBytes) AwaitUpTo(handed_over_ + 1);
  if (pending_->bytes >= kGroupBytes) {
    HandOver();
  } else if (is_due || pending_->items.size() >= PortionsFor(pending_->has_only_copies).gathered_max) {
    MakeDue();
  } else if (pending_->items.size() == 1) {
    gathering_.expires_after(kGatheringMax);
    gathering_.async_wait([this, alive = std::weak_ptr(alive_)](boost::system::error_code is_cancelled) {
      if (!is_cancelled && !alive.expired() && !pending_->items.empty()) MakeDue();
    });
  }
}

void ApplyQueue::MakeDue() {
  pending_->is_due = true;
  AwaitUpTo(handed_over_);
  HandOverSoon();
}

void ApplyQueue::AwaitUpTo(std::uint64_t group) {
  if (awaited_.load(std::memory_order_relaxed) < group) awaited_.store(group, std::memory_order_relaxed);
}

void ApplyQueue::BlockUntilRoom() {
  if (has_room()) return;
  if (!pending_->items.empty()) HandOver();
  AwaitUpTo(handed_over_);
  for (std::uint64_t bytes_now = backlog_bytes_.load(); bytes_now > options_.backlog_bytes_max / 2;
       bytes_now = backlog_bytes_.load()) {
    backlog_bytes_.wait(bytes_now);
  }
}

void ApplyQueue::HandOverSoon() {
  // Not at once: the entries of one commit are added one by one in one turn of the shard's loop.
  if (hand_over_posted_ || finished_ != handed_over_) return;
  hand_over_posted_ = true;
  asio::post(executor_, [this, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    hand_over_posted_ = false;
    if (finished_ == handed_over_ && pending_->is_due) HandOver();
  });
}

void ApplyQueue::HandOver() {
  auto group = std::exchange(pending_, spare_ != nullptr ? std::move(spare_) : std::make_unique<Group>());
  group->number = ++handed_over_;
  worker_.Post([this, alive = std::weak_ptr(alive_), executor = executor_, group = std::move(group)]() mutable {
    gate_->Pass();
    Process(*group);
    asio::post(executor, [this, alive = std::move(alive), group = std::move(group)]() mutable {
      if (!alive.expired()) Finish(std::move(group));
    });
  });
}

// Partitions know nothing of each other. One after the other, their batches go through the memtable from front to back.
std::vector<std::size_t> ApplyQueue::OrderOf(const Group& group) {
  std::vector<std::size_t> order(group.items.size());
  std::iota(order.begin(), order.end(), 0);
  if (std::ranges::any_of(group.items, [](const Item& item) { return item.work != nullptr; })) return order;
  std::ranges::sort(order, {}, [&group](std::size_t at) { return std::pair(group.items[at].entry.partition, at); });
  return order;
}

void ApplyQueue::Process(Group& group) {
  has_told_ = false;
  group.results.resize(group.items.size());
  std::size_t applied = 0;
  for (const std::size_t at : OrderOf(group)) {
    Item& item = group.items[at];
    item.entry.meta = std::string_view(group.text).substr(item.meta_offset, item.meta_bytes);
    if (!item.work) {
      group.results[at] = ApplyEntry(changes_, item.entry);
      if (++applied % PortionsFor(group.has_only_copies).before_giving_way == 0) GiveWay(group);
      continue;
    }
    const auto flushed = changes_.Flush();
    group.results[at] = flushed.has_value() ? item.work(changes_) : base::Error(flushed.error());
  }
  const auto flushed = changes_.Flush();
  group.effects = changes_.TakeEffects();
  if (!flushed.has_value()) {
    // What became visible of the group is not told apart: nothing of it is answered, and the releases come again from
    // the journal.
    group.failure = flushed.error();
    group.effects = {};
    for (auto& result : group.results) result = base::Error(flushed.error());
  }
  backlog_bytes_.fetch_sub(group.bytes);
  backlog_bytes_.notify_all();
}

void ApplyQueue::GiveWay(const Group& group) {
  if (awaited_.load(std::memory_order_relaxed) >= group.number) return;
  base::Ignore(changes_.Flush());  // What fails is kept in `changes_`.
  std::this_thread::yield();
}

// Nothing of the batch was written, and nothing else is until it is: so nothing is missing when it goes on.
bool ApplyQueue::AwaitSpace(const rocksdb::Status& status) {
  if (!IsForSpace(status) || !waits_for_space_.load(std::memory_order_relaxed)) return false;
  if (!std::exchange(has_told_, true)) {
    asio::post(executor_,
               [this, alive = std::weak_ptr(alive_), error = ToError(status, "write to the index")]() mutable {
                 if (!alive.expired()) OnFull(std::move(error));
               });
  }
  std::this_thread::sleep_for(kBetweenTries);
  return !is_ending_.load();
}

void ApplyQueue::OnFull(base::Error error) {
  if (failure_.has_value()) return;
  base::LogError("index_full",
                 {{"error", error.message()},
                  {"note", "mailboxes are unavailable until there is free space; they then recover automatically"},
                  {"do", "free space on the file system below data_folder"}});
  failure_ = base::Error(base::Errc::kNoSpace, "the disk under the index is full: " + error.message());
  awaits_space_ = true;
  // Those who would read are told; what was proposed waits for its result.
  WakeWaiters(handed_over_ + 1);
  room_.NotifyAll();
}

void ApplyQueue::WakeWaiters(std::uint64_t up_to) {
  while (!waiters_.empty() && waiters_.front()->group <= up_to) {
    Waiter* waiter = waiters_.front();
    waiters_.pop_front();
    waiter->visible.Set(true);
  }
}

void ApplyQueue::Finish(std::unique_ptr<Group> group) {
  finished_ = group->number;
  if (awaits_space_) {
    awaits_space_ = false;
    failure_.reset();
    if (!group->failure.has_value()) base::LogInfo("index_has_space", {{"note", "mailboxes are served again"}});
  }
  // The next group first, so that the worker goes on meanwhile.
  if (finished_ == handed_over_ && pending_->is_due) HandOver();
  if (group->failure.has_value() && !failure_.has_value()) {
    failure_ = group->failure;
    base::LogError("index_failed",
                   {{"error", failure_->message()},
                    {"note", "mailboxes are unavailable until the cause is fixed and the node is restarted"}});
  }
  visible_(std::move(group->effects));
  if (!failure_.has_value()) shown_.store(finished_, std::memory_order_release);
  for (std::size_t i = 0; i < group->items.size(); ++i) {
    if (group->items[i].done) group->items[i].done(std::move(group->results[i]));
  }
  WakeWaiters(finished_);
  room_.NotifyAll();
  if (group->text.capacity() > kSpareTextBytes) return;
  group->items.clear();
  group->results.clear();
  group->text.clear();
  group->bytes = 0;
  group->is_due = false;
  group->has_only_copies = true;
  group->effects = {};
  group->failure.reset();
  spare_ = std::move(group);
}

async::Task<base::Result<>> ApplyQueue::Applied() {
  co_return co_await Visible(handed_over_ + (pending_->items.empty() ? 0 : 1));
}

async::Task<base::Result<>> ApplyQueue::Applied(replog::PartitionId partition) {
  co_return co_await Visible(LastGroupOf(partition));
}

async::Task<base::Result<>> ApplyQueue::Visible(std::uint64_t group) {
  AwaitUpTo(group);
  if (group > handed_over_) MakeDue();
  while (finished_ < group) {
    if (awaits_space_) co_return base::Error(*failure_);
    Waiter waiter;
    waiter.group = group;
    // Who waits for one partition may wait for an earlier group than who came before.
    const auto after = std::ranges::upper_bound(waiters_, group, {}, [](const Waiter* other) { return other->group; });
    waiters_.insert(after, &waiter);
    co_await waiter.visible.Wait();
  }
  if (failure_.has_value()) co_return base::Error(*failure_);
  co_return base::Result<>();
}

async::Task<base::Result<>> ApplyQueue::Room() {
  while (!has_room() && !failure_.has_value()) co_await room_.Wait();
  if (failure_.has_value()) co_return base::Error(*failure_);
  co_return base::Result<>();
}

}  // namespace store
