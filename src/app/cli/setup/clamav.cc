#include "app/cli/setup/clamav.h"

#include <chrono>
#include <exception>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "async/asio.h"
#include "async/deadline.h"
#include "base/clock.h"
#include "filter/external/clamd.h"
#include "filter/external/endpoint.h"
#include "net/deadline_sweep.h"

namespace app {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr const char* kDebianClamdSocket = "/run/clamav/clamd.ctl";
constexpr std::chrono::seconds kClamdPingTimeout{10};
constexpr std::string_view kClamavOffer =
    "\nClamAV can scan mail from outside for viruses: `apt install clamav-daemon`.\n"
    "You can add it later with `posthorn setup --clamav /run/clamav/clamd.ctl`.\n";

async::Task<void> PingClamdOnce(filter::guests::Endpoint endpoint, Result<>* outcome) {
  const async::Executor executor = co_await asio::this_coro::executor;
  const base::SystemClock clock;
  // The sweep is not started, because one deadline covers the whole exchange.
  net::DeadlineSweep sweep(executor, &clock);
  const Result<Result<>> pinged = co_await async::WithDeadline(
      filter::guests::PingClamd(filter::guests::DialSockets(&sweep, kClamdPingTimeout), std::move(endpoint)),
      kClamdPingTimeout);
  if (pinged) *outcome = *pinged;
  if (!pinged) *outcome = Error(pinged.error());
}

Result<std::string> CheckClamdAddress(const std::string& typed) {
  ASSIGN_OR_RETURN(filter::guests::Endpoint endpoint, filter::guests::Endpoint::Parse(typed));
  Result<> outcome;
  asio::io_context context;
  asio::co_spawn(context.get_executor(), PingClamdOnce(std::move(endpoint), &outcome),
                 [](const std::exception_ptr& error) {
                   if (error) std::rethrow_exception(error);
                 });
  context.run();
  if (outcome) return typed;
  return Error(Errc::kInvalid, fmt::format("ClamAV does not answer at {}: {}. Its daemon starts only once it has its "
                                           "signatures; see `systemctl status clamav-daemon`",
                                           typed, outcome.error().message()));
}

}  // namespace

Result<std::string> AskForClamav(const Questions& questions, const std::string& given) {
  if (given.empty()) questions.Introduce(kClamavOffer);
  ASSIGN_OR_RETURN(std::string address,
                   questions.Ask({.text = "Socket, or host and port, of ClamAV",
                                  .proposal = given.empty() ? CheckClamdAddress(kDebianClamdSocket).value_or("") : "",
                                  .given = given,
                                  .may_be_none = true,
                                  .check = CheckClamdAddress}));
  if (!address.empty()) {
    questions.Tell(
        "ClamAV answers. Mail that is larger than its StreamMaxLength is quarantined, so keep that at least "
        "as large as mail.size_max.");
  }
  return address;
}

}  // namespace app
