// MailTaker: the other server, for tests of mail that leaves the node.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

#include <arpa/inet.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "node/client.h"

namespace node {

// A server on loopback that takes all mail but that for "nobody", one connection after the other.
class MailTaker {
 public:
  MailTaker() : listener_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = ::htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    EXPECT_EQ(::bind(listener_, reinterpret_cast<sockaddr*>(&address), size), 0);
    EXPECT_EQ(::listen(listener_, 16), 0);
    EXPECT_EQ(::getsockname(listener_, reinterpret_cast<sockaddr*>(&address), &size), 0);
    port_ = ::ntohs(address.sin_port);
    thread_ = std::thread([this] { Serve(); });
  }
  ~MailTaker() {
    ::shutdown(listener_, SHUT_RDWR);
    thread_.join();
    ::close(listener_);
  }
  MailTaker(const MailTaker&) = delete;
  MailTaker& operator=(const MailTaker&) = delete;

  std::string route() const { return fmt::format("* smtp:127.0.0.1:{}", port_); }
  // The next mail as it was sent, without its dots; empty: none came in time.
  std::string Next() {
    std::unique_lock lock(mutex_);
    if (!came_.wait_for(lock, kPatience, [this] { return !mails_.empty(); })) return {};
    std::string mail = std::move(mails_.front());
    mails_.pop_front();
    return mail;
  }

 private:
  void Serve() {
    for (;;) {
      const int peer = ::accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC);
      if (peer < 0) return;
      Talk(peer);
      ::close(peer);
    }
  }
  static void Say(int peer, std::string_view line) { (void)!::write(peer, line.data(), line.size()); }
  static std::string Hear(int peer) {
    std::string line;
    for (char c = 0; !line.ends_with("\r\n") && ::read(peer, &c, 1) == 1;) line += c;
    return line;
  }
  void Talk(int peer) {
    Say(peer, "220 taker.test\r\n");
    for (std::string line = Hear(peer); !line.empty(); line = Hear(peer)) {
      if (line.starts_with("QUIT")) return Say(peer, "221 bye\r\n");
      if (!line.starts_with("DATA")) {
        Say(peer, line.starts_with("RCPT TO:<nobody@") ? "550 who?\r\n" : "250 ok\r\n");
        continue;
      }
      Say(peer, "354 go on\r\n");
      std::string mail;
      for (line = Hear(peer); line != ".\r\n" && !line.empty(); line = Hear(peer)) {
        mail += line.starts_with('.') ? line.substr(1) : line;
      }
      {
        const std::scoped_lock lock(mutex_);
        mails_.push_back(std::move(mail));
      }
      came_.notify_all();
      Say(peer, "250 taken\r\n");
    }
  }

  int listener_;
  std::uint16_t port_ = 0;
  std::mutex mutex_;
  std::condition_variable came_;
  std::deque<std::string> mails_;
  std::thread thread_;
};

}  // namespace node
