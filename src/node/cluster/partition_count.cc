#include "node/cluster/partition_count.h"

#include <cstdint>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/site.h"
#include "base/replace_file.h"
#include "cluster/map/user_map.h"
#include "gateway/router.h"
#include "node/node_parts.h"
#include "node/storage/kept_state.h"
#include "replog/format.h"
#include "replog/replica_log.h"
#include "replog/slot_map.h"

namespace node {
namespace {

using async::Task;
using base::Result;

static_assert(replog::kMailboxPartitionsMax == cluster::map::Limits::kMailboxPartitionsMax);

std::string PartitionCountPath(const NodeConfig& config) {
  return config.data_folder + "/partitions";
}

// 0: there is no such file.
std::uint32_t RememberedPartitionCount(const NodeConfig& config) {
  std::uint32_t count = 0;
  std::ifstream(PartitionCountPath(config)) >> count;
  return count;
}

Result<> RememberPartitionCount(const std::string& path, std::uint32_t count) {
  return base::ReplaceFile(path, fmt::format("{}\n", count));
}

// With `count` partitions most addresses hash to another one. A row of the site table says where the account is.
Task<Result<>> PinAccounts(Node::Parts* parts, std::uint32_t count) {
  constexpr std::uint32_t kAccountsAtOnce = 400;  // Their rows fit into one batch.
  for (std::string after;;) {
    ASSIGN_OR_CO_RETURN(const auto page, co_await parts->store->ListAccounts(after, kAccountsAtOnce));
    if (page.empty()) co_return Result<>();
    after = page.back().address;
    std::vector<store::ValueChange> rows;
    for (const store::Account& account : page) {
      const replog::PartitionId hashed = replog::MailboxPartitionOfSlot(replog::SlotOf(account.address), count);
      if (hashed != store::PartitionOf(account.id) && !parts->mail->site_table().FindPlacement(account.address))
        rows.push_back(accounts::PutRow(account.address, store::Placement{account.id}));
    }
    if (!rows.empty())
      CO_RETURN_IF_ERROR(co_await parts->mail->ChangeValues(store::kSiteTableAccount, std::move(rows)));
  }
}

}  // namespace

Result<std::uint32_t> FindPartitionCount(const Node::Parts& parts) {
  const std::uint32_t usual = replog::LogOptions().mailbox_partitions;
  const std::uint32_t remembered = RememberedPartitionCount(parts.config);
  std::uint32_t count = remembered == 0 ? usual : remembered;
  // The log says what is wrong with a state that cannot be read.
  if (const auto state = replog::OwnerState::Decode(parts.volume->owner_state())) count = state->mailbox_partitions;
  if (count == 0 || count > replog::kMailboxPartitionsMax) {
    return base::Error(base::Errc::kCorrupt, fmt::format("the volume or {} names {} partitions, which cannot be",
                                                         PartitionCountPath(parts.config), count));
  }
  if (count != (remembered == 0 ? usual : remembered))
    RETURN_IF_ERROR(RememberPartitionCount(PartitionCountPath(parts.config), count));
  return count;
}

Task<Result<>> SetPartitionCount(Node::Parts* parts, std::uint32_t count) {
  const std::uint32_t before = parts->log->mailbox_partition_count();
  if (count == before) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const bool has_account, co_await HasAnyAccount(parts));
  const base::Error in_use(base::Errc::kInvalid,
                           fmt::format("this node has used its {} partitions; it can only get more", before));
  if (count < before && has_account) co_return base::Error(in_use);
  CO_RETURN_IF_ERROR(co_await PinAccounts(parts, count));
  if (!parts->log->replicas().SetMailboxPartitions(count)) co_return base::Error(in_use);
  parts->router->leaders().SetCount(count);
  CO_RETURN_IF_ERROR(co_await parts->volume->Checkpoint());
  // For accounts that were created during the first pass.
  CO_RETURN_IF_ERROR(co_await PinAccounts(parts, count));
  ASSIGN_OR_CO_RETURN(Result<> remembered,
                      co_await parts->file_worker.Run([path = PartitionCountPath(parts->config), count] {
                        return RememberPartitionCount(path, count);
                      }));
  co_return remembered;
}

}  // namespace node
