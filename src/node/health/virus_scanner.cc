#include "node/health/virus_scanner.h"

#include <chrono>

#include <fmt/format.h>

#include "async/deadline.h"
#include "filter/external/clamd.h"
#include "filter/external/endpoint.h"
#include "net/deadline_sweep.h"

namespace node {

async::Task<std::optional<std::string>> FindVirusScannerTrouble(const Node::Parts* parts) {
  namespace guests = filter::guests;
  constexpr std::chrono::milliseconds kScannerWaitMax{900};
  const auto endpoint = guests::Endpoint::Parse(parts->config.filter_clamd);
  if (!parts->config.filter_enabled || !endpoint) co_return std::nullopt;
  net::DeadlineSweep sweep(co_await asio::this_coro::executor, parts->world.clock);
  const guests::Dial dial = guests::DialSockets(&sweep, std::chrono::ceil<std::chrono::seconds>(kScannerWaitMax));
  const auto in_time = co_await async::WithDeadline(guests::PingClamd(dial, *endpoint), kScannerWaitMax);
  const base::Result<> answered = in_time ? *in_time : base::Result<>(base::Error(in_time.error()));
  if (answered) co_return std::nullopt;
  co_return fmt::format("ClamAV at {} does not answer ({}); mail from outside is deferred until it does",
                        endpoint->ToString(), answered.error().message());
}

}  // namespace node
