#include "accounts/archive/shards.h"

#include <functional>
#include <utility>

#include <fmt/format.h>

#include "accounts/account_events.h"
#include "accounts/aliases.h"
#include "accounts/login/login_state.h"
#include "accounts/role.h"
#include "async/side_by_side.h"
#include "mail/address/archive_shard.h"

namespace accounts {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

std::string ShardAddressOf(store::AccountId archive, std::uint32_t number) {
  return fmt::format("{}.{}@{}", KeyOf(archive), number, mail::kShardDomain);
}

// A cluster can have more partitions than the node that it has grown from, so there may be numbers already.
void AddMissingNumbers(const gateway::Client& mail, ArchiveShards* shards) {
  std::vector<std::uint32_t>& numbers = shards->numbers;
  const std::size_t known = numbers.size();
  while (mail.IsMailboxPartition(replog::PartitionId(static_cast<std::uint32_t>(numbers.size())))) numbers.push_back(0);
  std::size_t missing = numbers.size() - known;
  for (std::uint32_t number = 1; missing > 0; ++number) {
    std::uint32_t& chosen = numbers.at(mail.PartitionOf(ShardAddressOf(shards->archive, number)).value());
    if (chosen != 0) continue;
    chosen = number;
    missing -= 1;
  }
}

using ShardStep = std::function<Task<Result<>>(std::string shard)>;

Task<void> NoteShardFailure(Task<Result<>> step, Result<>* all) {
  Result<> done = co_await std::move(step);
  if (!done && *all) *all = std::move(done);
}

// The steps run at the same time, so that they share flushes. Errors: the first one.
Task<Result<>> ForEachShard(std::vector<std::string> addresses, ShardStep step) {
  Result<> all;
  std::vector<Task<void>> steps;
  steps.reserve(addresses.size());
  for (std::string& address : addresses) steps.push_back(NoteShardFailure(step(std::move(address)), &all));
  co_await async::SideBySide(std::move(steps));
  co_return all;
}

Task<Result<>> CollectShard(gateway::Client* mail, std::vector<store::Account>* found, std::string address) {
  Result<store::Account> shard = co_await mail->FindAccount(std::move(address));
  if (!IsNotFound(shard)) CO_RETURN_IF_ERROR(shard);
  if (shard) found->push_back(*std::move(shard));
  co_return Result<>();
}

Task<Result<>> CreateShard(gateway::Client* mail, std::string address) {
  const LoginState closed{.hash = std::string(kNoPassword), .is_locked = true};
  const Result<store::Account> created = co_await mail->CreateAccount(address, {.password_hash = closed.ToStored()});
  if (!created && created.error().code() != Errc::kExists) co_return Error(created.error());
  co_return co_await mail->SetQuota(address, {.bytes = 0, .mails = 0});
}

Task<Result<>> RemoveShard(gateway::Client* mail, std::string address) {
  Result<> removed = co_await mail->RemoveAccount(std::move(address));
  co_return IsNotFound(removed) ? Result<>() : removed;
}

bool GetsNewCopies(const store::SiteTable& table, const ArchiveShards& shards) {
  const std::optional<ArchiveShards> row = FindRow<ArchiveShards>(table, shards.address);
  return row && row->archive == shards.archive;
}

// Both rows change in one batch, so the one by id always has the key of the other.
Task<Result<>> SendCopiesToShards(const Site* site, ArchiveShards shards, std::string address) {
  std::vector<store::ValueChange> changes;
  if (shards.address != address && GetsNewCopies(site->mail->site_table(), shards))
    changes.push_back(RemoveRow<ArchiveShards>(shards.address));
  shards.address = std::move(address);
  changes.push_back(PutRow(KeyOf(shards.archive), shards));
  changes.push_back(PutRow(shards.address, shards));
  return Commit(site, std::move(changes));
}

Task<Result<>> RenameShards(const Site* site, AccountChange* change) {
  ASSIGN_OR_CO_RETURN(ArchiveShards shards, co_await ReadShards(site->mail, change->account.id));
  if (shards.numbers.empty()) co_return Result<>();
  if (GetsNewCopies(site->mail->site_table(), shards))
    co_return co_await SendCopiesToShards(site, std::move(shards), change->account.address);
  shards.address = change->account.address;
  co_return co_await Commit(site, {PutRow(KeyOf(shards.archive), shards)});
}

Task<Result<>> SuspendShards(const Site* site, AccountChange* change) {
  ASSIGN_OR_CO_RETURN(const ArchiveShards shards, co_await ReadShards(site->mail, change->account.id));
  if (shards.numbers.empty() || !GetsNewCopies(site->mail->site_table(), shards)) co_return Result<>();
  co_return co_await Commit(site, {RemoveRow<ArchiveShards>(shards.address)});
}

Task<Result<>> ResumeShards(const Site* site, AccountChange* change) {
  ASSIGN_OR_CO_RETURN(const ArchiveShards shards, co_await ReadShards(site->mail, change->account.id));
  if (!shards.numbers.empty()) CO_RETURN_IF_ERROR(co_await SpreadArchive(site, change->account));
  co_return Result<>();
}

// The row goes last, so that a repeated purge finds the shards that are left.
Task<Result<>> PurgeShards(const Site* site, AccountChange* change) {
  ASSIGN_OR_CO_RETURN(const ArchiveShards shards, co_await ReadShards(site->mail, change->account.id));
  if (shards.numbers.empty()) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await ForEachShard(shards.ShardAddresses(), std::bind_front(RemoveShard, site->mail)));
  co_return co_await Commit(site, {RemoveRow<ArchiveShards>(KeyOf(shards.archive))});
}

}  // namespace

std::string ArchiveShards::AddressOfShard(std::size_t index) const {
  return ShardAddressOf(archive, numbers.at(index));
}

std::vector<std::string> ArchiveShards::ShardAddresses() const {
  std::vector<std::string> addresses;
  addresses.reserve(numbers.size());
  for (const std::uint32_t number : numbers) addresses.push_back(ShardAddressOf(archive, number));
  return addresses;
}

std::string ChooseShard(const store::SiteTable& table, const std::string& archive,
                        std::optional<replog::PartitionId> beside, std::string_view mail_id) {
  if (!table.MayHave(ArchiveShards::kName)) return {};
  const std::optional<ArchiveShards> shards = FindRow<ArchiveShards>(table, CurrentAddress(table, archive));
  if (!shards || shards->numbers.empty()) return {};
  const std::size_t choice = beside ? beside->value() : std::hash<std::string_view>()(mail_id);
  return shards->AddressOfShard(choice % shards->numbers.size());
}

store::Account OwnerOfShard(const store::SiteTable& table, store::Account account) {
  if (!mail::IsShardAddress(account.address)) return account;
  const store::AccountId id = AccountOfKey(account.address);
  std::optional<ArchiveShards> shards = FindRow<ArchiveShards>(table, KeyOf(id));
  return {.id = id, .address = std::move(shards ? shards->address : account.address)};
}

Task<Result<ArchiveShards>> ReadShards(gateway::Client* mail, store::AccountId archive) {
  CO_RETURN_IF_ERROR(co_await mail->AwaitSiteRevision());
  co_return FindRow<ArchiveShards>(mail->site_table(), KeyOf(archive)).value_or(ArchiveShards{.archive = archive});
}

Task<Result<std::vector<store::Account>>> ListShards(gateway::Client* mail, store::AccountId archive) {
  std::vector<store::Account> found;
  // Most accounts are no archive, and showing one must not wait for the site table's leader.
  const std::optional<ArchiveShards> shards = FindRow<ArchiveShards>(mail->site_table(), KeyOf(archive));
  if (shards)
    CO_RETURN_IF_ERROR(co_await ForEachShard(shards->ShardAddresses(), std::bind_front(CollectShard, mail, &found)));
  co_return found;
}

Task<Result<ArchiveShards>> SpreadArchive(const Site* site, store::Account archive) {
  gateway::Client* const mail = site->mail;
  ASSIGN_OR_CO_RETURN(const bool is_archive, co_await IsOrWasArchive(site, archive));
  if (!is_archive) {
    co_return Error(
        Errc::kInvalid,
        archive.address + " is no archive; name it in mail.archive or `posthorn domain set --archive` first");
  }
  CO_RETURN_IF_ERROR(co_await mail->ChangeValues(archive.id, {PutRow({}, ArchiveMark())}));
  ASSIGN_OR_CO_RETURN(ArchiveShards shards, co_await ReadShards(mail, archive.id));
  if (shards.address.empty()) shards.address = archive.address;
  AddMissingNumbers(*mail, &shards);
  // The row comes before the accounts, so that a search and a purge know of every shard that exists.
  CO_RETURN_IF_ERROR(co_await Commit(site, {PutRow(KeyOf(archive.id), shards)}));
  CO_RETURN_IF_ERROR(co_await ForEachShard(shards.ShardAddresses(), std::bind_front(CreateShard, mail)));
  CO_RETURN_IF_ERROR(co_await SendCopiesToShards(site, shards, archive.address));
  shards.address = archive.address;
  co_return shards;
}

void AddShardHandlers(const Site* site) {
  constexpr std::string_view kRow = "archive shards";
  site->events->On(kRow, Event::kRename, std::bind_front(RenameShards, site));
  site->events->On(kRow, Event::kRemoval, std::bind_front(SuspendShards, site));
  site->events->On(kRow, Event::kUndelete, std::bind_front(ResumeShards, site));
  site->events->On(kRow, Event::kPurge, std::bind_front(PurgeShards, site));
}

}  // namespace accounts
