// Account records: account values that are read and changed as structs. docs/format/account-values.md, "Records"
//
//   struct Vacation {
//     static constexpr std::string_view kName = "vacation";
//     static constexpr std::uint8_t kRecordVersion = 1;
//     std::string subject;
//     friend auto Fields(base::Of<Vacation> auto& v) { return std::tie(v.subject); }
//   };
//
// A kName that ends in '/' stands for any number of records, each with a key of its own: "sieve/scripts/" and "main".
// Any other kName stands for one record, whose key is empty. A record that holds a secret has a name below "secret/".
//
// Thread: any. Each function borrows the client, which outlives the task. Errors of each, beside those of the client:
// kInvalid (the key), and those of base::DecodeRecord.
#pragma once

#include <concepts>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/record.h"
#include "base/result.h"
#include "gateway/client.h"
#include "store/account_record.h"

namespace gateway {

using store::AccountRecord;
using store::DecodeValue;
using store::EditValue;
using store::kRecordUpdateAttemptsMax;
using store::RecordEdit;

template <AccountRecord T>
base::Result<std::string> NameOfRecord(std::string_view key) {
  const std::string name(T::kName);
  if (name.ends_with('/') != key.empty()) return name + std::string(key);
  return base::Error(base::Errc::kInvalid, "the record " + name + (key.empty() ? " needs a key" : " takes no key"));
}

// Nothing: the account has no such record.
template <AccountRecord T>
async::Task<base::Result<std::optional<T>>> ReadRecord(Client* client, store::AccountId account, std::string key = {}) {
  ASSIGN_OR_CO_RETURN(std::string name, NameOfRecord<T>(key));
  ASSIGN_OR_CO_RETURN(const auto value, co_await client->GetValue(account, std::move(name)));
  if (!value) co_return std::nullopt;
  ASSIGN_OR_CO_RETURN(auto decoded, DecodeValue<T>(*value));
  co_return std::move(decoded.record);
}

// All records of this kind, by key.
template <AccountRecord T>
  requires(T::kName.ends_with('/'))
async::Task<base::Result<std::map<std::string, T>>> ListRecords(Client* client, store::AccountId account) {
  ASSIGN_OR_CO_RETURN(const store::ValueListing listing, co_await client->ListValues(account, std::string(T::kName)));
  std::map<std::string, T> records;
  for (const store::AccountValue& value : listing.values) {
    ASSIGN_OR_CO_RETURN(auto decoded, DecodeValue<T>(value));
    records.emplace(value.name.substr(T::kName.size()), std::move(decoded.record));
  }
  co_return records;
}

// Read-modify-write: no change of another writer is lost. Errors: also kBusy (others keep changing the record).
template <AccountRecord T>
async::Task<base::Result<>> UpdateRecord(Client* client, store::AccountId account, std::string key,
                                         RecordEdit<T> edit) {
  ASSIGN_OR_CO_RETURN(std::string name, NameOfRecord<T>(key));
  co_return co_await store::UpdateValue<T>(client, account, std::move(name), std::move(edit));
}

}  // namespace gateway
