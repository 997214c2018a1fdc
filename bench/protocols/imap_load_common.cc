#include "imap_load_common.h"

#include <array>
#include <cstdlib>

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/socket.h>

namespace imap_load {

std::string Task::UserOf(int number) const {
  std::string name = user;
  if (const std::size_t at = name.find('%'); at != std::string::npos) name.replace(at, 1, std::to_string(number));
  return name;
}

void Die(const std::string& why) {
  fmt::print(stderr, "imap_load: {}\n", why);
  std::exit(1);
}

void Statistics::Took(const std::string& kind, Clock::time_point since) {
  const std::chrono::duration<float, std::milli> took = Clock::now() - since;
  times_ms[kind].push_back(took.count());
}

void Statistics::Fault(const std::string& kind, const std::string& what) {
  if (faults++ == 0) first_fault = kind + ": " + what;
}

int ConnectTo(const std::string& ip, int port) {
  const int descriptor = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  if (::inet_pton(AF_INET, ip.c_str(), &address.sin_addr) != 1) Die("that is no address: " + ip);
  if (::connect(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) Die("cannot connect");
  const int on = 1;
  ::setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return descriptor;
}

void Send(int socket, const std::string& text) {
  if (::send(socket, text.data(), text.size(), MSG_NOSIGNAL) != static_cast<ssize_t>(text.size())) Die("cannot send");
}

Poller::Poller() : epoll_(::epoll_create1(0)) {}

void Poller::Watch(int socket, Reader* reader) {
  epoll_event event{.events = EPOLLIN, .data = {.ptr = reader}};
  if (::epoll_ctl(epoll_, EPOLL_CTL_ADD, socket, &event) != 0) Die("cannot watch a socket");
}

void Poller::Wait() {
  std::array<epoll_event, 64> events{};
  const int count = ::epoll_wait(epoll_, events.data(), events.size(), 10'000);
  if (count == 0) Die("no answer for ten seconds");
  for (int i = 0; i < count; ++i) static_cast<Reader*>(events[static_cast<std::size_t>(i)].data.ptr)->Readable();
}

}  // namespace imap_load
