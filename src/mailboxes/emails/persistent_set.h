// PersistentSet: a sorted set whose copies share their memory.
#pragma once

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <type_traits>
#include <utility>
#include <vector>

namespace mailboxes {

// A B+ tree with counted nodes. A copy takes constant time, and a change copies only the path to its leaf. Everything
// else, access by position too, takes logarithmic time. `KeyOf` gives the key of an item.
//
// Thread: any number may read a set that nobody changes. While one thread changes a copy, the original must stay alive,
// because a node that has a single owner is changed in place.
template <class T, class KeyOf>
class PersistentSet {
 public:
  using Key = std::remove_cvref_t<std::invoke_result_t<KeyOf, const T&>>;

  std::size_t size() const { return root_ ? root_->count : 0; }

  // Null: there is none.
  const T* Find(const Key& key) const {
    if (!root_) return nullptr;
    const Node* node = root_.get();
    while (!node->is_leaf()) node = node->children[node->ChildFor(key)].get();
    const std::size_t at = node->LowerBound(key);
    return node->Has(at, key) ? &node->items[at] : nullptr;
  }

  // The number of items with a smaller key.
  std::size_t CountBelow(const Key& key) const {
    if (!root_) return 0;
    std::size_t count = 0;
    const Node* node = root_.get();
    while (!node->is_leaf()) {
      const std::size_t child = node->ChildFor(key);
      for (std::size_t i = 0; i < child; ++i) count += node->children[i]->count;
      node = node->children[child].get();
    }
    return count + node->LowerBound(key);
  }

  const T& At(std::size_t index) const {
    const Node* node = root_.get();
    while (!node->is_leaf()) {
      auto child = node->children.begin();
      for (; index >= (*child)->count; ++child) index -= (*child)->count;
      node = child->get();
    }
    return node->items[index];
  }

  // Calls `visit` for the items from that key on, until it returns false.
  template <class F>
  void VisitFrom(const Key& key, F visit) const {
    if (root_) VisitBelow(*root_, key, visit);
  }

  // It takes the place of an item with the same key.
  void Put(T item) {
    if (!root_) root_ = std::make_shared<Node>();
    PutBelow(Own(root_), std::move(item));
    if (root_->items.size() < kWidth) return;
    auto top = std::make_shared<Node>();
    top->count = root_->count;
    top->items.push_back(root_->items.front());
    top->children.push_back(std::move(root_));
    Split(*top, 0);
    root_ = std::move(top);
  }

  void Erase(const Key& key) {
    if (Find(key) == nullptr) return;
    EraseBelow(Own(root_), key);
    while (root_->children.size() == 1) root_ = std::shared_ptr<Node>(root_->children.front());
    if (root_->count == 0) root_.reset();
  }

 private:
  static constexpr std::size_t kWidth = 48;

  struct Node {
    bool is_leaf() const { return children.empty(); }
    std::size_t LowerBound(const Key& key) const {
      return static_cast<std::size_t>(std::ranges::lower_bound(items, key, {}, KeyOf()) - items.begin());
    }
    bool Has(std::size_t at, const Key& key) const { return at < items.size() && KeyOf()(items[at]) == key; }
    std::size_t ChildFor(const Key& key) const {
      const std::size_t at = LowerBound(key);
      return at == 0 || Has(at, key) ? at : at - 1;
    }

    std::size_t count = 0;                        // Of the items in all leaves below.
    std::vector<T> items;                         // In an inner node, the first item of each child.
    std::vector<std::shared_ptr<Node>> children;  // Shared with the copies of the set.
  };

  template <class F>
  static bool VisitBelow(const Node& node, const Key& key, F& visit) {
    for (std::size_t at = node.is_leaf() ? node.LowerBound(key) : node.ChildFor(key); at < node.items.size(); ++at) {
      if (!(node.is_leaf() ? visit(node.items[at]) : VisitBelow(*node.children[at], key, visit))) return false;
    }
    return true;
  }

  static Node& Own(std::shared_ptr<Node>& node) {
    if (node.use_count() > 1) node = std::make_shared<Node>(*node);
    return *node;
  }

  template <class Items>
  static auto PlaceIn(Items& items, std::size_t at) {
    return items.begin() + static_cast<std::ptrdiff_t>(at);
  }

  // Returns whether the key is new.
  static bool PutBelow(Node& node, T item) {
    const Key key = KeyOf()(item);
    bool is_new = true;
    if (!node.is_leaf()) {
      const std::size_t at = node.ChildFor(key);
      Node& child = Own(node.children[at]);
      is_new = PutBelow(child, std::move(item));
      node.items[at] = child.items.front();
      if (child.items.size() >= kWidth) Split(node, at);
    } else if (const std::size_t at = node.LowerBound(key); node.Has(at, key)) {
      is_new = false;
      node.items[at] = std::move(item);
    } else {
      node.items.insert(PlaceIn(node.items, at), std::move(item));
    }
    node.count += is_new ? 1 : 0;
    return is_new;
  }

  static void EraseBelow(Node& node, const Key& key) {
    node.count -= 1;
    if (node.is_leaf()) {
      node.items.erase(PlaceIn(node.items, node.LowerBound(key)));
      return;
    }
    const std::size_t at = node.ChildFor(key);
    Node& child = Own(node.children[at]);
    EraseBelow(child, key);
    if (child.count == 0) return RemoveChild(node, at);
    node.items[at] = child.items.front();
    if (at > 0 && node.children[at - 1]->items.size() + child.items.size() <= kWidth / 2) MergeIntoLeft(node, at);
  }

  template <class Items>
  static Items TakeUpperHalf(Items& items) {
    const auto middle = PlaceIn(items, items.size() / 2);
    Items upper(std::make_move_iterator(middle), std::make_move_iterator(items.end()));
    items.erase(middle, items.end());
    items.shrink_to_fit();
    return upper;
  }

  // The child belongs to this set alone.
  static void Split(Node& parent, std::size_t at) {
    Node& left = *parent.children[at];
    auto right = std::make_shared<Node>();
    right->items = TakeUpperHalf(left.items);
    right->children = TakeUpperHalf(left.children);
    right->count = right->is_leaf() ? right->items.size() : 0;
    for (const std::shared_ptr<Node>& child : right->children) right->count += child->count;
    left.count -= right->count;
    parent.items.insert(PlaceIn(parent.items, at + 1), right->items.front());
    parent.children.insert(PlaceIn(parent.children, at + 1), std::move(right));
  }

  static void MergeIntoLeft(Node& parent, std::size_t at) {
    Node& left = Own(parent.children[at - 1]);
    const Node& right = *parent.children[at];
    left.count += right.count;
    left.items.insert(left.items.end(), right.items.begin(), right.items.end());
    left.children.insert(left.children.end(), right.children.begin(), right.children.end());
    RemoveChild(parent, at);
  }

  static void RemoveChild(Node& parent, std::size_t at) {
    parent.items.erase(PlaceIn(parent.items, at));
    parent.children.erase(PlaceIn(parent.children, at));
  }

  std::shared_ptr<Node> root_;  // Null: empty.
};

}  // namespace mailboxes
