// A spread archive stores its copies in shards: hidden accounts, one in each mailbox partition.
// docs/design/accounts.md, "Spread archives"
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "accounts/site.h"
#include "base/fields.h"

namespace accounts {

// A row of the site table, by KeyOf() the archive. While new copies go to the shards, the same row is also stored by
// the archive's address, so that a session finds it without an RPC. docs/format/accounts.md
struct ArchiveShards {
  static constexpr std::string_view kName = "archive-shards/";
  static constexpr std::uint8_t kRecordVersion = 1;
  static constexpr std::size_t kAddressBytesMax = 52;

  store::AccountId archive{};
  std::string address{};                 // The archive's. A removed one keeps the last that it had.
  std::vector<std::uint32_t> numbers{};  // By partition: the number with which a shard's address hashes to it.

  std::string AddressOfShard(std::size_t index) const;
  std::vector<std::string> ShardAddresses() const;

  friend bool operator==(const ArchiveShards&, const ArchiveShards&) = default;
  friend auto Fields(base::Of<ArchiveShards> auto& v) { return std::tie(v.archive, v.address, v.numbers); }
};

// The shard for the next copy of the archive that has this canonical address, or was renamed from it. It lies in the
// partition `beside`, so that it can share a log entry with a recipient's copy. Without that the mail's id decides.
// Empty: the archive is not spread. Thread: any.
std::string ChooseShard(const store::SiteTable& table, const std::string& archive,
                        std::optional<replog::PartitionId> beside, std::string_view mail_id);

// The id and the address of a shard's archive. Any other account is its own owner. Thread: any.
store::Account OwnerOfShard(const store::SiteTable& table, store::Account account);

// By a table that has every acknowledged change. The row of an account that is not spread has no numbers.
// Errors: kBusy.
async::Task<base::Result<ArchiveShards>> ReadShards(gateway::Client* mail, store::AccountId archive);
// The accounts of those shards. An interrupted SpreadArchive() may have left some out.
async::Task<base::Result<std::vector<store::Account>>> ListShards(gateway::Client* mail, store::AccountId archive);

// Creates the shards that are missing, and then sends new copies to them. It may be repeated. The caller holds
// Site::changes. Errors: kInvalid (the account is no archive).
async::Task<base::Result<ArchiveShards>> SpreadArchive(const Site* site, store::Account archive);

// Registers the handlers of account_state.h with `site->events`. The site outlives them.
void AddShardHandlers(const Site* site);

}  // namespace accounts
