// Erasure: `user erase`, which removes an account and then overwrites its traces on every node.
// docs/design/accounts.md, "Erasing"
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <boost/json.hpp>

#include "accounts/account_events.h"
#include "accounts/audit_log.h"
#include "admin/accounts/parts.h"
#include "admin/operations/accounts.h"
#include "base/fields.h"
#include "node/accounts/local_traces.h"
#include "service/finding.h"
#include "service/service.h"

namespace node {

// A row of the site table while an erasure is under way, by a random id. docs/format/accounts.md
struct ErasureRow {
  static constexpr std::string_view kName = "erasure/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::vector<std::string> addresses{};  // The account's own, then its former ones.
  store::AccountId account{};            // 0: it had been removed before.
  replog::PartitionId partition{};
  base::WallTime since{};
  // The epoch while the coordinator is removing the account. From then on the nodes overwrite.
  base::WallTime removed{};
  // How far the log of each partition had come by then. A node overwrites once it has applied that much.
  std::vector<std::pair<replog::PartitionId, replog::Index>> barrier{};
  std::vector<std::uint32_t> nodes_done{};
  std::vector<std::uint32_t> shard_numbers{};  // Of a spread archive, as in accounts::ArchiveShards.

  bool is_removed() const { return removed != base::WallTime(); }
  friend bool operator==(const ErasureRow&, const ErasureRow&) = default;
  friend auto Fields(base::Of<ErasureRow> auto& v) {
    return std::tie(v.addresses, v.account, v.partition, v.since, v.removed, v.barrier, v.nodes_done, v.shard_numbers);
  }
};

// Each step may be repeated, so an erasure goes on after a crash or a failover, and waits for a node that is down.
//
// Thread: the engine's. Borrows the parts of its World.
class Erasure {
 public:
  struct World {
    const admin::AccountParts* parts = nullptr;
    TraceKeepers keepers;
    std::function<bool()> is_coordinator;
    // The account into which local delivery would put a recipient's mail.
    std::function<std::string(const std::string& recipient)> account_of;
  };

  explicit Erasure(World world) : world_(std::move(world)), parts_(world_.parts) {}

  // Also registers the handler that drops quarantined mail.
  void AddTo(admin::CommandTable* table);
  service::Job ErasingJob();
  void AddFindings(service::Findings* findings) const;

 private:
  using Rows = std::vector<std::pair<std::string, ErasureRow>>;

  admin::Answer Begin(admin::op::UserErase request);
  // Sets the account that the request means, and checks that it may be erased. Its id is 0 if it has been purged.
  async::Task<base::Result<>> Choose(const admin::op::UserErase* request, accounts::AccountChange* change);
  admin::Answer List(admin::op::UserErasures request);
  admin::Answer Report();
  boost::json::object ToJson(const std::string& id, const ErasureRow& row) const;
  std::vector<std::uint32_t> NodesLeft(const ErasureRow& row) const;

  async::Task<base::Result<service::NextRun>> StepAndNoteTrouble();
  async::Task<base::Result<>> Step();
  // These are the coordinator's.
  async::Task<base::Result<>> Remove(std::string id, ErasureRow row);
  async::Task<base::Result<>> RemoveAccount(const ErasureRow* row);  // The caller holds Site::changes.
  async::Task<base::Result<>> CancelIfAccountIsLeft(std::string id, ErasureRow row);
  async::Task<base::Result<>> Finish(std::string id, ErasureRow row);
  async::Task<base::Result<>> Close(std::string id, std::string address, std::string action);
  // Each node's own.
  async::Task<base::Result<>> Overwrite(Rows rows);

  const World world_;
  const admin::AccountParts* parts_;
  std::string trouble_;                       // Why this node's last attempt has failed; empty if it has not.
  std::optional<base::WallTime> blocked_at_;  // Of the last attempt, if only an operator can end its trouble.
  std::set<std::string> overwritten_;         // The erasures that only wait for a copy of the volume to be deleted.
  std::uint64_t percent_ = 0;                 // Of the volume, while it is being wiped.
};

}  // namespace node
