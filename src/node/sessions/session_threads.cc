#include "node/sessions/session_threads.h"

#include <algorithm>
#include <charconv>
#include <string>
#include <utility>

#include "async/hop.h"

namespace node {

std::size_t SessionThreadsOf(const NodeConfig& config, unsigned cores) {
  std::size_t count = cores <= 2 ? 0 : cores - 1;
  const std::string& wanted = config.session_threads;
  if (wanted != "auto") std::from_chars(wanted.data(), wanted.data() + wanted.size(), count);  // Checked before.
  return std::min(count, kSessionThreadsMax);
}

SessionThreads::Thread::Thread(std::size_t number, std::uint64_t seed)
    : shard("sessions-" + std::to_string(number)), random(seed) {}

void SessionThreads::Thread::Take(const SessionWorld& own) {
  world = own;
  world.smtp_services.random = &random;
  if (!batcher) batcher.emplace(shard.executor(), own.smtp_services.clock);
  world.smtp_services.batcher = &*batcher;
  if (judge != nullptr) world.smtp_services.judge = judge;
}

SessionThreads::SessionThreads(std::size_t count, const SessionWorld* own, std::chrono::milliseconds longest_step)
    : own_(own) {
  for (std::size_t i = 1; i <= count; ++i) {
    threads_.push_back(std::make_unique<Thread>(i, base::SecureRandom64()));
    threads_.back()->shard.WatchSteps(longest_step);
  }
}

std::vector<async::Executor> SessionThreads::executors() const {
  std::vector<async::Executor> executors;
  for (const auto& thread : threads_) executors.push_back(thread->shard.executor());
  return executors;
}

void SessionThreads::Start() {
  for (const auto& thread : threads_) {
    thread->Take(*own_);
    thread->shard.Start();
  }
}

async::Task<void> SessionThreads::Update() {
  for (const auto& thread : threads_) {
    co_await async::RunOn(thread->shard.executor(),
                          [thread = thread.get(), own = *own_]() mutable { return Give(thread, std::move(own)); });
  }
}

async::Task<void> SessionThreads::Give(Thread* thread, SessionWorld own) {
  thread->Take(own);
  co_return;
}

void SessionThreads::Stop() {
  for (const auto& thread : threads_) {
    thread->shard.Abort();  // Nobody is there any more.
    thread->shard.Join();
  }
}

}  // namespace node
