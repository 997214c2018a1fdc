#include "async/shard.h"

#include <exception>
#include <utility>

#include <pthread.h>

#include "async/step_watch.h"

namespace async {
namespace {

thread_local Shard* t_current = nullptr;

// As run().
void RunWatched(asio::io_context* context, const std::string& name, std::chrono::milliseconds longest_step) {
  StepWatch watch(name, longest_step);
  while (context->run_one() > 0) watch.StepEnded();
}

}  // namespace

Shard::Shard(std::string name) : name_(std::move(name)), work_(context_.get_executor()) {}

Shard::~Shard() {
  if (thread_.joinable()) {
    context_.stop();
    thread_.join();
  }
}

void Shard::Start() {
  thread_ = std::thread([this] {
    pthread_setname_np(pthread_self(), name_.substr(0, 15).c_str());
    RunHere();
  });
}

void Shard::RunHere() {
  t_current = this;
  if (longest_step_.count() > 0) {
    RunWatched(&context_, name_, longest_step_);
  } else {
    context_.run();
  }
  t_current = nullptr;
}

void Shard::RunHereUntil(Task<void> task) {
  asio::co_spawn(executor(), std::move(task), [this](const std::exception_ptr& error) {
    if (error) std::rethrow_exception(error);
    Abort();
  });
  RunHere();
}

void Shard::Join() {
  work_.reset();
  if (thread_.joinable()) thread_.join();
}

bool Shard::IsCurrent() const {
  return t_current == this;
}

bool IsElsewhere(const Executor& executor) {
  return t_current != nullptr && t_current->executor() != executor;
}

Executor ExecutorHere(Executor otherwise) {
  return t_current != nullptr ? t_current->executor() : otherwise;
}

}  // namespace async
