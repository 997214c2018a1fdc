// ConcurrencyLimit: how many deliveries work at once, where most of a delivery is waiting for a word of the other side.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>

#include <boost/intrusive/list.hpp>

#include "async/asio.h"
#include "async/notifier.h"

namespace deliver {

// A delivery that has waited for the other side at two sweeps in a row is away: another one may work in its place, so
// that no number of servers that say nothing keeps mail from those that are well. When its server speaks it takes a
// place again before it goes on, ahead of deliveries that have not begun: however many servers wake up together, no
// more than `count` of them are sent mail at once, each of which takes memory.
//
// Thread: one shard. The dispatcher says what begins and ends, the courier what waits. Outlives all places.
class ConcurrencyLimit {
 public:
  class Place;

  // `away_max`: then those that wait keep their places. `on_left`: some were left, so that others can begin.
  ConcurrencyLimit(async::Executor executor, std::uint32_t away_max, std::function<void()> on_left);
  ~ConcurrencyLimit();
  ConcurrencyLimit(const ConcurrencyLimit&) = delete;
  ConcurrencyLimit& operator=(const ConcurrencyLimit&) = delete;

  // ---- The dispatcher's side ----
  void SetCount(std::uint32_t count);
  void Begin() { working_ += 1; }
  void End();
  bool is_full() const { return working_ >= count_; }
  // As many deliveries may be under way now.
  std::uint32_t deliveries_max() const { return count_ + away_; }
  std::uint32_t under_way() const { return working_ + away_; }
  // Called four times a second, or by a test.
  void Sweep();

  // ---- The courier's side ----
  std::uint32_t away() const { return away_; }
  // So many wait that each should wait less long.
  bool is_crowded() const { return away_ > away_max_ / 2; }

 private:
  using Hook = boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>>;
  using Places =
      boost::intrusive::list<Place, boost::intrusive::base_hook<Hook>, boost::intrusive::constant_time_size<false>>;
  void SendAway(Place* place);
  void GivePlaces();

  async::Executor executor_;
  const std::uint32_t away_max_;
  std::function<void()> on_left_;
  std::uint32_t count_ = 0;
  std::uint32_t working_ = 0;
  std::uint32_t away_ = 0;
  Places waiting_;    // For the other side; who has waited longest stands first.
  Places returning_;  // Their server has spoken.
};

// One delivery's. Without workplaces it is never away.
class ConcurrencyLimit::Place : public ConcurrencyLimit::Hook {
 public:
  // `may_go`: a sweep sends it away only when that says so. Empty: always.
  explicit Place(ConcurrencyLimit* places, std::function<bool()> may_go = nullptr)
      : places_(places), may_go_(std::move(may_go)) {}
  ~Place();
  Place(const Place&) = delete;
  Place& operator=(const Place&) = delete;

  bool is_away() const { return is_away_; }
  // It knows that it will wait for long, and so does not wait for the sweeps.
  void Go();
  // Waits until it has a place again.
  async::Task<void> Return();
  // Runs what waits for the other side, then returns.
  template <class T>
  async::Task<T> Await(async::Task<T> task) {
    T value = co_await AwaitOnly(std::move(task));
    if (is_away_) co_await Return();
    co_return value;
  }

  // For as long as it lives the delivery waits for the other side. Return() comes after it.
  class Waiting {
   public:
    explicit Waiting(Place* place) : place_(place) { place_->BeginWaiting(); }
    ~Waiting() { place_->unlink(); }
    Waiting(const Waiting&) = delete;
    Waiting& operator=(const Waiting&) = delete;

   private:
    Place* place_;
  };

 private:
  friend class ConcurrencyLimit;
  void BeginWaiting();
  template <class T>
  async::Task<T> AwaitOnly(async::Task<T> task) {
    const Waiting waiting(this);
    co_return co_await std::move(task);
  }

  ConcurrencyLimit* places_;
  std::function<bool()> may_go_;
  bool is_away_ = false;
  bool was_seen_ = false;                // By a sweep, waiting.
  async::Notifier* returned_ = nullptr;  // While it stands in `returning_`.
};

}  // namespace deliver
