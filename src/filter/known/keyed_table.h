// KeyedTable: what is remembered of very many, each by a hash of its name, in memory that has a limit. Where there is
// no room, who is worth least gives way.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "base/check.h"
#include "filter/known/age.h"

namespace filter::known {

// Value: small, with `float Worth(Minute now) const`; 0 or less: it can be forgotten. A key lies in one group of eight
// places, found by its last bits. The table doubles until it has all the places that it may have.
//
// Thread: the owner's.
template <class Value>
class KeyedTable {
 public:
  struct Place {
    std::uint64_t key = 0;  // 0: free.
    Value value{};
  };

  explicit KeyedTable(std::size_t places_max)
      : places_max_(std::max(kGroup, std::bit_floor(places_max))), places_(kGroup) {}

  // Null: nothing is known of it. Valid until the next Touch().
  const Value* Find(std::uint64_t key) const {
    const std::span<const Place> group(places_.data() + GroupOf(key), kGroup);
    const auto found = std::ranges::find(group, KeyOf(key), &Place::key);
    return found == group.end() ? nullptr : &found->value;
  }
  Value* Find(std::uint64_t key) { return const_cast<Value*>(std::as_const(*this).Find(key)); }

  // The value, made if there is none.
  Value& Touch(std::uint64_t key, Minute now) {
    if (Value* const found = Find(key)) return *found;
    for (;;) {
      const std::span<Place> group(places_.data() + GroupOf(key), kGroup);
      const auto worth = [now](const Place& place) { return place.key == 0 ? 0 : place.value.Worth(now); };
      Place& least = *std::ranges::min_element(group, {}, worth);
      if (worth(least) > 0 && places_.size() < places_max_) {
        Grow();
        continue;
      }
      least = {.key = KeyOf(key), .value = {}};
      return least.value;
    }
  }

  // False: nobody has had to give way yet.
  bool is_at_limit() const { return places_.size() >= places_max_; }

  // Those that are worth something, in no order.
  template <class Visit>
  void ForEach(Minute now, Visit visit) const {
    for (const Place& place : places_) {
      if (place.key != 0 && place.value.Worth(now) > 0) visit(place.key, place.value);
    }
  }

 private:
  static constexpr std::size_t kGroup = 8;

  static std::uint64_t KeyOf(std::uint64_t key) { return key == 0 ? 1 : key; }
  std::size_t GroupOf(std::uint64_t key) const { return (KeyOf(key) * kGroup) & (places_.size() - 1); }

  // Each group is shared out between two: so all find a place again.
  void Grow() {
    const std::vector<Place> before = std::exchange(places_, std::vector<Place>(places_.size() * 2));
    for (const Place& place : before) {
      if (place.key == 0) continue;
      const std::span<Place> group(places_.data() + GroupOf(place.key), kGroup);
      *std::ranges::find(group, 0u, &Place::key) = place;
    }
  }

  std::size_t places_max_;
  std::vector<Place> places_;
};

}  // namespace filter::known
