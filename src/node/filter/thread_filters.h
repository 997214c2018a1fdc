// ThreadFilters: those of one thread. Each thread that runs sessions has its own, so that the filter's work is spread
// as theirs.
#pragma once

#include <functional>
#include <string>

#include "async/asio.h"
#include "filter/filter.h"
#include "filter/reputation/known_users.h"

namespace node {

// What they have learned, and the DNS, they share with those of the other threads.
//
// Thread: that of the world's executor; they may be made on another. Stop() before the end.
class ThreadFilters {
 public:
  // `on_stopped`: see filter::UserJudge::World.
  ThreadFilters(const filter::Filter::World& world, std::function<void(const std::string& account)> on_stopped);

  const async::Executor& executor() const { return executor_; }
  // Whom sessions ask: of any mail.
  filter::UserJudge* at_the_door() { return &at_the_door_; }
  filter::Judge* of_strangers() { return &of_strangers_; }

  // The filter gets them with what is known of senders; the judge of our users gets what of them fits.
  void SetRules(filter::Rules rules);
  async::Task<void> Stop() { return at_the_door_.Stop(); }

 private:
  async::Executor executor_;
  filter::KnownSenders* senders_;
  filter::Filter of_strangers_;
  filter::Filter of_users_;
  filter::UserJudge at_the_door_;
};

}  // namespace node
