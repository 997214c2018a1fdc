// The parts of a node that expire deleted mail and apply the retention rules.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "accounts/legal_hold.h"
#include "async/asio.h"
#include "node/config/config.h"
#include "node/node.h"
#include "node/storage/deleted_limit.h"
#include "retention/deleted_expiry.h"
#include "retention/folder_expiry.h"

namespace node {

// The keys of the tables `undelete` and `retention`, which the configuration has checked.
struct RetentionKeys {
  std::uint64_t keep_days = 0;
  std::uint64_t trash_days = 0;
  std::uint64_t junk_days = 0;
  std::vector<std::string> folders{};
  friend bool operator==(const RetentionKeys&, const RetentionKeys&) = default;
};
RetentionKeys RetentionKeysOf(const NodeConfig& config);

// Thread: the engine's. Made after the client. Set() before Start(), and Stop() before the store's.
class Retention {
 public:
  explicit Retention(Node::Parts* parts);

  void Set(const RetentionKeys& keys);
  void Start();
  async::Task<void> Stop();

  retention::DeletedExpiry* deleted() { return &deleted_; }
  const DeletedLimit& deleted_limit() const { return limit_; }

 private:
  accounts::SiteHolds holds_;
  retention::DeletedExpiry deleted_;
  retention::FolderExpiry folders_;
  DeletedLimit limit_;
};

}  // namespace node
