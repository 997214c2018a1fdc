#include "smtp/intake/unknown_client_limit.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "net/network.h"
#include "smtp/intake/pressure.h"

namespace smtp {
namespace {

using std::chrono::seconds;
using Seconds = std::chrono::duration<double>;

// The controller aims below the target, so that its swings stay below it too.
constexpr double kSetpoint = UnknownClientLimit::kTarget - 0.1;
// Two ticks without an idle moment, or half a second a little above the target. What has queued up by then is the tail
// of the known clients' delay.
constexpr double kExcessToBegin = 0.25;
constexpr double kGain = 0.1;       // Of the controller, a tick: it settles within a few seconds.
constexpr double kSmoothing = 0.1;  // Of rates, a tick.
// Known clients alone may keep the CPU busy. New senders get this much all the same.
constexpr double kRateMin = 10;
constexpr double kShareMin = 0.1;
constexpr double kHeadroom = 1.5;
constexpr seconds kEndsAfter{15};
constexpr double kKnownLatelyMin = 5;
constexpr double kFadingOfKnown = 1 - Seconds(Pressure::kTick) / seconds(60);

constexpr double kCapacityMin = 64;
constexpr Seconds kCapacityTime{0.25};
// Shares of the bucket that must stay in it. An address that sends spam comes back too, with other mail, so one that
// was let in lately yields to all that still wait for their turn. The fifth retry may take the last token.
constexpr double kReserveOfFirstAttempt = 0.875;
constexpr double kReserveAfterTurn = 0.75;
constexpr double kReserveStep = 0.15;

// RFC 5321 §4.5.4.1: a client must wait before it retries. One that keeps knocking gains nothing by it.
constexpr std::uint32_t kRetrySecondsMin = 8;
constexpr std::uint32_t kSecondsBetweenTurns = 300;

std::uint32_t SecondOf(base::SteadyTime time) {
  return static_cast<std::uint32_t>(std::chrono::floor<seconds>(time.time_since_epoch()).count()) + 1;
}

void Smooth(std::uint32_t in_tick, double* rate) {
  *rate += kSmoothing * (in_tick / Seconds(Pressure::kTick).count() - *rate);
}

}  // namespace

void UnknownClientLimit::Tick(double utilization, base::SteadyTime now) {
  known_lately_ = kFadingOfKnown * known_lately_ + known_;
  const bool has_known = known_lately_ >= kKnownLatelyMin;
  Smooth(std::exchange(known_, 0), &known_rate_);
  Smooth(std::exchange(unknown_, 0), &unknown_rate_);
  excess_ = std::clamp(excess_ + utilization - kTarget, 0.0, kExcessToBegin);
  if (!has_known || now >= needed_until_) rate_ = 0;
  const double all = known_rate_ + unknown_rate_;
  if (rate_ == 0) {
    if (excess_ < kExcessToBegin || !has_known) return;
    Begin(now);
  }
  // One client more a second raises the utilization by about 1 / `all`.
  const double wanted = rate_ + kGain * (kSetpoint - utilization) * std::max(all, kRateMin);
  // A rate that rose while nobody used it would let the next burst through.
  rate_ = std::max({std::min(wanted, kRateMin + kHeadroom * unknown_rate_), kRateMin, kShareMin * all});
}

// A backlog has built up by now. So the rate starts at its minimum, without tokens for a burst, and rises from there.
void UnknownClientLimit::Begin(base::SteadyTime now) {
  tokens_ = kReserveOfFirstAttempt * Capacity();
  filled_at_ = now;
  needed_until_ = now + kEndsAfter;
}

bool UnknownClientLimit::Admits(std::string_view client_ip, base::SteadyTime now) {
  if (rate_ > 0) {
    const std::uint32_t second = SecondOf(now);
    const std::uint64_t key = filter::known::HashName(key_, net::ClientNetwork(client_ip, net::NetworkBits{}));
    Client& client = clients_.Touch(key, second / 60);
    if (!TakeToken(client.Attempt(second), now)) {
      client.deferred_at = second;
      needed_until_ = now + kEndsAfter;
      return false;
    }
    client = {.admitted_at = second};
  }
  unknown_ += 1;
  return true;
}

bool UnknownClientLimit::TakeToken(double reserve, base::SteadyTime now) {
  tokens_ = std::min(Capacity(), tokens_ + rate_ * Seconds(now - std::exchange(filled_at_, now)).count());
  if (tokens_ < 1 + reserve * Capacity()) return false;
  tokens_ -= 1;
  return true;
}

double UnknownClientLimit::Capacity() const {
  return std::max(kCapacityMin, rate_ * kCapacityTime.count());
}

double UnknownClientLimit::Client::Attempt(std::uint32_t second) {
  if (deferred_at == 0 || second < deferred_at + kRetrySecondsMin) return kReserveOfFirstAttempt;
  retries += 1;
  if (admitted_at != 0 && second < admitted_at + kSecondsBetweenTurns) return kReserveAfterTurn;
  return std::max(0.0, kReserveAfterTurn - retries * kReserveStep);
}

// Servers retry within hours.
float UnknownClientLimit::Client::Worth(filter::known::Minute now) const {
  const filter::known::Minute seen = std::max(deferred_at, admitted_at) / 60;
  return static_cast<float>(seen + 4 * filter::known::kHour) - static_cast<float>(now);
}

}  // namespace smtp
