#include "smtp/intake/client_memory.h"

#include <algorithm>
#include <cmath>

#include "net/network.h"

namespace smtp {

using filter::known::Faded;
using filter::known::Minute;

namespace {

constexpr Minute kHalfLifeOfMail = 7 * filter::known::kDay;
constexpr Minute kHalfLifeOfRequests = 2;
// More does not count: who was good for years, and is taken over, is known for it soon.
constexpr float kMailsMost = 100;
// Less is no more than chance.
constexpr float kEnough = 3;
// Counts fade from the first minute on, so they are rounded.
constexpr float kHalfAMail = 0.5;
// Of one that sends good mail too, so much spam for each.
constexpr float kSpamOfKnown = 4;
constexpr double kPointsOfGood = -0.5;
constexpr double kPointsOfBad = 2.5;

// Of a mail that says nothing of its client: 0.
float GoodOf(mail::Class cls) {
  if (cls == mail::Class::kKnown) return kEnough;
  return cls == mail::Class::kNormal ? 1 : 0;
}
float BadOf(mail::Class cls) {
  return cls == mail::Class::kSuspect || cls == mail::Class::kHeld ? 1 : 0;
}

}  // namespace

void ClientMemory::Learn(std::string_view client_ip, mail::Class cls, Minute now) {
  const float good = GoodOf(cls);
  const float bad = BadOf(cls);
  if (good == 0 && bad == 0) return;
  Client& client = clients_.Touch(KeyOf(client_ip), now);
  client = client.At(now);
  client.good = std::min(client.good + good, kMailsMost);
  client.bad = std::min(client.bad + bad, kMailsMost);
}

void ClientMemory::LearnReputation(std::string_view client_ip, double points, Minute now) {
  if (points > kPointsOfGood && points < kPointsOfBad) return;
  Client& client = clients_.Touch(KeyOf(client_ip), now);
  client = client.At(now);
  float& count = points < 0 ? client.good : client.bad;
  count = std::max(count, kEnough);
}

ClientMemory::Asker ClientMemory::Ask(std::string_view client_ip, Minute now) {
  Client& client = clients_.Touch(KeyOf(client_ip), now);
  client = client.At(now);
  client.asked += 1;
  return {.standing = StandingOf(client), .excess = std::max(0.0F, 1 - much_ / client.asked)};
}

Standing ClientMemory::StandingOf(std::string_view client_ip, Minute now) const {
  const Client* const client = clients_.Find(KeyOf(client_ip));
  return client == nullptr ? Standing::kStranger : StandingOf(client->At(now));
}

void ClientMemory::Compare(Minute now) {
  float asked = 0;
  float most = 0;
  float clients = 0;
  clients_.ForEach(now, [&](std::uint64_t, const Client& client) {
    const float lately = client.At(now).asked;
    if (lately < 1) return;
    asked += lately;
    most = std::max(most, lately);
    clients += 1;
  });
  constexpr float kTimesTheOthers = 4;
  // Among a few, the one who asks for most would make the mean. Alone it takes from nobody.
  const float usual = clients > 1 ? (asked - most) / (clients - 1) : most;
  much_ = std::max(kMuchLeast, kTimesTheOthers * usual);
}

std::uint64_t ClientMemory::KeyOf(std::string_view client_ip) const {
  return filter::known::HashName(key_, net::ClientNetwork(client_ip, net::NetworkBits{}));
}

Standing ClientMemory::StandingOf(const Client& client) {
  const bool is_mostly_bad = client.bad > kSpamOfKnown * client.good;
  if (client.good + kHalfAMail >= kEnough && !is_mostly_bad) return Standing::kKnown;
  if (client.bad + kHalfAMail >= kEnough && is_mostly_bad) return Standing::kBad;
  return client.good >= kHalfAMail ? Standing::kSeen : Standing::kStranger;
}

ClientMemory::Client ClientMemory::Client::At(Minute now) const {
  return {.good = Faded(good, at, now, kHalfLifeOfMail),
          .bad = Faded(bad, at, now, kHalfLifeOfMail),
          .asked = Faded(asked, at, now, kHalfLifeOfRequests),
          .at = std::max(at, now)};
}

// Who only asks is forgotten first, and then who sends spam: a flood drives out nobody from whom good mail came.
float ClientMemory::Client::Worth(Minute now) const {
  const Client then = At(now);
  return then.good + std::min(then.bad, 1.0F) / 10 + std::min(then.asked, 1.0F) / 100;
}

}  // namespace smtp
