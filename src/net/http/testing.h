// For tests of HTTP handlers and of the layer itself.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "net/http/router.h"

namespace net::http {

// What the router's handlers answer, without a connection. `router` outlives the task.
inline async::Task<Response> Dispatch(const Router* router, Request request) {
  const Route* const route = router->Find(&request);
  if (route == nullptr) co_return router->Reject(request);
  co_return co_await route->handler(std::move(request));
}

inline async::Task<std::string> ReadUntilClosed(Connection* connection) {
  std::string text;
  std::array<char, 4096> piece;
  for (;;) {
    const auto size = co_await connection->Read(piece);
    if (!size.has_value()) co_return text;
    text.append(piece.data(), *size);
  }
}

// Gives its pieces one after the other, and then the end or an error.
class ScriptedBody final : public BodyStream {
 public:
  struct Script {
    std::vector<std::string> pieces{};
    std::optional<std::uint64_t> declared_bytes{};
    bool fails = false;
    std::size_t* reads = nullptr;  // Counts the calls of Read(), if it is not null.
  };
  explicit ScriptedBody(Script script) : script_(std::move(script)) {}

  std::optional<std::uint64_t> size_bytes() const override { return script_.declared_bytes; }
  async::Task<base::Result<std::string>> Read() override {
    if (script_.reads != nullptr) *script_.reads += 1;
    if (next_ < script_.pieces.size()) co_return script_.pieces[next_++];
    if (script_.fails) co_return base::Error(base::Errc::kIo, "the disk has failed");
    co_return std::string();
  }

 private:
  Script script_;
  std::size_t next_ = 0;
};

}  // namespace net::http
