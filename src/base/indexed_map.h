// IndexedMap: a std::map whose rows are found by a hash, not by a walk through the tree.
#pragma once

#include <functional>
#include <map>

#include <boost/unordered/unordered_flat_map.hpp>

namespace base {

// For large rows of which each look-up wants another one: a walk would fetch several of them into the caches. Rows are
// in the order of their keys, and stay where they are.
//
// Thread: one.
template <class Key, class Value>
class IndexedMap {
 public:
  using iterator = std::map<Key, Value>::iterator;
  using const_iterator = std::map<Key, Value>::const_iterator;

  IndexedMap() = default;
  IndexedMap(const IndexedMap&) = delete;
  IndexedMap& operator=(const IndexedMap&) = delete;

  // Makes the row if there is none.
  Value& operator[](Key key) {
    if (Value* const value = Find(key)) return *value;
    Value& made = rows_[key];
    index_.emplace(key, &made);
    return made;
  }
  // Null: there is none.
  Value* Find(Key key) {
    const auto found = index_.find(key);
    return found == index_.end() ? nullptr : found->second;
  }
  const Value* Find(Key key) const { return const_cast<IndexedMap*>(this)->Find(key); }
  void Erase(Key key) {
    index_.erase(key);
    rows_.erase(key);
  }

  iterator begin() { return rows_.begin(); }
  iterator end() { return rows_.end(); }
  const_iterator begin() const { return rows_.begin(); }
  const_iterator end() const { return rows_.end(); }

 private:
  std::map<Key, Value> rows_;
  boost::unordered_flat_map<Key, Value*, std::hash<Key>> index_;
};

}  // namespace base
