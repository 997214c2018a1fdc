#include "net/socket_breaker.h"

#include <fcntl.h>
#include <sys/socket.h>

namespace net {

void SocketBreaker::Watch(int descriptor) {
  state_.With([descriptor](State& state) {
    state.copy.emplace(::fcntl(descriptor, F_DUPFD_CLOEXEC, 0));  // NOLINT(cppcoreguidelines-pro-type-vararg)
    if (state.is_broken) ::shutdown(descriptor, SHUT_RDWR);
  });
}

void SocketBreaker::Break() {
  state_.With([](State& state) {
    state.is_broken = true;
    if (state.copy) ::shutdown(state.copy->get(), SHUT_RDWR);
  });
}

bool SocketBreaker::Release() {
  return state_.With([](State& state) {
    state.copy.reset();
    return !state.is_broken;
  });
}

bool SocketBreaker::is_broken() const {
  return state_.With([](const State& state) { return state.is_broken; });
}

}  // namespace net
