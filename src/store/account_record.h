// Between account values and the structs that they hold. Sessions use these through gateway/account_records.h.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/record.h"
#include "base/result.h"
#include "store/account_value.h"
#include "store/types.h"

namespace store {

template <class T>
concept AccountRecord = base::Record<T> && (!T::kName.empty());

template <AccountRecord T>
base::Result<base::DecodedRecord<T>> DecodeValue(const AccountValue& value) {
  auto decoded = base::DecodeRecord<T>(value.bytes);
  if (!decoded) return std::move(decoded).error().In("read the account value " + value.name);
  return decoded;
}

// Gets the record as it is stored, or nothing, and leaves what is to be stored; nothing removes it. It runs again after
// each conflict, so it must have no other effect. Its error ends the update, and nothing is written.
template <AccountRecord T>
using RecordEdit = std::function<base::Result<>(std::optional<T>& record)>;

// The change that `edit` makes of the stored value. Nothing: it leaves the value as it is.
template <AccountRecord T>
base::Result<std::optional<ValueChange>> EditValue(const std::string& name, const std::optional<AccountValue>& stored,
                                                   const RecordEdit<T>& edit) {
  std::optional<T> record;
  std::string unknown_fields;
  if (stored) {
    ASSIGN_OR_RETURN(auto decoded, DecodeValue<T>(*stored));
    record = std::move(decoded.record);
    unknown_fields = std::move(decoded.unknown_fields);
  }
  RETURN_IF_ERROR(edit(record));
  ValueChange change{.name = name, .expected_revision = stored ? stored->revision : kNoRevision};
  if (record) change.bytes = base::EncodeRecord(*record, unknown_fields);
  const bool is_unchanged = stored ? change.bytes == stored->bytes : !record;
  if (is_unchanged) return std::nullopt;
  return change;
}

// One of the writers that compete for a record succeeds in each round, so this many can change it at the same moment.
inline constexpr int kRecordUpdateAttemptsMax = 16;

// Read-modify-write: no change of another writer is lost. Borrows `values`, a MailStore or a gateway::Client.
// Errors: those of `values` and `edit`, and kBusy (others keep changing the record).
template <AccountRecord T, class Values>
async::Task<base::Result<>> UpdateValue(Values* values, AccountId account, std::string name, RecordEdit<T> edit) {
  const auto write = [values, account](std::vector<ValueChange> changes) {
    if constexpr (requires { values->ChangeValues(account, ValueBatch()); }) {
      return values->ChangeValues(account, values->NewValueBatch(std::move(changes)));
    } else {
      return values->ChangeValues(account, std::move(changes));
    }
  };
  for (int attempt = 0; attempt < kRecordUpdateAttemptsMax; ++attempt) {
    ASSIGN_OR_CO_RETURN(const auto stored, co_await values->GetValue(account, name));
    ASSIGN_OR_CO_RETURN(auto change, EditValue<T>(name, stored, edit));
    if (!change) co_return base::Result<>();
    std::vector<ValueChange> changes;
    changes.push_back(*std::move(change));
    auto changed = co_await write(std::move(changes));
    if (changed) co_return base::Result<>();
    if (changed.error().code() != base::Errc::kExists) co_return std::move(changed).error();
  }
  co_return base::Error(base::Errc::kBusy, "other writers keep changing the account value " + name + "; try again");
}

}  // namespace store
