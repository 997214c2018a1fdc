#include "imap/sort/thread_forest.h"

#include <fmt/format.h>

namespace imap {

ThreadForest::ThreadForest(std::span<const std::uint32_t> parents, std::span<const std::uint32_t> by_date)
    : nodes_(parents.size() + 1) {
  for (const std::uint32_t message : by_date) {
    const std::uint32_t parent = parents[message];
    const bool is_new_dummy = parent != kNone && parent >= by_date.size() && first_child(parent) == kNone;
    if (is_new_dummy) AddChild(&nodes_.back(), parent);
    AddChild(parent == kNone ? &nodes_.back() : &nodes_[parent], message);
  }
}

void ThreadForest::Format(std::span<const std::uint32_t> numbers, std::string* out) const {
  // For each open parenthesis, and for the top level, the next subthread to write in it.
  std::vector<std::uint32_t> pending = {first_root()};
  while (!pending.empty()) {
    std::uint32_t node = pending.back();
    if (node == kNone) {
      pending.pop_back();
      if (!pending.empty()) out->push_back(')');
      continue;
    }
    pending.back() = next_sibling(node);
    out->push_back('(');
    // An only child follows its parent without parentheses.
    do {
      if (node < numbers.size()) {
        const fmt::format_int number(numbers[node]);
        out->append(number.data(), number.size());
        if (first_child(node) != kNone) out->push_back(' ');
      }
      node = first_child(node);
    } while (node != kNone && next_sibling(node) == kNone);
    pending.push_back(node);
  }
}

void ThreadForest::AddChild(Node* parent, std::uint32_t child) {
  (parent->last_child == kNone ? parent->first_child : nodes_[parent->last_child].next_sibling) = child;
  parent->last_child = child;
}

}  // namespace imap
