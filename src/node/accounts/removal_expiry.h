// RemovalExpiry: purges removed accounts when their time is over, or when the volume needs their space.
// docs/design/accounts.md, "Removing"
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "accounts/lifecycle/removal.h"
#include "node/node.h"

namespace node {

// The coordinator purges by age, and completes what a crash has interrupted. Any node purges for its own volume.
//
// Thread: the engine's. Borrows both arguments.
class RemovalExpiry {
 public:
  RemovalExpiry(Node::Parts* node, const accounts::Site* site) : node_(node), site_(site) {}

  // Ends only when it is cancelled.
  async::Task<void> Run();

 private:
  using Rows = std::vector<std::pair<std::string, accounts::Removal>>;

  async::Task<void> Expire();
  async::Task<void> MakeRoom(std::uint64_t bytes);
  // The oldest first.
  async::Task<Rows> ListRemovals() const;
  bool MayExpire(const std::string& key, const accounts::Removal& row) const;
  async::Task<base::Result<>> Purge(std::string key) const;

  Node::Parts* node_;
  const accounts::Site* site_;
};

}  // namespace node
