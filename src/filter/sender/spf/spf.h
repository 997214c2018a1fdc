// SPF (RFC 7208): does a domain let this client send mail in its name?
//
//   const Spf spf = co_await CheckSpf(resolver, {.client_ip = ip, .helo = helo, .sender = sender, .receiver = us});
//
// Asked with the envelope; DMARC (dmarc.h) and Authentication-Results (authentication_results.h) take the answer. The
// records themselves are spf_record.h.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "async/asio.h"
#include "base/clock.h"
#include "filter/sender/spf/spf_result.h"
#include "net/resolver.h"

namespace filter::sender {

struct SpfQuestion {
  std::string client_ip;  // An IPv4 address may come in IPv6 clothes.
  std::string helo;       // As the client said it.
  // The address of MAIL FROM without angle brackets, its domain in A-labels. Empty, as in <>: the client's HELO name is
  // checked instead (RFC 7208 §2.4). So a caller that wants to know of the HELO name too asks a second time.
  std::string sender;
  std::string receiver;  // Our host name. A domain may name it in its explanation.
  base::WallTime now{};  // As above.
  // After it nothing more is asked. RFC 7208 §4.6.4 wants at least 20 s.
  std::chrono::milliseconds deadline = std::chrono::seconds(20);
};

// Never fails: what goes wrong is a state. Asks at most 10 terms' worth of questions (RFC 7208 §4.6.4).
//
// Thread: the caller's shard. `resolver` outlives the task; cancelling is safe.
async::Task<Spf> CheckSpf(net::Resolver* resolver, SpfQuestion question);

// In place of a result that is missing: kTempError, of the domain that CheckSpf() asks about.
Spf UnknownSpf(std::string_view sender, std::string_view helo);

}  // namespace filter::sender
