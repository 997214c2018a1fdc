// ClientMemory: what came lately from each client, and how much it asks for.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "filter/known/keyed_table.h"
#include "filter/known/name_hash.h"
#include "mail/envelope/class.h"

namespace smtp {

// In the order in which clients are refused when not all can be served.
enum class Standing : std::uint8_t {
  kBad,       // Spam came from there, and hardly anything else.
  kStranger,  // Nothing is known.
  kSeen,      // Some good mail came from there.
  kKnown,     // Good mail comes from there.
  kOurs,      // Logged in, or a trusted client.
};

// A client is an IPv4 address or an IPv6 /64. Good and bad mail of last week counts half.
//
// Thread: the owner's. Memory: 24 bytes a client, 1.5 MiB at most; who is known least gives way.
class ClientMemory {
 public:
  struct Asker {
    Standing standing = Standing::kStranger;
    double excess = 0;  // The part of its requests that is beyond four times those of the others: 0 to 1.
  };

  ClientMemory() : key_(filter::known::HashKey::Random()) {}

  // A mail of the client got this class.
  void Learn(std::string_view client_ip, mail::Class cls, filter::known::Minute now);
  // What the filter remembers, from -2 (good) to 4 (bad), of a client that is a stranger here since the start.
  void LearnReputation(std::string_view client_ip, double points, filter::known::Minute now);
  // It asks for something.
  Asker Ask(std::string_view client_ip, filter::known::Minute now);
  // Without counting it.
  Standing StandingOf(std::string_view client_ip, filter::known::Minute now) const;
  // Sees anew how much the others ask for: now and then, since it looks at all.
  void Compare(filter::known::Minute now);

 private:
  // Requests that nobody minds.
  static constexpr float kMuchLeast = 100;

  struct Client {
    float good = 0;
    float bad = 0;
    float asked = 0;  // In the last minutes.
    filter::known::Minute at = 0;

    Client At(filter::known::Minute now) const;
    float Worth(filter::known::Minute now) const;
  };
  std::uint64_t KeyOf(std::string_view client_ip) const;
  static Standing StandingOf(const Client& client);

  filter::known::HashKey key_;
  filter::known::KeyedTable<Client> clients_{64u << 10};
  float much_ = kMuchLeast;  // Who has asked for more asks for much more than the others.
};

}  // namespace smtp
