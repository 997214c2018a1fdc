#include "smtp/intake/admission.h"

#include <algorithm>

#include "async/deadline.h"
#include "base/moving_average.h"
#include "base/scoped_count.h"
#include "base/slow_thresholds.h"

namespace smtp {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::seconds;

// At which pressure clients of each standing begin to be refused; at kWidth more all of them are.
constexpr std::array<double, 5> kRefusedFrom{0, 0.1, 0.3, 0.5, 0.75};
constexpr double kWidth = 0.2;

constexpr double RefusedFrom(Standing standing) {
  return kRefusedFrom[static_cast<std::size_t>(standing)];
}

// Of all places for connections, how many are taken before strangers are refused. Those who are known are never refused
// for want of places: the last ones are kept for them. The same of the buffers for mail that is coming.
constexpr double kPlacesBegin = 0.6;
constexpr double kPressureBelowKnown = RefusedFrom(Standing::kKnown);

// The same for mail that waits for workers: a burst is worked off sooner, and others try again after about so long.
constexpr std::chrono::duration<double> kBacklogBegin = std::chrono::minutes(5);
constexpr std::chrono::duration<double> kBacklogMost = std::chrono::minutes(15);
// And for the volume, which takes no more suspect mail when 88 % of it are used, and no mail at all at 93 %.
constexpr double kSpaceBegin = 0.9;
constexpr double kSpaceMost = 0.92;

// From half of its time on the queue gives suspect mail as much as normal mail: before that none comes in any more.
constexpr double kSuspectWait = 0.25;
constexpr double kSuspectWaitOfRepeated = 0.4;
constexpr double kBulkWait = 0.75;  // And of mail to many.
constexpr double kUsualCopiesBytes = 32u << 10;
constexpr std::uint64_t kPlaceBytes = 8u << 10;
// So much of small mails makes a write of others longer by next to nothing. Nine in ten mails are small.
constexpr std::uint64_t kSmallBytes = 16u << 10;
constexpr std::uint64_t kBytesBesideAMail = 1u << 10;  // Its entry and its verdict.
constexpr std::uint32_t kWaitingMost = 500;
constexpr std::uint64_t kHeldBytesMost = 4u << 20;  // Hardly any spam is larger.
// Clients that fall silent keep what is held for them.
constexpr std::uint64_t kHeldBytesOfAll = 32u << 20;
constexpr double kMemoryForWaiting = 0.7;
constexpr milliseconds kStep{50};
constexpr int kSteps = 40;
// Couriers look more often than sessions: what is accepted goes before what comes.
constexpr milliseconds kCourierStep{1};
constexpr int kCourierSteps = 100;
constexpr int kTicksOfWaiting = 5;

constexpr seconds kPatienceLeast{10};
constexpr std::size_t kLittleKnownMost = 100;
constexpr std::uint32_t kTicksToCompare = 50;

// How much of the way from `begin` to `end` the value has come: 0 to 1.
template <class T>
double PartOfTheWay(T value, T begin, T end) {
  return std::clamp((value - begin) / (end - begin), 0.0, 1.0);
}

template <class T>
double PressureBelowKnown(T value, T begin, T most) {
  return kPressureBelowKnown * PartOfTheWay(value, begin, most);
}

void Count(base::Counter* counter) {
  if (counter != nullptr) counter->Add();
}

// True in this part of all cases.
bool Draw(double part, base::Random* random) {
  constexpr std::uint64_t kParts = 1'000'000;
  return static_cast<double>(random->Below(kParts)) < part * kParts;
}

}  // namespace

std::string_view ToString(Scarce what) {
  constexpr std::array<std::string_view, kScarceCount> kNames{"disk",        "processor", "memory",
                                                              "connections", "workers",   "space"};
  return kNames[static_cast<std::size_t>(what)];
}

// ---- Sessions ----

bool Admission::GoesFirst(std::string_view client_ip) {
  return !is_on_.load(kRelaxed) || StandingOf(client_ip) >= Standing::kSeen;
}

Standing Admission::StandingOf(std::string_view client_ip) {
  return clients_.With([&](Clients& clients) { return clients.memory.StandingOf(client_ip, Now()); });
}

bool Admission::IsWithinRateLimit(std::string_view client_ip, bool is_known, bool is_connection) {
  const bool is_admitted = clients_.With([&](Clients& clients) {
    if (is_known) clients.limit.NoteKnown();
    return is_known || clients.limit.Admits(client_ip, clock_->SteadyNow());
  });
  if (is_admitted) return true;
  defers_unknown_.store(true, kRelaxed);
  Count(is_connection ? metrics_.refused_connections : metrics_.refused_senders);
  return false;
}

bool Admission::TakesConnection(std::string_view client_ip, bool is_ours) {
  const double pressure = at_greeting_.load(kRelaxed);
  if (pressure == 0 || Takes(pressure, client_ip, is_ours)) return true;
  Count(metrics_.refused_connections);
  return false;
}

bool Admission::TakesHandshake(std::string_view client_ip, bool is_ours) {
  const double pressure = at_greeting_.load(kRelaxed);
  if (pressure == 0 || Takes(pressure, client_ip, is_ours)) return true;
  Count(metrics_.refused_handshakes);
  return false;
}

bool Admission::TakesSender(std::string_view client_ip, bool is_ours, bool follows_handshake) {
  const double pressure = (follows_handshake ? after_handshake_ : at_sender_).load(kRelaxed);
  if (pressure == 0 || Takes(pressure, client_ip, is_ours)) return true;
  Count(metrics_.refused_senders);
  return false;
}

bool Admission::Takes(double pressure, std::string_view client_ip, bool is_ours) {
  return clients_.With([&](Clients& clients) {
    auto [standing, excess] = clients.memory.Ask(client_ip, Now());
    const bool is_little_known = standing == Standing::kStranger || standing == Standing::kSeen;
    if (is_little_known && clients.little_known.size() < kLittleKnownMost) clients.little_known.emplace(client_ip);
    if (is_ours) standing = Standing::kOurs;
    double over = pressure - RefusedFrom(standing);
    // What is beyond its part is a stranger's, or worse, where requests are work. They take no places from others.
    if (!is_ours && Draw(excess, &clients.random)) {
      const Standing lower = standing > Standing::kStranger ? Standing::kStranger : Standing::kBad;
      over = std::max(over, std::min(pressure, of_work_.load(kRelaxed)) - RefusedFrom(lower));
    }
    return !Draw(over / kWidth, &clients.random);
  });
}

seconds Admission::PatienceWith(std::string_view client_ip, seconds usual) {
  const double pressure = at_greeting_.load(kRelaxed);
  if (pressure == 0 || usual <= kPatienceLeast) return usual;
  if (StandingOf(client_ip) >= Standing::kKnown) return usual;
  const double left = std::max(0.0, 1 - pressure / kPressureBelowKnown);
  return kPatienceLeast +
         seconds(static_cast<std::int64_t>(static_cast<double>((usual - kPatienceLeast).count()) * left));
}

void Admission::Learn(std::string_view client_ip, mail::Class cls) {
  clients_.With([&](Clients& clients) { clients.memory.Learn(client_ip, cls, Now()); });
}

bool Admission::MayReceive(Reservation* reservation, std::uint64_t buffer_bytes, std::string_view client_ip) {
  if (buffer_bytes <= reservation->bytes_) return true;
  if (reservation->GrowTo(buffer_bytes, &receiving_bytes_) <= receiving_bytes_most_) return true;
  if (!is_on_.load(kRelaxed) || StandingOf(client_ip) >= Standing::kKnown) return true;
  Count(metrics_.refused_mails);
  return false;
}

bool Admission::MayHold(Reservation* reservation, std::uint64_t size_bytes) {
  if (size_bytes > kHeldBytesMost || !is_busy() || lacks_memory_.load(kRelaxed)) return false;
  return reservation->GrowTo(size_bytes, &held_bytes_) <= std::min(kHeldBytesOfAll, receiving_bytes_most_ / 2);
}

std::uint64_t Admission::Reservation::GrowTo(std::uint64_t bytes, std::atomic<std::uint64_t>* total) {
  total_ = total;
  const std::uint64_t more = bytes - std::exchange(bytes_, bytes);
  return total->fetch_add(more, kRelaxed) + more;
}

std::optional<Admission::Storing> Admission::BeginStoring(const MailToStore& mail) {
  if (RefusedOf(mail, false) > 0) return std::nullopt;
  return mail::IsParked(mail.cls) ? TakePlaces(mail, false) : StoreAtOnce();
}

Admission::Storing Admission::StoreAtOnce() {
  const bool is_alone =
      storing_.fetch_add(1, kRelaxed) == 0 && places_taken_.load(kRelaxed) == 0 && along_bytes_.load(kRelaxed) == 0;
  return Storing(this, 0, is_alone);
}

double Admission::RefusedOf(const MailToStore& mail, bool is_repeated) const {
  if (!mail.is_for_queue) return 0;
  const double wait = parked_wait_.load(kRelaxed);
  if (mail.cls == mail::Class::kSuspect) {
    // One that takes the disk as long as a hundred others is refused at a hundredth of their backlog.
    const double weight = is_repeated ? 1 : std::max(1.0, static_cast<double>(mail.copies_bytes) / kUsualCopiesBytes);
    return PartOfTheWay(weight * wait, is_repeated ? kSuspectWaitOfRepeated : kSuspectWait,
                        LoadReadings::kSuspectWaitMost);
  }
  const bool has_share_of_bulk =
      mail.cls == mail::Class::kBulk || (mail.is_to_many && mail.cls == mail::Class::kNormal);
  return has_share_of_bulk ? PartOfTheWay(wait, kBulkWait, 1.0) : 0;
}

std::optional<Admission::Storing> Admission::GoAlong(const MailToStore& mail) {
  const std::uint64_t bytes = mail.bytes + kBytesBesideAMail;
  const bool fits = along_bytes_.load(kRelaxed) + bytes <= base::slow::kBytesInAnyWrite;
  if (mail.bytes > kSmallBytes || !fits) return std::nullopt;
  along_bytes_.fetch_add(bytes, kRelaxed);
  Storing storing(this, 0, false);
  storing.along_bytes_ = bytes;
  return storing;
}

std::optional<Admission::Storing> Admission::TakePlaces(const MailToStore& mail, bool has_waited) {
  if (std::optional<Storing> storing = GoAlong(mail)) return storing;
  const std::uint64_t places = std::clamp<std::uint64_t>(mail.bytes / kPlaceBytes, 1, StoringLimit::kMost);
  const std::uint32_t taken = places_taken_.load(kRelaxed);
  // A large mail goes alone if it must. More than the limit for a moment, when two come at once, does no harm.
  if (taken > 0 && taken + (has_waited ? 1 : places) > storing_limit_.load(kRelaxed)) return std::nullopt;
  if (!MayWrite()) return std::nullopt;
  places_taken_.fetch_add(static_cast<std::uint32_t>(places), kRelaxed);
  return Storing(this, static_cast<std::uint32_t>(places), false);
}

async::Task<std::optional<Admission::Storing>> Admission::AwaitStoring(MailToStore mail) {
  const base::ScopedCount waiter(&waiting_);
  const bool is_repeated =
      clients_.With([&mail](const Clients& clients) { return clients.refused.Contains(mail.name); });
  const double refused = RefusedOf(mail, is_repeated);
  const bool is_refused =
      refused > 0 && clients_.With([refused](Clients& clients) { return Draw(refused, &clients.random); });
  if (!is_refused && !mail::IsParked(mail.cls)) co_return StoreAtOnce();
  const std::uint32_t waiting_most = is_repeated ? 2 * kWaitingMost : kWaitingMost;
  for (int step = 0; step < kSteps && !is_refused; ++step) {
    if (waiting_.load(kRelaxed) > waiting_most || lacks_memory_.load(kRelaxed)) break;
    if (std::optional<Storing> storing = TakePlaces(mail, is_repeated || step >= kSteps / 2); storing.has_value()) {
      if (step > 0) Count(metrics_.delayed_mails);
      co_return storing;
    }
    // Nobody is woken: sessions run on several threads, and what may wait does not mind.
    co_await async::Sleep(kStep);
  }
  Count(metrics_.refused_mails);
  clients_.With([&mail](Clients& clients) { clients.refused.Add(mail.name); });
  co_return std::nullopt;
}

async::Task<void> Admission::AwaitSpareTime() {
  for (int step = 0; step < kCourierSteps && !MayWrite(); ++step) co_await async::Sleep(kCourierStep);
}

bool Admission::MayWrite() {
  if (!has_spare_time_ || !is_on_.load(kRelaxed) || has_spare_time_()) return true;
  ticks_of_waiting_.store(kTicksOfWaiting, kRelaxed);
  return false;
}

void Admission::End(const Storing& storing) {
  if (storing.places_ > 0 || storing.along_bytes_ > 0) {
    along_bytes_.fetch_sub(storing.along_bytes_, kRelaxed);
    places_taken_.fetch_sub(storing.places_, kRelaxed);
    return;
  }
  storing_.fetch_sub(1, kRelaxed);
  const auto took = std::chrono::duration_cast<microseconds>(clock_->SteadyNow() - storing.began_);
  const auto us = static_cast<std::uint64_t>(std::max<std::int64_t>(took.count(), 0));
  stored_us_.fetch_add(us, kRelaxed);
  stored_.fetch_add(1, kRelaxed);
  if (!storing.is_alone_) return;
  const std::uint64_t before = alone_us_.load(kRelaxed);
  // In the overload that follows a stall no mail is alone, so nothing would put the figure right.
  const std::uint64_t usual_us =
      std::min(us, std::max<std::uint64_t>(microseconds(base::slow::kStoreStall).count(), 2 * before));
  alone_us_.store(base::MovingAverage(before, usual_us, base::slow::kSamples), kRelaxed);
}

// ---- The node ----

double Admission::StoreLoad() {
  const std::uint64_t stored = stored_.exchange(0, kRelaxed);
  const std::uint64_t us = stored_us_.exchange(0, kRelaxed);
  silent_ticks_ = stored == 0 && storing_.load(kRelaxed) > 0 ? silent_ticks_ + 1 : 0;
  if (stored > 0) {
    storing_us_.store(us / stored, kRelaxed);
  } else if (silent_ticks_ == 0 || silent_ticks_ > base::slow::kStoreSilence / Pressure::kTick) {
    // A disk that says nothing is no busy one, and refusing mail would not help it.
    storing_us_.store(0, kRelaxed);
  }
  const std::uint64_t busy_from = std::max<std::uint64_t>(microseconds(base::slow::kCommit).count(),
                                                          base::slow::kStoreSlowerBy * alone_us_.load(kRelaxed));
  return static_cast<double>(storing_us_.load(kRelaxed)) / static_cast<double>(busy_from);
}

void Admission::Tick(const LoadReadings& readings) {
  const double load = StoreLoad();
  const bool is_on = is_on_.load(kRelaxed);
  is_slow_.store(load > 1, kRelaxed);
  limit_.Tick(load, places_taken_.load(kRelaxed));
  if (ticks_of_waiting_.load(kRelaxed) > 0) ticks_of_waiting_.fetch_sub(1, kRelaxed);
  disk_.Tick(load / base::slow::kStoreOverloadedBy);
  processor_.Tick(readings.processor);
  memory_.Tick(readings.memory);
  const double receiving =
      static_cast<double>(receiving_bytes_.load(kRelaxed)) / static_cast<double>(receiving_bytes_most_);
  const std::array<double, kScarceCount> now{
      disk_.value(),
      processor_.value(),
      std::max(memory_.value(), PressureBelowKnown(receiving, kPlacesBegin, 1.0)),
      PressureBelowKnown(readings.connections, kPlacesBegin, 1.0),
      PressureBelowKnown<std::chrono::duration<double>>(readings.backlog, kBacklogBegin, kBacklogMost),
      PressureBelowKnown(readings.space, kSpaceBegin, kSpaceMost)};
  for (std::size_t i = 0; i < kScarceCount; ++i) pressures_[i].store(is_on ? now[i] : 0, kRelaxed);

  storing_limit_.store(is_on ? limit_.value() : StoringLimit::kMost, kRelaxed);
  lacks_memory_.store(readings.memory > kMemoryForWaiting, kRelaxed);
  parked_wait_.store(is_on ? readings.parked_wait : 0, kRelaxed);
  // What keeps places, buffers or space for known clients is not for a busy one of them to be refused by.
  const double of_work = std::max({disk_.value(), processor_.value(), memory_.value(), pressure(Scarce::kWorkers)});
  of_work_.store(is_on ? of_work : 0, kRelaxed);
  const double at_greeting =
      std::max({pressure(Scarce::kProcessor), pressure(Scarce::kMemory), pressure(Scarce::kConnections)});
  at_greeting_.store(at_greeting, kRelaxed);
  at_sender_.store(std::max({at_greeting, of_work_.load(kRelaxed), pressure(Scarce::kSpace)}), kRelaxed);
  after_handshake_.store(std::max({pressure(Scarce::kDisk), pressure(Scarce::kWorkers), pressure(Scarce::kSpace)}),
                         kRelaxed);
  TickRateLimit(readings.utilization);
  if (++ticks_ % kTicksToCompare != 0 || at_sender_.load(kRelaxed) == 0) return;
  clients_.With([this](Clients& clients) { clients.memory.Compare(Now()); });
}

void Admission::TickRateLimit(double utilization) {
  const double rate = clients_.With([&](Clients& clients) {
    if (is_on_.load(kRelaxed)) {
      clients.limit.Tick(utilization, clock_->SteadyNow());
    } else if (clients.limit.rate() > 0) {
      clients.limit = {};
    }
    return clients.limit.rate();
  });
  rate_limit_.store(rate, kRelaxed);
  if (rate == 0) defers_unknown_.store(false, kRelaxed);
}

std::set<std::string> Admission::TakeLittleKnown() {
  if (at_sender_.load(kRelaxed) == 0) return {};
  return clients_.With([](Clients& clients) { return std::exchange(clients.little_known, {}); });
}

void Admission::LearnReputation(std::string_view client_ip, double points) {
  clients_.With([&](Clients& clients) { clients.memory.LearnReputation(client_ip, points, Now()); });
}

}  // namespace smtp
