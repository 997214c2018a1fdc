#include "deliver/concurrency_limit.h"

#include <utility>

#include "base/check.h"

namespace deliver {

ConcurrencyLimit::ConcurrencyLimit(async::Executor executor, std::uint32_t away_max, std::function<void()> on_left)
    : executor_(executor), away_max_(away_max), on_left_(std::move(on_left)) {}

ConcurrencyLimit::~ConcurrencyLimit() = default;

void ConcurrencyLimit::SetCount(std::uint32_t count) {
  count_ = count;
  GivePlaces();
}

void ConcurrencyLimit::End() {
  CHECK(working_ > 0);
  working_ -= 1;
  GivePlaces();
}

void ConcurrencyLimit::Sweep() {
  const std::uint32_t away_before = away_;
  for (auto next = waiting_.begin(); next != waiting_.end() && away_ < away_max_;) {
    Place& place = *next++;
    if (!std::exchange(place.was_seen_, true)) continue;
    if (!place.may_go_ || place.may_go_()) SendAway(&place);
  }
  if (away_ == away_before) return;
  GivePlaces();
  on_left_();
}

void ConcurrencyLimit::SendAway(Place* place) {
  place->unlink();
  place->is_away_ = true;
  working_ -= 1;
  away_ += 1;
}

void ConcurrencyLimit::GivePlaces() {
  while (!is_full() && !returning_.empty()) {
    Place& place = returning_.front();
    returning_.pop_front();
    place.is_away_ = false;
    away_ -= 1;
    working_ += 1;
    place.returned_->NotifyAll();
  }
}

ConcurrencyLimit::Place::~Place() {
  // The dispatcher ends what works.
  if (!is_away_) return;
  places_->away_ -= 1;
  places_->working_ += 1;
}

void ConcurrencyLimit::Place::Go() {
  if (places_ == nullptr || is_away_ || places_->away_ >= places_->away_max_) return;
  places_->SendAway(this);
  places_->GivePlaces();
  places_->on_left_();
}

void ConcurrencyLimit::Place::BeginWaiting() {
  if (places_ == nullptr || is_away_) return;
  was_seen_ = false;
  places_->waiting_.push_back(*this);
}

async::Task<void> ConcurrencyLimit::Place::Return() {
  if (!is_away_) co_return;
  async::Notifier returned(places_->executor_);
  struct Leave {
    Place* place;
    ~Leave() { place->unlink(); }
  };
  const Leave leave{this};
  returned_ = &returned;
  places_->returning_.push_back(*this);
  places_->GivePlaces();
  while (is_away_) co_await returned.Wait();
}

}  // namespace deliver
