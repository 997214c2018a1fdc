// TimedResolver: measures how long a step computes: all the time that it runs, but for that in which it waits for the
// DNS.
#pragma once

#include <string>
#include <utility>

#include "base/clock.h"
#include "net/resolver.h"

namespace filter {

// One a run of a step. What the step does while an answer is under way is not counted. Thread: the step's. Borrows
// both.
class TimedResolver final : public net::Resolver {
 public:
  TimedResolver(net::Resolver* inner, const base::Clock* clock) : inner_(inner), clock_(clock) {}

  void Begin() { began_ = clock_->SteadyNow(); }
  void End() { computed_ += clock_->SteadyNow() - began_; }
  std::chrono::duration<double> computed() const { return computed_; }

  async::Task<base::Result<net::DnsAnswer>> LookUp(std::string name, net::DnsType type) override {
    if (unanswered_++ == 0) End();
    auto answer = co_await inner_->LookUp(std::move(name), type);
    if (--unanswered_ == 0) Begin();
    co_return answer;
  }

 private:
  net::Resolver* inner_;
  const base::Clock* clock_;
  base::SteadyTime began_;
  std::chrono::steady_clock::duration computed_{};
  int unanswered_ = 0;  // A step may ask several questions at the same time.
};

}  // namespace filter
