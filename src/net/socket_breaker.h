// SocketBreaker: lets one thread end the blocking network call of another.
#pragma once

#include <optional>

#include "base/descriptor.h"
#include "base/guarded.h"

namespace net {

// Client libraries do not keep to their timeouts in every state, such as a TLS handshake with a server that hangs.
//
// Thread: any.
class SocketBreaker {
 public:
  // The socket that the call is about to use. It stays the caller's.
  void Watch(int descriptor);
  // Shuts it down, and any that is watched later.
  void Break();
  // The socket is no longer watched. False: it was broken.
  bool Release();
  bool is_broken() const;

 private:
  struct State {
    std::optional<base::Descriptor> copy;  // A duplicate, so that its number cannot come to mean another socket.
    bool is_broken = false;
  };
  mutable base::Guarded<State> state_;
};

}  // namespace net
