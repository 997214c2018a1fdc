#include "budget/held_response.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

namespace budget {
namespace {

namespace http = net::http;

class HeldBody final : public http::BodyStream {
 public:
  HeldBody(std::unique_ptr<http::BodyStream> body, std::unique_ptr<Lease> memory, std::shared_ptr<void> permit)
      : permit_(std::move(permit)), memory_(std::move(memory)), body_(std::move(body)) {}

  std::optional<std::uint64_t> size_bytes() const override { return body_->size_bytes(); }
  async::Task<base::Result<std::string>> Read() override {
    CO_RETURN_IF_ERROR(memory_->CheckInTime());
    co_return co_await body_->Read();
  }

 private:
  std::shared_ptr<void> permit_;
  std::unique_ptr<Lease> memory_;
  std::unique_ptr<http::BodyStream> body_;
};

// `Text` is a string or a view.
template <class Text>
class BodyInMemory final : public http::BodyStream {
 public:
  explicit BodyInMemory(Text body) : body_(std::move(body)) {}

  std::optional<std::uint64_t> size_bytes() const override { return body_.size(); }
  async::Task<base::Result<std::string>> Read() override {
    constexpr std::size_t kPieceBytes = 64u << 10;
    std::string piece(body_.substr(offset_, kPieceBytes));
    offset_ += piece.size();
    co_return piece;
  }

 private:
  const Text body_;
  std::size_t offset_ = 0;
};

}  // namespace

std::unique_ptr<http::BodyStream> BodyInPieces(std::string_view text) {
  return std::make_unique<BodyInMemory<std::string_view>>(text);
}

void HoldUntilSent(std::unique_ptr<Lease> memory, std::shared_ptr<void> permit, http::Response* response) {
  // Or a client that does not read could keep a large body in memory for each of its connections.
  constexpr std::size_t kUncountedBodyBytesMax = 128u << 10;
  if (response->body.size() > kUncountedBodyBytesMax)
    response->body_stream = std::make_unique<BodyInMemory<std::string>>(std::exchange(response->body, {}));
  if (response->body_stream) {
    response->body_stream =
        std::make_unique<HeldBody>(std::move(response->body_stream), std::move(memory), std::move(permit));
  } else if (response->take_over) {
    response->take_over = [permit = std::move(permit), go_on = std::move(response->take_over)](
                              net::Connection* connection, std::string unread) mutable {
      return go_on(connection, std::move(unread));
    };
  }
}

}  // namespace budget
