#include "node/health/external_filters.h"

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "async/deadline.h"
#include "async/side_by_side.h"
#include "filter/external/clamd.h"
#include "filter/external/endpoint.h"
#include "filter/external/milter.h"
#include "filter/external/rspamd.h"
#include "net/deadline_sweep.h"

namespace node {
namespace {

constexpr std::chrono::milliseconds kPingWaitMax{900};

async::Task<void> WarnUnlessAnswered(async::Task<base::Result<>> ping, std::string key, std::string name,
                                     service::Findings* findings) {
  const auto in_time = co_await async::WithDeadline(std::move(ping), kPingWaitMax);
  const base::Result<> answered = in_time ? *in_time : base::Result<>(base::Error(in_time.error()));
  if (answered) co_return;
  findings->push_back({.code = service::FindingCode::kExternalFilterSilent,
                       .subject = std::move(key),
                       .detail = fmt::format("{} does not answer ({}); mail from outside is deferred until it does",
                                             name, answered.error().message())});
}

}  // namespace

async::Task<service::Findings> FindSilentFilters(const NodeConfig* config, const base::Clock* clock) {
  namespace guests = filter::guests;
  service::Findings findings;
  if (!config->filter_enabled) co_return findings;
  net::DeadlineSweep sweep(co_await asio::this_coro::executor, clock);
  const guests::Dial dial = guests::DialSockets(&sweep, std::chrono::ceil<std::chrono::seconds>(kPingWaitMax));
  std::vector<async::Task<void>> pings;
  if (const auto clamd = guests::Endpoint::Parse(config->filter_clamd)) {
    pings.push_back(WarnUnlessAnswered(guests::PingClamd(dial, *clamd), "filter.clamd",
                                       "ClamAV at " + clamd->ToString(), &findings));
  }
  const auto rspamd = guests::Endpoint::Parse(config->filter_rspamd);
  if (rspamd && config->filter_milters_defer) {
    pings.push_back(WarnUnlessAnswered(guests::PingRspamd(dial, *rspamd), "filter.rspamd",
                                       "Rspamd at " + rspamd->ToString(), &findings));
  }
  for (const std::string& address : config->filter_milters) {
    const auto milter = guests::Endpoint::Parse(address);
    if (!milter || !config->filter_milters_defer) continue;
    pings.push_back(WarnUnlessAnswered(guests::PingMilter(dial, *milter), "filter.milters",
                                       "the milter at " + milter->ToString(), &findings));
  }
  co_await async::SideBySide(std::move(pings));
  co_return findings;
}

}  // namespace node
