#include "filter/known/reputation.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "filter/known/saved_table.h"
#include "net/ip_text.h"
#include "net/network.h"

namespace filter::known {
namespace {

constexpr Minute kHalfLife = 14 * kDay;
// More does not count: who was good for years, and is taken over, is known for it soon.
constexpr float kMost = 60;
// Less is no more than chance.
constexpr float kForgotten = 0.1F;
// Uncaught mail is counted in a record of its own, under the name with these bits flipped (docs/format/known.md).
constexpr std::uint64_t kUncaughtMask = ~std::uint64_t{0};

// Whoever rents one IPv6 address has a /64 of them.
struct Places {
  std::string client;
  std::string network;
};
Places PlacesOf(std::string_view client_ip) {
  const auto address = net::ParseIpAddress(client_ip);
  if (!address) return {};
  return {address->is_v4() ? address->to_string() : net::ClientNetwork(client_ip, {.v6 = 64}),
          net::ClientNetwork(client_ip, {.v4 = 24, .v6 = 48})};
}

// Calls `visit(name, weight)` with the number of each name, and how much it says of a mail: neighbours less than the
// client itself.
template <class Visit>
void ForEachName(const HashKey& key, const Origin& origin, Visit visit) {
  const auto show = [&](std::string_view kind, std::string_view name, float weight) {
    if (!name.empty()) visit(HashPair(key, kind, name), weight);
  };
  const Places places = PlacesOf(origin.client_ip);
  show("client", places.client, 1);
  show("network", places.network, 0.25F);
  show("helo", origin.helo, 0.25F);
  show("domain", origin.domain, 1);
}

// Read from a volume: any bits.
float Amount(std::uint32_t bits) {
  const auto amount = std::bit_cast<float>(bits);
  return amount >= 0 && amount <= kMost ? amount : 0;
}

}  // namespace

double Standing::Points() const {
  constexpr double kEnough = 3;
  constexpr double kSure = 5;  // Half of the points for so many.
  const double all = double{good} + double{bad};
  if (all < kEnough) return 0;
  const double side = (double{bad} - double{good}) / all;
  return (side > 0 ? 4 : 2) * side * all / (all + kSure);
}

Reputation::Record Reputation::Record::At(Minute now) const {
  return {.good = Faded(good, at, now, kHalfLife), .bad = Faded(bad, at, now, kHalfLife), .at = std::max(at, now)};
}

float Reputation::Record::Worth(Minute now) const {
  const Record then = At(now);
  return then.good + then.bad - kForgotten;
}

void Reputation::Record::Encode(base::Encoder* out) const {
  out->U32(std::bit_cast<std::uint32_t>(good));
  out->U32(std::bit_cast<std::uint32_t>(bad));
  out->U32(at);
}

Reputation::Record Reputation::Record::Decode(base::Decoder* in) {
  Record record;
  record.good = Amount(in->U32());
  record.bad = Amount(in->U32());
  record.at = in->U32();
  return record;
}

base::Result<Reputation> Reputation::Read(std::string_view text) {
  Reputation read({});
  RETURN_IF_ERROR(ReadTable(text, kKind, &read.key_, &read.records_));
  return read;
}

std::string Reputation::Write(Minute now) const {
  return SaveTable(kKind, key_, records_, now);
}

void Reputation::Learn(const Origin& origin, bool is_spam, float weight, Minute now) {
  ForEachName(key_, origin, [&](std::uint64_t name, float) { Add(name, is_spam, weight, now); });
}

void Reputation::LearnUncaught(const Origin& origin, Minute now) {
  ForEachName(key_, origin, [&](std::uint64_t name, float) { Add(name ^ kUncaughtMask, false, 1, now); });
}

void Reputation::Add(std::uint64_t name, bool is_spam, float weight, Minute now) {
  Record& record = records_.Touch(name, now);
  record = record.At(now);
  float& amount = is_spam ? record.bad : record.good;
  amount = std::min(kMost, amount + weight);
}

Standing Reputation::Of(const Origin& origin, Minute now) const {
  Standing standing = Sum(origin, 0, now);
  if (standing.bad > standing.good) {
    standing.good = std::min(standing.bad, standing.good + Sum(origin, kUncaughtMask, now).good);
  }
  return standing;
}

Standing Reputation::Sum(const Origin& origin, std::uint64_t name_mask, Minute now) const {
  Standing standing;
  ForEachName(key_, origin, [&](std::uint64_t name, float weight) {
    const Record* const found = records_.Find(name ^ name_mask);
    if (found == nullptr) return;
    const Record record = found->At(now);
    standing.good += weight * record.good;
    standing.bad += weight * record.bad;
  });
  return standing;
}

}  // namespace filter::known
