#include "gateway/far_accounts.h"

namespace gateway {

std::optional<store::Recipient> FarAccounts::Find(std::string_view address) const {
  const base::SteadyTime now = clock_->SteadyNow();
  return table_.With([&](const Table& table) -> std::optional<store::Recipient> {
    const auto found = table.rows.find(address);
    if (found == table.rows.end()) return std::nullopt;
    const Row& row = found->second;
    const bool holds = now < row.heard + kBelievedFor &&
                       row.asked.changes == table.changes.at(store::PartitionOf(row.known.id).value());
    return holds ? std::optional(row.known) : std::nullopt;
  });
}

std::optional<store::Recipient> FarAccounts::FindOlder(std::string_view address) const {
  return table_.With([address](const Table& table) {
    const auto found = table.rows.find(address);
    return found == table.rows.end() ? std::nullopt : std::optional(found->second.known);
  });
}

std::optional<store::Recipient> FarAccounts::Recall(std::string_view address) const {
  const base::SteadyTime now = clock_->SteadyNow();
  return table_.With([&](const Table& table) {
    const auto found = table.rows.find(address);
    const bool holds = found != table.rows.end() && now < found->second.heard + kRecalledFor;
    return holds ? std::optional(found->second.known) : std::nullopt;
  });
}

FarAccounts::Moment FarAccounts::Now(replog::PartitionId partition) const {
  const base::SteadyTime now = clock_->SteadyNow();
  return table_.With([&](const Table& table) {
    const std::uint64_t changes = partition.value() < table.changes.size() ? table.changes[partition.value()] : 0;
    return Moment{.changes = changes, .removals = table.removals, .time = now};
  });
}

void FarAccounts::Keep(const std::string& address, const store::Recipient& account, Moment before) {
  const Row row{.known = account, .heard = clock_->SteadyNow(), .asked = before};
  table_.With([&](Table& table) {
    if (store::PartitionOf(account.id).value() >= table.changes.size()) return;
    if (before.removals != table.removals && !table.rows.contains(address)) return;
    if (table.rows.size() >= kAccountsMax) table.rows.erase(table.victim.Find(table.rows));
    table.rows.insert_or_assign(address, row);
  });
}

void FarAccounts::AddUsage(std::string_view address, const store::Usage& more, Moment before) {
  table_.With([&](Table& table) {
    const auto found = table.rows.find(address);
    if (found != table.rows.end() && found->second.asked.time <= before.time) found->second.known.usage += more;
  });
}

void FarAccounts::Drop(const std::string& address) {
  table_.With([&address](Table& table) { table.rows.erase(address); });
}

void FarAccounts::Remove(const std::string& address) {
  table_.With([&address](Table& table) {
    table.rows.erase(address);
    table.removals += 1;
  });
}

void FarAccounts::Forget(replog::PartitionId partition) {
  table_.With([partition](Table& table) {
    if (partition.value() < table.changes.size()) table.changes[partition.value()] += 1;
  });
}

}  // namespace gateway
