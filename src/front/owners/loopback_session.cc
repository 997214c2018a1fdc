#include "front/owners/loopback_session.h"

#include <array>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "async/notifier.h"
#include "base/result.h"

namespace front {
namespace {

struct Loopback {
  explicit Loopback(const async::Executor& executor) : changed{async::Notifier(executor), async::Notifier(executor)} {}

  // By the side that reads.
  std::array<std::string, 2> unread;
  std::array<async::Notifier, 2> changed;
  bool is_closed = false;
};

class LoopbackEnd final : public cluster::member::PeerSession {
 public:
  LoopbackEnd(std::shared_ptr<Loopback> loopback, std::size_t side) : loopback_(std::move(loopback)), side_(side) {}

  async::Task<base::Result<std::string>> Read() override {
    std::string& unread = loopback_->unread.at(side_);
    while (unread.empty() && !loopback_->is_closed) co_await loopback_->changed.at(side_).Wait();
    if (unread.empty()) co_return base::Error(base::Errc::kClosed, "the conversation has ended");
    co_return std::exchange(unread, {});
  }
  async::Task<base::Result<>> Write(std::string_view bytes) override {
    loopback_->unread.at(1 - side_) += bytes;
    loopback_->changed.at(1 - side_).NotifyAll();
    co_return base::Result<>();
  }
  void End() override { Close(); }
  void Close() override {
    loopback_->is_closed = true;
    for (async::Notifier& changed : loopback_->changed) changed.NotifyAll();
  }

 private:
  const std::shared_ptr<Loopback> loopback_;  // Shared with the other end.
  const std::size_t side_;
};

}  // namespace

std::array<std::shared_ptr<cluster::member::PeerSession>, 2> MakeLoopbackSession(const async::Executor& executor) {
  const auto loopback = std::make_shared<Loopback>(executor);
  return {std::make_shared<LoopbackEnd>(loopback, 0), std::make_shared<LoopbackEnd>(loopback, 1)};
}

}  // namespace front
