// What a node lends to its part as a front, and to its part as the node that serves fronts.
#pragma once

#include <chrono>

#include "async/asio.h"
#include "filter/known_senders.h"
#include "filter/learn_teacher.h"
#include "filter/sender/dmarc_tally.h"
#include "gateway/client.h"

namespace front {

// All are borrowed.
struct Parts {
  async::Executor executor;  // The engine's.
  gateway::Client* mail = nullptr;
  gateway::Router* router = nullptr;
  // These two are null where a test has its own judge.
  filter::Teacher* teacher = nullptr;
  filter::KnownSenders* senders = nullptr;
  filter::sender::DmarcTally* tally = nullptr;
};

// How far the queue is behind, as in smtp::LoadReadings. Only the node that serves knows.
struct QueueLoad {
  std::chrono::microseconds backlog{0};
  double suspect_wait = 0;
};

}  // namespace front
