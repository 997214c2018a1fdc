// MailStore: the values of accounts, and the changes of collections that commit together with them.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/printable.h"
#include "base/random.h"
#include "store/collections/collection_entry.h"
#include "store/engine/engine.h"
#include "store/index/account_values.h"
#include "store/log/results.h"
#include "store/mail_store.h"

namespace store {
namespace {

// A larger batch needs free space as new mail does. A small one, such as the lock of an account, may use the reserve
// that is kept for changes.
constexpr std::size_t kSmallBatchBytesMax = 4u << 10;

base::Result<> CheckValueChange(const ValueChange& change) {
  const bool has_valid_size = !change.name.empty() && change.name.size() <= kValueNameBytesMax;
  if (!has_valid_size || base::ReplaceUnprintable(change.name, "") != change.name) {
    return base::Error(base::Errc::kInvalid,
                       fmt::format("the name of a value must be 1 to {} bytes of printable UTF-8", kValueNameBytesMax));
  }
  if (change.bytes.has_value() && change.bytes->size() > kValueBytesMax) {
    return base::Error(base::Errc::kLimit, fmt::format("the value {} has {} bytes; at most {} KiB are allowed",
                                                       change.name, change.bytes->size(), kValueBytesMax >> 10));
  }
  return {};
}

std::size_t BytesOfBatch(const ValueBatch& batch) {
  std::size_t bytes = 0;
  for (const ValueChange& change : batch.changes) {
    bytes += change.name.size() + (change.bytes.has_value() ? change.bytes->size() : 0);
  }
  return bytes;
}

// The entry points into the batch.
base::Result<ChangeValuesEntry> EntryOfBatch(AccountId account, const ValueBatch& batch) {
  const std::int64_t created_us = std::clamp<std::int64_t>(base::MicrosOf(batch.created), 0, kBatchTimeMax);
  ChangeValuesEntry entry{.account = NumberOf(account),
                          .id = batch.id,
                          .created_us = static_cast<std::uint64_t>(created_us),
                          .count_max = NumberOf(account) == 0 ? kSiteRowsMax : kAccountValuesMax,
                          .bytes_max = NumberOf(account) == 0 ? kSiteRowBytesMax : kAccountValueBytesMax,
                          .changes = {}};
  for (const ValueChange& change : batch.changes) {
    RETURN_IF_ERROR(CheckValueChange(change));
    entry.changes.push_back({change.name, change.bytes, change.expected_revision});
  }
  if (entry.changes.size() > kBatchChangesMax || BytesOfBatch(batch) > kBatchBytesMax) {
    return base::Error(base::Errc::kLimit, fmt::format("at most {} values with {} KiB in all can be changed at once",
                                                       kBatchChangesMax, kBatchBytesMax >> 10));
  }
  std::ranges::sort(entry.changes, {}, &ChangeValuesEntry::Change::name);
  const auto twice = std::ranges::adjacent_find(entry.changes, {}, &ChangeValuesEntry::Change::name);
  if (twice != entry.changes.end()) {
    return base::Error(base::Errc::kInvalid, fmt::format("the value {} is changed twice in one batch", twice->name));
  }
  return entry;
}

base::Result<> CheckRoomFor(replog::Log* log, const ValueBatch& batch, const ChangeValuesEntry& entry) {
  const std::size_t bytes = BytesOfBatch(batch);
  if (bytes <= kSmallBatchBytesMax || entry.OnlyRemoves()) return {};
  return log->CheckRoom(mffs::Stream::kMailbox, bytes);
}

// No less than the account's usage can grow by. Nothing: only the apply sees the size of a staged message.
std::optional<Usage> UsageAddedBy(const std::vector<CollectionChange>& changes, const replog::Body& body) {
  Usage usage{.bytes = body.size_bytes(), .mails = 0};
  for (const CollectionChange& change : changes) {
    for (const CollectionChange::NewMessage& message : change.added) {
      if (message.deleted_number != 0) return std::nullopt;
      usage.bytes += message.header.size();
    }
  }
  return usage;
}

}  // namespace

async::Task<base::Result<std::optional<AccountValue>>> MailStore::GetValue(AccountId account, std::string name) {
  return engine_->Read(store::PartitionOf(account), [account, name = std::move(name)](const ReadView& view) {
    return QueryValue(view, account, name);
  });
}

async::Task<base::Result<ValueListing>> MailStore::ListValues(AccountId account, std::string prefix) {
  return engine_->Read(store::PartitionOf(account), [account, prefix = std::move(prefix)](const ReadView& view) {
    return QueryValues(view, account, prefix);
  });
}

ValueBatch MailStore::NewValueBatch(std::vector<ValueChange> changes) const {
  return {.id = base::SecureRandom64(), .created = engine_->clock().WallNow(), .changes = std::move(changes)};
}

async::Task<base::Result<std::uint64_t>> MailStore::ChangeValues(AccountId account, ValueBatch batch) {
  return ProposeValues(account, std::move(batch), false);
}

async::Task<base::Result<std::uint64_t>> MailStore::RetryChangeValues(AccountId account, ValueBatch batch) {
  return ProposeValues(account, std::move(batch), true);
}

async::Task<base::Result<std::uint64_t>> MailStore::ProposeValues(AccountId account, ValueBatch batch, bool is_retry) {
  if (batch.changes.empty()) co_return base::Error(base::Errc::kInvalid, "no change of a value is given");
  ASSIGN_OR_CO_RETURN(ChangeValuesEntry entry, EntryOfBatch(account, batch));
  entry.is_retry = is_retry;
  CO_RETURN_IF_ERROR(CheckRoomFor(&engine_->log(), batch, entry));
  ASSIGN_OR_CO_RETURN(const std::string applied,
                      co_await engine_->Propose(store::PartitionOf(account), EntryType::kChangeValues, entry));
  co_return DecodeRevision(applied);
}

async::Task<base::Result<std::vector<Mailbox>>> MailStore::ListCollectionFolders(AccountId account) {
  return engine_->Read(store::PartitionOf(account),
                       [account](const ReadView& view) { return QueryCollectionFolders(view, account); });
}

async::Task<base::Result<>> MailStore::ChangeCollections(AccountId account, std::vector<CollectionChange> changes,
                                                         ValueBatch batch, replog::Body body) {
  return ProposeCollections(account, std::move(changes), std::move(batch), std::move(body), false);
}

async::Task<base::Result<>> MailStore::RetryChangeCollections(AccountId account, std::vector<CollectionChange> changes,
                                                              ValueBatch batch, replog::Body body) {
  return ProposeCollections(account, std::move(changes), std::move(batch), std::move(body), true);
}

async::Task<base::Result<>> MailStore::ProposeCollections(AccountId account, std::vector<CollectionChange> changes,
                                                          ValueBatch batch, replog::Body body, bool is_retry) {
  const replog::PartitionId partition = store::PartitionOf(account);
  ASSIGN_OR_CO_RETURN(ChangeValuesEntry values, EntryOfBatch(account, batch));
  values.is_retry = is_retry;
  CO_RETURN_IF_ERROR(CheckRoomFor(&engine_->log(), batch, values));
  if (body.size_bytes() > 0) CO_RETURN_IF_ERROR(co_await engine_->CheckTakesUploads(account));
  const bool is_held = (co_await engine_->KeepIfHeld(account)).has_value();
  const ChangeCollectionsEntry entry{.values = std::move(values),
                                     .time = engine_->clock().WallNow(),
                                     .keeps_deleted = is_held || engine_->KeepOfNow(partition).has_value(),
                                     .keeps_replaced = is_held,
                                     .changes = std::move(changes),
                                     .quota = engine_->QuotaOfEntry(true)};
  if (!entry.IsValid()) co_return base::Error(base::Errc::kInvalid, "the changes of the collections are not valid");
  const QuotaLedger::Passage passage(&engine_->ledger(), partition, UsageAddedBy(entry.changes, body));
  replog::Draft draft{.type = static_cast<std::uint8_t>(EntryType::kChangeCollections),
                      .meta = EncodeEntry(entry),
                      .body = std::move(body)};
  CO_RETURN_IF_ERROR(co_await engine_->ProposeDraft(partition, std::move(draft)));
  co_return base::Result<>();
}

}  // namespace store
