// HeardConnection: a connection that tells how much the other side has said, and when one waits for its words.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "deliver/concurrency_limit.h"
#include "net/connection.h"

namespace deliver {

// Whether a mail that failed over a connection was seen by the other side at all follows from whether it answered: the
// session above does not say, and between two mails a server may close at any moment.
//
// Thread, errors: as the connection that it owns. What is known of it may outlive it.
class HeardConnection final : public net::Connection {
 public:
  struct Heard {
    std::uint64_t bytes = 0;                   // Without those of TLS.
    ConcurrencyLimit::Place* place = nullptr;  // Of the delivery that uses the connection now; null: nobody's.
  };

  explicit HeardConnection(std::unique_ptr<net::Connection> inner) : inner_(std::move(inner)) {}
  // Owned by the connection and by whoever watches it.
  const std::shared_ptr<Heard>& heard() const { return heard_; }

  async::Task<base::Result<std::size_t>> Read(std::span<char> into) override {
    std::optional<ConcurrencyLimit::Place::Waiting> waiting;
    if (heard_->place != nullptr) waiting.emplace(heard_->place);
    base::Result<std::size_t> read = co_await inner_->Read(into);
    waiting.reset();
    if (read.has_value()) heard_->bytes += *read;
    if (heard_->place != nullptr && heard_->place->is_away()) co_await heard_->place->Return();
    co_return read;
  }
  async::Task<base::Result<>> Write(std::string_view text) override { return inner_->Write(text); }
  std::size_t TryWrite(std::string_view text) override { return inner_->TryWrite(text); }
  async::Task<base::Result<>> StartTls(net::TlsContext* context) override { return inner_->StartTls(context); }
  void AcknowledgeAtOnce() override { inner_->AcknowledgeAtOnce(); }
  void SetDeadline(std::chrono::seconds from_now) override { inner_->SetDeadline(from_now); }
  void Close() override { inner_->Close(); }
  async::Task<void> Shutdown() override { return inner_->Shutdown(); }
  const net::TlsFacts& tls() const override { return inner_->tls(); }
  const net::PeerAddress& peer() const override { return inner_->peer(); }

 private:
  std::unique_ptr<net::Connection> inner_;
  std::shared_ptr<Heard> heard_ = std::make_shared<Heard>();
};

}  // namespace deliver
