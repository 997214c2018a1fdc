// For tests: a conversation between two nodes, in memory.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "async/notifier.h"
#include "cluster/member/peer_links.h"

namespace cluster::member {

// Bytes both ways. All arrays go by the side that reads.
struct Pipe {
  explicit Pipe(async::Executor executor, std::size_t read_bytes = 7) : read_bytes_max(read_bytes), changed(executor) {}
  void Break() {
    is_closed = true;
    changed.NotifyAll();
  }

  const std::size_t read_bytes_max;
  std::array<std::string, 2> unread;
  std::array<std::size_t, 2> writes{};
  std::array<std::size_t, 2> writes_max{SIZE_MAX, SIZE_MAX};  // Later ones are lost.
  std::array<bool, 2> has_ended{};
  std::array<bool, 2> is_held{};  // Nothing is read meanwhile.
  bool is_closed = false;
  async::Notifier changed;
};

// Borrows the pipe.
class PipeEnd final : public PeerSession {
 public:
  PipeEnd(Pipe* pipe, std::size_t side) : pipe_(pipe), side_(side) {}

  async::Task<base::Result<std::string>> Read() override {
    std::string& unread = pipe_->unread[side_];
    const auto has_news = [&] { return !pipe_->is_held[side_] && (!unread.empty() || pipe_->has_ended[side_]); };
    while (!has_news() && !pipe_->is_closed) co_await pipe_->changed.Wait();
    if (pipe_->is_closed) co_return base::Error(base::Errc::kIo, "broken off");
    if (unread.empty()) co_return base::Error(base::Errc::kClosed, "ended");
    const std::string bytes = unread.substr(0, pipe_->read_bytes_max);
    unread.erase(0, bytes.size());
    co_return bytes;
  }
  async::Task<base::Result<>> Write(std::string_view bytes) override {
    const std::size_t other = 1 - side_;
    if (++pipe_->writes[other] <= pipe_->writes_max[other]) pipe_->unread[other] += bytes;
    pipe_->changed.NotifyAll();
    co_return base::Result<>();
  }
  void End() override {
    pipe_->has_ended[1 - side_] = true;
    pipe_->changed.NotifyAll();
  }
  void Close() override { pipe_->Break(); }

 private:
  Pipe* pipe_;
  std::size_t side_;
};

}  // namespace cluster::member
