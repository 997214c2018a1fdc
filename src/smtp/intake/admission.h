// Admission: who is let in, and what is stored first, while the node has more to do than it can.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "async/asio.h"
#include "base/clock.h"
#include "base/guarded.h"
#include "base/metrics.h"
#include "base/random.h"
#include "mail/envelope/class.h"
#include "mffs/write/buffer_pool.h"
#include "smtp/intake/client_memory.h"
#include "smtp/intake/pressure.h"
#include "smtp/intake/refused_mails.h"
#include "smtp/intake/unknown_client_limit.h"

namespace smtp {

// What can run short.
enum class Scarce : std::uint8_t { kDisk, kProcessor, kMemory, kConnections, kWorkers, kSpace };
inline constexpr std::size_t kScarceCount = 6;
std::string_view ToString(Scarce what);

// What the node measures each Pressure::kTick: what is in use, as a part of what may be.
struct LoadReadings {
  // From here on all suspect mail for the queue is refused, and for its sake nothing else is.
  static constexpr double kSuspectWaitMost = 0.5;

  double processor = 0;
  double utilization = 0;  // Of the busiest thread: 0 to 1.
  double memory = 0;
  double connections = 0;
  double space = 0;  // Of the volume.
  // How long suspect mail, bulk mail or mail to many waits in the queue, whichever waits longest, as a part of the time
  // within which it is to be served. Suspect mail counts up to kSuspectWaitMost.
  double parked_wait = 0;
  // How long good or unjudged mail waits in the queue for a worker that puts it into mailboxes.
  std::chrono::microseconds backlog{0};
};

// A mail that is about to be stored.
struct MailToStore {
  mail::Class cls = mail::Class::kNormal;
  std::uint64_t bytes = 0;         // That are not on the disk yet.
  bool is_for_queue = false;       // Else for mailboxes, where nothing more has to be done for it.
  std::uint64_t copies_bytes = 0;  // That are written when it leaves the queue, at most.
  bool is_to_many = false;         // It has a small share in the queue for that, and is none of our users'.
  std::uint64_t name = 0;          // A hash, the same at each attempt of its sender. Only AwaitStoring() needs it.
};

// Null where nobody counts.
struct AdmissionMetrics {
  base::Counter* refused_connections = nullptr;
  base::Counter* refused_handshakes = nullptr;
  base::Counter* refused_senders = nullptr;
  base::Counter* refused_mails = nullptr;
  base::Counter* delayed_mails = nullptr;  // That may wait, and waited for their place.
};

// Nobody is refused on a node that has time for all. When the CPU gets busy, unknown clients are rate limited first
// (UnknownClientLimit). Where that is not enough, or something else is short, clients are refused by their Standing:
// as early as possible where processor, memory or places for connections lack; before DATA where the disk, its space
// or workers do. Of mail, whose class is known after DATA, what may wait (bulk and suspect) is stored only in moments
// in which the disk has nothing else to do, so that it takes what other mail leaves; what finds none within two seconds
// is refused then, and goes before others of its kind when it comes again. Only a few small ones at a time go along
// with any write.
//
// How long mail waits for the disk is measured here, by how long it takes to be stored. From 20 ms on average on, or
// three times what a mail takes for which nothing else is in the way, what may wait is also stored a few at a time,
// large mails fewer than small ones. From ten times as much on clients are refused.
//
// Thread: any asks; Tick() and SetOn() are the node's, one at a time. Costs sessions a lock for each connection
// and each mail. Outlives what it gives.
class Admission {
 public:
  // While it lives a mail is being stored.
  class Storing {
   public:
    Storing(Storing&& other) noexcept { Swap(&other); }
    Storing& operator=(Storing&& other) noexcept {
      Swap(&other);
      return *this;
    }
    ~Storing() {
      if (admission_ != nullptr) admission_->End(*this);
    }

   private:
    friend class Admission;
    Storing(Admission* admission, std::uint32_t places, bool is_alone)
        : admission_(admission), began_(admission->clock_->SteadyNow()), places_(places), is_alone_(is_alone) {}
    void Swap(Storing* other) {
      std::swap(admission_, other->admission_);
      std::swap(began_, other->began_);
      std::swap(places_, other->places_);
      std::swap(along_bytes_, other->along_bytes_);
      std::swap(is_alone_, other->is_alone_);
    }

    Admission* admission_ = nullptr;
    base::SteadyTime began_;
    std::uint32_t places_ = 0;       // Of those for what may wait; 0: it needs none.
    std::uint64_t along_bytes_ = 0;  // In place of those, of one that goes along with any write.
    bool is_alone_ = false;
  };

  // One mail's bytes in one of the memory budgets, for as long as this lives. It is used either with MayReceive() or
  // with MayHold().
  class Reservation {
   public:
    Reservation() = default;
    Reservation(Reservation&& other) noexcept : total_(other.total_), bytes_(std::exchange(other.bytes_, 0)) {}
    Reservation& operator=(Reservation&&) = delete;
    ~Reservation() {
      if (bytes_ > 0) total_->fetch_sub(bytes_, kRelaxed);
    }

   private:
    friend class Admission;
    // Returns the new total.
    std::uint64_t GrowTo(std::uint64_t bytes, std::atomic<std::uint64_t>* total);

    std::atomic<std::uint64_t>* total_ = nullptr;
    std::uint64_t bytes_ = 0;
  };

  // Whether the disk has next to nothing to write now; asked on any thread. Null: it always has time.
  using HasSpareTime = std::function<bool()>;

  explicit Admission(const base::Clock* clock, AdmissionMetrics metrics = {}, HasSpareTime has_spare_time = nullptr,
                     std::uint64_t buffer_bytes = mffs::BufferPool::Options().budget_bytes)
      : clock_(clock),
        metrics_(metrics),
        has_spare_time_(std::move(has_spare_time)),
        receiving_bytes_most_(buffer_bytes / 2),
        clients_(base::SecureRandom64()) {}

  // ---- Sessions ask. `is_ours`: the client has logged in, or is trusted. ----

  // Of many that connect at once: good mail has come from there.
  bool GoesFirst(std::string_view client_ip);
  // At a connection, and at each of its mails after the first. `is_known`: it is ours, or the judge knows it.
  bool IsWithinRateLimit(std::string_view client_ip, bool is_known, bool is_connection);
  bool TakesConnection(std::string_view client_ip, bool is_ours);
  bool TakesHandshake(std::string_view client_ip, bool is_ours);
  // `follows_handshake`: it is the first mail after one. To refuse it for want of CPU time would waste the handshake.
  bool TakesSender(std::string_view client_ip, bool is_ours, bool follows_handshake = false);
  // How long a client may be silent that may be so for `usual`: less where places lack, but not if it is known.
  std::chrono::seconds PatienceWith(std::string_view client_ip, std::chrono::seconds usual);
  // What the judge made of a mail of the client; of ours it is known good.
  void Learn(std::string_view client_ip, mail::Class cls);
  // For a mail from another server that is still being received, and now has `buffer_bytes` of buffers. Such mails may
  // use half of the buffers together; the rest is kept for known clients and for other work. False: it must give its
  // buffers back.
  bool MayReceive(Reservation* reservation, std::uint64_t buffer_bytes, std::string_view client_ip);
  // Whether a large mail may stay in memory until it is filtered, so that spam does not use a busy disk. Such mails may
  // use a quarter of the buffers together. False: it must be written.
  bool MayHold(Reservation* reservation, std::uint64_t size_bytes);
  // Nothing: the mail has to wait, or is refused; AwaitStoring() tells.
  std::optional<Storing> BeginStoring(const MailToStore& mail);
  // Two seconds at most. Nothing: the mail is refused for now.
  async::Task<std::optional<Storing>> AwaitStoring(MailToStore mail);

  // ---- Couriers ask before each write of mail that may wait, and sessions before each part that they held. ----

  // Returns when the disk has nothing else to do; after a tenth of a second in any case.
  async::Task<void> AwaitSpareTime();

  // ---- The node tells and looks. ----

  // Off: it measures, and lets all in.
  void SetOn(bool is_on) { is_on_ = is_on; }
  void Tick(const LoadReadings& readings);
  // Clients that asked under pressure and are hardly known here; a few at a time. LearnReputation() makes them known.
  std::set<std::string> TakeLittleKnown();
  void LearnReputation(std::string_view client_ip, double points);

  // From 0 (nothing is refused for it) to 1.
  double pressure(Scarce what) const { return pressures_[static_cast<std::size_t>(what)].load(kRelaxed); }
  // Unknown clients a second that are let in; 0: there is no limit.
  double rate_limit() const { return rate_limit_.load(kRelaxed); }
  // The limit has deferred a client since it began.
  bool defers_unknown() const { return defers_unknown_.load(kRelaxed); }
  // What may wait waits for the disk: other work of that kind does well to wait too.
  bool is_busy() const {
    return storing_limit_.load(kRelaxed) < StoringLimit::kMost / 2 || ticks_of_waiting_.load(kRelaxed) > 0;
  }
  // It is slow now, or such mail is about. is_busy() outlasts a single slow write by seconds.
  bool is_contended() const {
    const bool has_parked = delays_mail() || ticks_of_waiting_.load(kRelaxed) > 0 || places_taken_.load(kRelaxed) > 0 ||
                            along_bytes_.load(kRelaxed) > 0;
    return is_busy() && (is_slow_.load(kRelaxed) || has_parked);
  }
  // Mail that may wait does so now.
  bool delays_mail() const { return waiting_.load(kRelaxed) > 0; }
  // Places or processor lack, and not only the disk: it matters how long clients are silent.
  bool lacks_places() const { return at_greeting_.load(kRelaxed) > 0; }
  // How long a mail waits for the disk, on average.
  std::chrono::microseconds storing_time() const { return std::chrono::microseconds(storing_us_.load(kRelaxed)); }

 private:
  static constexpr auto kRelaxed = std::memory_order_relaxed;
  struct Clients {
    explicit Clients(std::uint64_t seed) : random(seed) {}
    ClientMemory memory;
    base::Random random;
    std::set<std::string> little_known;
    RefusedMails refused;
    UnknownClientLimit limit;
  };

  bool Takes(double pressure, std::string_view client_ip, bool is_ours);
  void TickRateLimit(double utilization);
  Standing StandingOf(std::string_view client_ip);
  Storing StoreAtOnce();
  // For what may wait. If not, the disk counts as busy for a moment.
  bool MayWrite();
  // For a small mail that may wait, if there is room for it in any write.
  std::optional<Storing> GoAlong(const MailToStore& mail);
  // For a mail that may wait. One that has waited for long goes as soon as any place is free, however large it is.
  std::optional<Storing> TakePlaces(const MailToStore& mail, bool has_waited);
  // The part that is refused of such mail, since the queue has too much of it.
  double RefusedOf(const MailToStore& mail, bool is_repeated) const;
  // The average time to store a mail since the last tick, as a multiple of the time from which that counts as slow.
  double StoreLoad();
  void End(const Storing& storing);
  filter::known::Minute Now() const { return filter::known::MinuteOf(clock_->WallNow()); }

  const base::Clock* clock_;
  AdmissionMetrics metrics_;
  HasSpareTime has_spare_time_;
  std::uint64_t receiving_bytes_most_;
  base::Guarded<Clients> clients_;

  std::atomic<bool> is_on_{true};
  std::array<std::atomic<double>, kScarceCount> pressures_{};
  std::atomic<double> at_greeting_{0};  // The greatest of those that count there.
  std::atomic<double> at_sender_{0};
  std::atomic<double> after_handshake_{0};
  std::atomic<double> rate_limit_{0};
  std::atomic<bool> defers_unknown_{false};
  std::atomic<double> of_work_{0};         // Of all but what is kept for known clients.
  std::atomic<double> parked_wait_{0};     // As in LoadReadings.
  std::atomic<bool> lacks_memory_{false};  // So nothing waits with a mail in its hands.

  // What is being stored, and how long that took since the last tick.
  std::atomic<std::uint32_t> storing_{0};
  std::atomic<std::uint32_t> places_taken_{0};  // By what may wait.
  std::atomic<std::uint64_t> along_bytes_{0};
  std::atomic<std::uint32_t> waiting_{0};
  std::atomic<std::uint64_t> held_bytes_{0};
  std::atomic<std::uint64_t> receiving_bytes_{0};
  std::atomic<std::uint32_t> storing_limit_{StoringLimit::kMost};
  std::atomic<int> ticks_of_waiting_{0};  // Until it is forgotten that something had to wait for the disk.
  std::atomic<std::uint64_t> stored_us_{0};
  std::atomic<std::uint64_t> stored_{0};
  std::atomic<std::uint64_t> storing_us_{0};  // On average, as of the last tick.
  std::atomic<bool> is_slow_{false};          // By that.
  std::atomic<std::uint64_t> alone_us_{0};    // Of a mail for which nothing else is in the way.

  // Of Tick() alone.
  Pressure disk_;
  Pressure processor_;
  Pressure memory_;
  StoringLimit limit_;
  std::uint32_t ticks_ = 0;
  int silent_ticks_ = 0;  // In which nothing was stored, though something waits for that.
};

}  // namespace smtp
