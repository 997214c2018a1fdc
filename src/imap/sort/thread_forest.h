// ThreadForest: messages arranged in threads, with the siblings in their final order.
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <vector>

namespace imap {

// The nodes are numbered from 0: first the messages, then the dummies that stand for missing ones (RFC 5256 §3).
// Nothing here recurses, since a thread can be as deep as the mailbox is large.
class ThreadForest {
 public:
  static constexpr std::uint32_t kNone = std::numeric_limits<std::uint32_t>::max();

  // `parents` has one entry for each node, and a dummy has no parent. `by_date` lists all messages. Siblings come in
  // that order, and a dummy takes the place of its first child.
  ThreadForest(std::span<const std::uint32_t> parents, std::span<const std::uint32_t> by_date);

  std::uint32_t first_root() const { return nodes_.back().first_child; }
  std::uint32_t first_child(std::uint32_t node) const { return nodes_[node].first_child; }
  std::uint32_t next_sibling(std::uint32_t node) const { return nodes_[node].next_sibling; }

  // Appends "(2)(3 6 (4 23)(44 7 96))" (RFC 5256 §4). `numbers` has the number or UID of each message.
  void Format(std::span<const std::uint32_t> numbers, std::string* out) const;

 private:
  struct Node {
    std::uint32_t first_child = kNone;
    std::uint32_t last_child = kNone;
    std::uint32_t next_sibling = kNone;
  };

  void AddChild(Node* parent, std::uint32_t child);

  std::vector<Node> nodes_;  // The last one is the parent of all roots.
};

}  // namespace imap
