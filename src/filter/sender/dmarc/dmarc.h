// DMARC (RFC 9989): does SPF or DKIM vouch for the domain that a mail shows as its author's, and if neither does, what
// does that domain ask for? Records that were made for RFC 7489 are understood.
//
//   const Dmarc dmarc = co_await CheckDmarc(
//       resolver, {.authors = FindAuthors(header), .spf = spf, .dkim = signatures});
//
// Asked when the header is here. A mail must not be refused only because its domain asks for that (RFC 9989 §7.4).
#pragma once

#include <chrono>
#include <vector>

#include "async/asio.h"
#include "filter/sender/dkim/dkim_result.h"
#include "filter/sender/dmarc/authors.h"
#include "filter/sender/dmarc/dmarc_result.h"
#include "filter/sender/spf/spf_result.h"
#include "net/resolver.h"

namespace filter::sender {

struct DmarcQuestion {
  Authors authors{};
  Spf spf{};                                                      // Of the envelope's sender: CheckSpf().
  std::vector<DkimResult> dkim{};                                 // Of all signatures.
  std::chrono::milliseconds deadline = std::chrono::seconds(20);  // After it nothing more is asked.
};

// Never fails: what goes wrong is a state. When the mail shows several domains each is checked; the mail passes when
// all do, and of those that fail the strictest policy holds (RFC 9989 §11.5).
//
// Thread: the caller's shard. `resolver` outlives the task; cancelling is safe.
async::Task<Dmarc> CheckDmarc(net::Resolver* resolver, DmarcQuestion question);

}  // namespace filter::sender
