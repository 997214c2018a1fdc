#include "store/deleted/deleted_queries.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/checked_clock.h"
#include "mail/address/removed_address.h"
#include "store/deleted/hold_copy.h"
#include "store/index/account_rows.h"
#include "store/index/index.h"
#include "store/names.h"

namespace store {
namespace {

// For one page, so that a query that few items match does not hold a reader for long.
constexpr std::uint32_t kRowsPerPageMax = 50'000;
// A move counts with its UIDs.
constexpr std::size_t kPageWeightMax = 5'000;

base::Result<> StatusOf(const rocksdb::Iterator& rows) {
  if (!rows.status().ok()) return ToError(rows.status(), "read the index");
  return {};
}

bool IsWanted(const DeletedItem& item, const DeletedQuery& query) {
  if (item.kind == DeletedKind::kStaged || (item.kind >= DeletedKind::kMove && !query.with_moves)) return false;
  const std::string& name = query.mailbox_name;
  return item.deleted_at >= query.since &&
         (name.empty() || item.mailbox_name == name || IsBelow(item.mailbox_name, name));
}

base::Result<bool> IsBeingPurged(const ReadView& view, AccountId account) {
  const RowKey prefix(PartitionOf(account), RowKind::kGarbage);
  const auto rows = view.Iterate();
  for (rows->Seek(prefix.text()); rows->Valid() && rows->key().starts_with(prefix.text()); rows->Next()) {
    KeptMailboxRow kept;
    if (kept.DecodeFrom(rows->value().ToStringView()) && kept.account == NumberOf(account)) return true;
  }
  RETURN_IF_ERROR(StatusOf(*rows));
  return false;
}

base::WallTime CheckedTimeOf(const DeletedItem& item, const base::Clock& clock, base::WallTime now) {
  return now - base::AgeOf(clock, item.deleted_at);
}

// Whether the item stays although later ones of its account may go.
bool IsPassedOver(const DeletedItem& item, const ForgetLimits& limits) {
  const base::WallTime time = CheckedTimeOf(item, *limits.clock, limits.now);
  if (item.deleted_at > limits.now) return time >= limits.before;
  return item.kind == DeletedKind::kStaged && time >= limits.staged_before;
}

// A default row if there is none.
template <class Row>
base::Result<Row> RowOrDefault(const ReadView& view, const RowKey& key) {
  base::Result<Row> row = view.GetRow<Row>(key);
  if (!row.has_value() && row.error().code() == base::Errc::kNotFound) return Row();
  return row;
}

}  // namespace

base::Result<DeletedPage> QueryDeleted(const ReadView& view, AccountId account, const DeletedQuery& query) {
  RETURN_IF_ERROR(QueryAccountById(view, account));
  const RowKey key = DeletedKey(PartitionOf(account), NumberOf(account));
  ASSIGN_OR_RETURN(const auto summary, RowOrDefault<DeletedSummaryRow>(view, key));
  DeletedPage page{.items = {}, .total = summary.usage};
  ASSIGN_OR_RETURN(page.is_incomplete, IsBeingPurged(view, account));
  if (query.below == 0) return page;
  const auto rows = view.Iterate();
  std::uint32_t looked = 0;
  std::size_t weight = 0;
  DeletedRow row;
  rows->SeekForPrev(RowKey(key).U32(query.below - 1).text());
  for (; rows->Valid() && rows->key().starts_with(key.text()) && rows->key().size() > key.text().size(); rows->Prev()) {
    if (!row.DecodeFrom(rows->value().ToStringView())) return ReadView::UnreadableRow();
    if (looked++ == kRowsPerPageMax || page.items.size() >= query.limit || weight >= kPageWeightMax) {
      page.next = row.item.number + 1;
      break;
    }
    if (IsHoldCopy(row.item, row.prefix)) row.item.mailbox_name = kHoldCopyFolder;
    if (!IsWanted(row.item, query)) continue;
    weight += 1 + row.item.moved_uids.size() / 16;
    page.items.push_back(row.item);
  }
  RETURN_IF_ERROR(StatusOf(*rows));
  return page;
}

base::Result<std::vector<StoredBytes>> QueryDeletedBytes(const ReadView& view, AccountId account,
                                                         const std::vector<std::uint32_t>& numbers) {
  const replog::PartitionId partition = PartitionOf(account);
  std::vector<StoredBytes> found;
  for (const std::uint32_t number : numbers) {
    ASSIGN_OR_RETURN(auto row, RowOrDefault<DeletedRow>(view, DeletedKey(partition, NumberOf(account)).U32(number)));
    ASSIGN_OR_RETURN(auto body, RowOrDefault<BodyRow>(view, RowKey(partition, RowKind::kBody).U64(row.body)));
    found.push_back({.prefix = std::move(row.prefix), .body = std::move(body.body)});
  }
  return found;
}

base::Result<StoredBytes> QueryDeletedMessage(const ReadView& view, AccountId account, std::uint32_t number) {
  RETURN_IF_ERROR(view.GetRow<DeletedRow>(DeletedKey(PartitionOf(account), NumberOf(account)).U32(number)));
  ASSIGN_OR_RETURN(std::vector<StoredBytes> found, QueryDeletedBytes(view, account, {number}));
  return std::move(found.front());
}

base::Result<bool> HoldFilter::Selects(const ReadView& view, AccountId account) const {
  if (holds == nullptr || !holds->MayHoldAny()) return !wants_held;
  const base::Result<Account> found = QueryAccountById(view, account);
  if (!found.has_value() && found.error().code() != base::Errc::kNotFound) return base::Error(found.error());
  return wants_held == (found.has_value() && holds->IsHeld(*found));
}

base::Result<DeletedSurvey> QueryDeletedSurvey(const ReadView& view, replog::PartitionId partition,
                                               const base::Clock& clock, const HoldFilter& filter) {
  const base::WallTime now = clock.WallNow();
  const RowKey prefix(partition, RowKind::kDeleted);
  const auto rows = view.Iterate();
  DeletedSurvey survey;
  for (rows->Seek(prefix.text()); rows->Valid() && rows->key().starts_with(prefix.text());) {
    const std::uint32_t account = KeyU32(rows->key().ToStringView(), kFieldsOffset);
    ASSIGN_OR_RETURN(const bool is_selected, filter.Selects(view, MakeId<AccountId>(partition, account)));
    if (!is_selected) {
      rows->Seek(EndOfPrefix(DeletedKey(partition, account).text()));
      continue;
    }
    if (rows->key().size() == kDeletedNumberOffset) {
      DeletedSummaryRow summary;
      if (!summary.DecodeFrom(rows->value().ToStringView())) return ReadView::UnreadableRow();
      survey.total += summary.usage;
      rows->Next();
      continue;
    }
    DeletedRow first;
    if (!first.DecodeFrom(rows->value().ToStringView())) return ReadView::UnreadableRow();
    survey.oldest = std::min(survey.oldest.value_or(base::WallTime::max()), CheckedTimeOf(first.item, clock, now));
    if (first.item.deleted_at > now) {
      rows->Next();
      continue;
    }
    rows->Seek(EndOfPrefix(DeletedKey(partition, account).text()));
  }
  RETURN_IF_ERROR(StatusOf(*rows));
  return survey;
}

base::Result<std::vector<ExcessiveAccount>> QueryExcessive(const ReadView& view, replog::PartitionId partition,
                                                           const ExcessLimits& limits) {
  const RowKey prefix(partition, RowKind::kDeleted);
  const auto rows = view.Iterate();
  std::vector<ExcessiveAccount> found;
  for (rows->Seek(prefix.text()); rows->Valid() && rows->key().starts_with(prefix.text());) {
    const std::uint32_t number = KeyU32(rows->key().ToStringView(), kFieldsOffset);
    const RowKey key = DeletedKey(partition, number);
    rows->Seek(EndOfPrefix(key.text()));
    ASSIGN_OR_RETURN(const auto summary, RowOrDefault<DeletedSummaryRow>(view, key));
    if (summary.usage.bytes <= limits.bytes_allowed) continue;
    const base::Result<Account> account = QueryAccountById(view, MakeId<AccountId>(partition, number));
    if (!account && account.error().code() == base::Errc::kNotFound) continue;
    RETURN_IF_ERROR(account);
    const std::uint64_t quota = LimitsOf(account->own_quota, limits.configured).bytes;
    if (quota == 0 || summary.usage.bytes / kDeletedQuotasMax <= quota) continue;
    if (mail::IsRemovedAddress(account->address) || (limits.holds != nullptr && limits.holds->IsHeld(*account)))
      continue;
    found.push_back({.id = account->id, .address = account->address, .deleted_bytes = summary.usage.bytes});
  }
  RETURN_IF_ERROR(StatusOf(*rows));
  return found;
}

base::Result<ForgetEntry> QueryForgettable(const ReadView& view, replog::PartitionId partition,
                                           const ForgetLimits& limits, ForgetWalk* walk) {
  const RowKey prefix(partition, RowKind::kDeleted);
  const auto rows = view.Iterate();
  ForgetEntry entry;
  DeletedRow row;
  std::uint32_t taken = 0;
  const HoldFilter not_held{.holds = limits.holds};
  std::uint32_t checked_account = 0;
  rows->Seek(DeletedKey(partition, walk->account).U32(walk->number).text());
  while (rows->Valid() && rows->key().starts_with(prefix.text()) && walk->taken.bytes < limits.bytes_max) {
    const std::uint32_t account = KeyU32(rows->key().ToStringView(), kFieldsOffset);
    if (std::exchange(checked_account, account) != account) {
      ASSIGN_OR_RETURN(const bool may_forget, not_held.Selects(view, MakeId<AccountId>(partition, account)));
      if (!may_forget) {
        rows->Seek(EndOfPrefix(DeletedKey(partition, account).text()));
        continue;
      }
    }
    const bool is_summary = rows->key().size() == kDeletedNumberOffset;
    if (!is_summary && !row.DecodeFrom(rows->value().ToStringView())) return ReadView::UnreadableRow();
    if (is_summary || IsPassedOver(row.item, limits)) {
      rows->Next();
    } else if (CheckedTimeOf(row.item, *limits.clock, limits.now) >= limits.before) {
      // The rest of the account's rows are newer.
      rows->Seek(EndOfPrefix(DeletedKey(partition, account).text()));
    } else if (taken++ == kPurgeStep) {
      walk->account = account;
      walk->number = row.item.number;
      return entry;
    } else {
      if (entry.items.empty() || entry.items.back().account != account) entry.items.push_back({account, {}});
      entry.items.back().numbers.push_back(row.item.number);
      walk->taken += {.bytes = row.item.size_bytes, .mails = IsMessage(row.item.kind) ? 1u : 0u};
      rows->Next();
    }
  }
  RETURN_IF_ERROR(StatusOf(*rows));
  walk->account = 0;
  return entry;
}

}  // namespace store
