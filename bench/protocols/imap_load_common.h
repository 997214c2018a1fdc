// What the parts of imap_load share: what is to be done, what was measured, and the sockets that are watched.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <random>
#include <string>
#include <vector>

namespace imap_load {

using Clock = std::chrono::steady_clock;
using Random = std::mt19937_64;

struct Task {
  std::string ip;  // IPv4.
  int port = 0;
  int pop3_port = 0;  // 0: nobody reads by POP3.
  int clients = 0;
  int amount = 0;  // Seconds, or mails.
  std::string habit;
  std::string user;
  std::string password;

  // Of the client with this number.
  std::string UserOf(int number) const;
};

[[noreturn]] void Die(const std::string& why);

struct Statistics {
  std::map<std::string, std::vector<float>> times_ms;  // By kind of command.
  std::uint64_t faults = 0;
  std::string first_fault;

  void Took(const std::string& kind, Clock::time_point since);
  void Fault(const std::string& kind, const std::string& what);
};

// A connection to this machine that sends what is written at once.
int ConnectTo(const std::string& ip, int port);
void Send(int socket, const std::string& text);

// Tells whose socket has something to read. One thread: as little of the machine as can be, since the server runs on it
// too.
class Poller {
 public:
  class Reader {
   public:
    virtual ~Reader() = default;
    // Also when there is nothing, or the socket is another one by now.
    virtual void Readable() = 0;
  };
  Poller();

  // Until the socket is closed.
  void Watch(int socket, Reader* reader);
  // Returns when somebody has read. Dies when nobody has for ten seconds.
  void Wait();

 private:
  int epoll_;
};

}  // namespace imap_load
