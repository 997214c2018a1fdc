// UnknownClientLimit: an adaptive rate limit for unknown clients, which keeps some CPU time free for known ones.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/clock.h"
#include "filter/known/keyed_table.h"
#include "filter/known/name_hash.h"

namespace smtp {

// Most of a mail's CPU time (handshake, hashes, filter) is spent before its verdict, so spam cannot be made to wait as
// it is at the disk. And waiting times grow with 1 / (1 - utilization): by the time that a queue shows, known clients
// are in it. So the limit acts on utilization, and lets in as many unknown clients as keep that at kTarget.
//
// It is a token bucket whose rate an integral controller sets. A first attempt gets a token only from a nearly full
// bucket, and each retry may reach deeper: a real server keeps retrying until its mail is in, and most spam does not.
// There is no limit while hardly any known client is around to benefit from it.
// docs/design/mail-flow.md, "CPU overload"
//
// Thread: the owner's. Memory: 24 bytes a client, 6 MiB at most; the client seen longest ago is forgotten first.
class UnknownClientLimit {
 public:
  static constexpr double kTarget = 0.8;

  // Each Pressure::kTick, with the utilization of the busiest thread since the last one: 0 to 1.
  void Tick(double utilization, base::SteadyTime now);
  // A known client connects, or begins another mail.
  void NoteKnown() { known_ += 1; }
  // The same of an unknown one: an IPv4 address or an IPv6 /64. False: it is to be deferred.
  bool Admits(std::string_view client_ip, base::SteadyTime now);

  // Unknown clients a second; 0: there is no limit.
  double rate() const { return rate_; }

 private:
  // Times are seconds of the steady clock, plus one; 0: never.
  struct Client {
    std::uint32_t deferred_at = 0;  // Its last attempt, if that was deferred.
    std::uint32_t admitted_at = 0;
    std::uint32_t retries = 0;  // Since it was last let in.

    // Counts an attempt. Returns the share of the bucket that it must leave to others.
    double Attempt(std::uint32_t second);
    float Worth(filter::known::Minute now) const;
  };

  void Begin(base::SteadyTime now);
  bool TakeToken(double reserve, base::SteadyTime now);
  double Capacity() const;

  filter::known::HashKey key_ = filter::known::HashKey::Random();
  filter::known::KeyedTable<Client> clients_{256u << 10};

  double rate_ = 0;
  double tokens_ = 0;
  base::SteadyTime filled_at_{};
  base::SteadyTime needed_until_{};  // The limit ends then, unless it defers somebody.
  double known_lately_ = 0;          // Requests of known clients in about the last minute.
  double excess_ = 0;                // Utilization above the target, summed up over ticks.
  // Let in since the last tick, and a second on average.
  std::uint32_t known_ = 0;
  std::uint32_t unknown_ = 0;
  double known_rate_ = 0;
  double unknown_rate_ = 0;
};

}  // namespace smtp
