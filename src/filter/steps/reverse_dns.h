// The name of a client, by forward-confirmed reverse DNS: a PTR record whose name has the client's address.
#pragma once

#include <cstdint>
#include <string>

#include "async/asio.h"
#include "net/resolver.h"

namespace filter {

struct ReverseDns {
  enum class State : std::uint8_t {
    kNoAnswer,   // The DNS failed, so nothing is known.
    kNone,       // There is no PTR record.
    kMismatch,   // `name` does not lead back to the address.
    kConfirmed,  // `name` does.
  };
  State state = State::kNoAnswer;
  std::string name{};
};

// `ip` is a valid address. `resolver` outlives the task. Cancelling is safe.
async::Task<ReverseDns> LookUpReverseDns(net::Resolver* resolver, std::string ip);

}  // namespace filter
