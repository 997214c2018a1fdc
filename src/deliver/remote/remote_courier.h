// RemoteCourier: delivers to next hops, over SMTP and LMTP.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "deliver/concurrency_limit.h"
#include "deliver/courier.h"
#include "deliver/remote/address_order.h"
#include "deliver/remote/connection_pool.h"
#include "deliver/remote/hop_session.h"
#include "deliver/remote/mail_hosts.h"
#include "deliver/remote/next_hop_table.h"
#include "deliver/tls_policy/policies.h"
#include "net/resolver.h"

namespace deliver {

struct RemoteCourierOptions {
  // Our name, the time-outs, and how servers are spoken to that have no settings in the table. Its protocol is unused.
  smtp::ClientSettings client;
  MailHostOptions hosts;
  std::uint32_t endpoints_max = 5;     // Tried in one attempt.
  std::uint32_t recipients_max = 100;  // Of one mail on the wire (RFC 5321 §4.5.3.1.8).
  // A destination that keeps a worker for longer with one mail is slow, and gets no more of them for it.
  std::chrono::seconds slow_after{5};
  // How long a server may let each word wait while a crowd waits for theirs (ConcurrencyLimit::is_crowded).
  std::chrono::seconds crowded_timeout{30};
  ConnectionPoolOptions pool;
};

class Forwarding;
class MailSigner;

// What a courier stands on; all borrowed. The table may change between two deliveries.
struct RemoteCourierWorld {
  queue::MailQueue* queue = nullptr;
  net::Resolver* resolver = nullptr;
  const base::Clock* clock = nullptr;
  const NextHopTable* table = nullptr;
  Dial dial;
  MailSigner* signer = nullptr;      // Null: all mail goes as it is.
  Forwarding* forwarding = nullptr;  // Null: with the sender that it has.
  // Asked before the final dot of each mail (ConfirmMail). May be empty.
  std::function<async::Task<base::Result<>>(const queue::Claim*)> confirm{};
  // Returns when `table` knows all domains that commands have added (gateway::Client::AwaitSiteRevision). May be empty.
  std::function<async::Task<base::Result<std::uint64_t>>()> await_domains{};
  EnvelopeRecorder recorder{};  // Empty: no copy records the envelope.
};

// One attempt: a connection that is idle, else the next hop's addresses in their order until one of them has decided on
// every recipient. Who hangs, says goodbye or closes before the mail has begun decides nothing. Who puts a recipient
// off does in the first attempts, since he may be greylisting, which the next host would only begin anew; later the
// next host is offered the mail at once. Only one that may have the mail already is never followed by another.
// One whose TLS fails has decided nothing either; from the second attempt on the mail goes to it without TLS.
//
// What counts as an attempt of no recipient: a connection that was dead when it was taken from the pool.
// Whether a destination could be reached, how quickly, and whether it throttles us, is told to the queue, which slows
// down and pauses. Each recipient's end is a log line "delivery".
//
// Thread: the queue's shard. Memory of a delivery that waits: the claim and what a ClientSession has (128 KiB at most).
// Start(), then await Stop() after the dispatcher's and before destruction.
class RemoteCourier final : public Courier {
 public:
  RemoteCourier(async::Executor executor, RemoteCourierWorld world, RemoteCourierOptions options);
  ~RemoteCourier() override;

  // Where it is told what a delivery waits for; outlives the deliveries. Without, whoever waits keeps his place.
  void SetWorkplaces(ConcurrencyLimit* workplaces) { workplaces_ = workplaces; }
  // What the hosts of other domains have to show over TLS; outlives the deliveries. Without, only the table decides.
  void SetTlsPolicies(tls_policy::Policies* policies) { tls_policies_ = policies; }
  // For searches from now on.
  void SetIpVersions(IpVersions versions) { options_.hosts.ip_versions = versions; }
  void Start() { pool_.Start(); }
  async::Task<void> Stop() { return pool_.Stop(); }
  async::Task<void> Deliver(queue::Claim claim, std::vector<queue::RecipientOutcome>* outcomes) override;

  const ConnectionPool& pool() const { return pool_; }
  // Connections that were made.
  std::uint64_t opened_count() const { return opened_; }

 private:
  class Attempt;

  RemoteCourierWorld world_;
  RemoteCourierOptions options_;
  ConnectionPool pool_;
  AddressOrder address_order_;
  ConcurrencyLimit* workplaces_ = nullptr;
  tls_policy::Policies* tls_policies_ = nullptr;
  std::uint64_t opened_ = 0;
  base::Random random_;
};

}  // namespace deliver
