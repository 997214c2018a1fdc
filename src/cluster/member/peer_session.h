// The sessions of a PeerLine.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "async/notifier.h"
#include "cluster/member/peer_line.h"

namespace cluster::member {

// Shared by its line, which it outlives, and by whoever talks. Both sides hold at most a channel's window.
class PeerLinks::Line::Session final : public PeerSession {
 public:
  Session(Line* line, peer::ChannelId channel) : line_(line), channel_(channel), changed_(line->links_->executor_) {}

  async::Task<base::Result<std::string>> Read() override {
    while (came_.empty() && !has_ended_ && line_ != nullptr) co_await changed_.Wait();
    if (came_.empty() && has_ended_) co_return base::Error(base::Errc::kClosed, "the other node closed the channel");
    if (came_.empty()) co_return base::Error(base::Errc::kIo, "the request was cancelled, or the link was closed");
    std::string bytes = std::exchange(came_, {});
    if (line_ != nullptr) line_->link_.Consumed(channel_, bytes.size());
    co_return bytes;
  }

  async::Task<base::Result<>> Write(std::string_view bytes) override {
    if (line_ == nullptr) co_return base::Error(base::Errc::kClosed, "the link to that node was closed");
    const Writing writing(line_);
    co_return co_await line_->link_.Write(channel_, bytes);
  }

  void End() override {
    if (line_ != nullptr) line_->link_.End(channel_);
  }
  void Close() override {
    if (line_ == nullptr) return;
    line_->link_.Reset(channel_);
    line_->sessions_.erase(channel_);  // The caller holds this one.
    LinkEnded();
  }

  // --- Of the line ---
  void Take(std::string_view bytes) {
    came_ += bytes;
    changed_.NotifyAll();
  }
  void TakeEnd() {
    has_ended_ = true;
    changed_.NotifyAll();
  }
  void LinkEnded() {
    line_ = nullptr;
    changed_.NotifyAll();
  }

 private:
  // The line lives as long as somebody writes to it.
  struct Writing {
    explicit Writing(Line* to) : line(to) { ++line->writers_; }
    ~Writing() {
      if (--line->writers_ == 0) line->unused_.NotifyAll();
    }
    Writing(const Writing&) = delete;
    Writing& operator=(const Writing&) = delete;
    Line* const line;
  };

  Line* line_;  // Null: it is over.
  const peer::ChannelId channel_;
  std::string came_;
  bool has_ended_ = false;
  async::Notifier changed_;
};

}  // namespace cluster::member
