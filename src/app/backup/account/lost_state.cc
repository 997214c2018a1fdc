#include "app/backup/account/lost_state.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "accounts/account_state.h"
#include "accounts/aliases.h"
#include "accounts/role.h"
#include "app/cli/pages.h"
#include "gateway/sharing.h"
#include "mail/address/removed_address.h"
#include "store/account_record.h"
#include "store/sharing/access_list.h"

namespace app {
namespace {

// The address of an alias or a list that has the account as a target, or else empty.
template <class Row>
std::string AddressIfMember(const store::AccountValue& value, const std::string& account) {
  if (!value.name.starts_with(Row::kName)) return {};
  const auto row = store::DecodeValue<Row>(value);
  if (!row || std::ranges::count(row->record.targets, account) == 0) return {};
  return accounts::AddressOfAliasKey(std::string_view(value.name).substr(Row::kName.size()));
}

// Borrows the account and the rights that are in force.
class LostState {
 public:
  LostState(const backup::SavedAccount* saved, const boost::json::object* in_force)
      : saved_(saved), in_force_(in_force) {}

  void AddValue(const store::AccountValue& value) {
    constexpr std::string_view kShared = gateway::SharingAccount::kName;
    if (value.name.starts_with(kShared)) return AddUnlessInForce(value.name, "held", value.name.substr(kShared.size()));
    if (value.name != store::kAccessListName) return AddIfNeverRestored(value.name);
    const auto list = store::DecodeValue<store::AccessList>(value);
    if (!list) return;
    for (const store::Grant& grant : list->record.grants) {
      if (grant.rights != 0 && !mail::IsRemovedAddress(grant.user) && !IsInForce("given", grant.user))
        grantees_.insert(grant.user);
    }
  }

  void AddSiteRow(const store::AccountValue& row) {
    const std::string alias = AddressIfMember<accounts::Alias>(row, saved_->address) +
                              AddressIfMember<accounts::MailingList>(row, saved_->address);
    const std::string_view kind = KindOfRowOf(row, saved_->id);
    if (!alias.empty()) return AddUnlessInForce(row.name, "aliases", alias);
    if (kind != accounts::Role::kName) return AddIfNeverRestored(kind);
    const auto role = store::DecodeValue<accounts::Role>(row);
    if (!role || role->record.name() != TextOf(*in_force_, "role")) lost_.try_emplace("role");
  }

  std::vector<std::string> Describe() const {
    std::vector<std::string> sentences;
    for (const std::string& user : grantees_)
      sentences.push_back(fmt::format(
          "the rights of {} on its folders or calendars are not restored; they may have been revoked on purpose",
          user));
    for (const auto& [name, addresses] : lost_) {
      sentences.push_back(fmt::format("not restored: its {}{}", name,
                                      addresses.empty() ? "" : " (" + accounts::NameSome(addresses) + ")"));
    }
    return sentences;
  }

 private:
  bool IsInForce(std::string_view list, const std::string& address) const {
    return std::ranges::count(TextsOf(*in_force_, list), address) > 0;
  }

  void AddUnlessInForce(std::string_view record, std::string_view list, std::string address) {
    if (!IsInForce(list, address)) lost_[accounts::FindStateOfRecord(record)->name].push_back(std::move(address));
  }

  void AddIfNeverRestored(std::string_view record) {
    const accounts::StateRow* const state = accounts::FindStateOfRecord(record);
    if (state != nullptr && state->restore.outcome == accounts::Outcome::kLost) lost_.try_emplace(state->name);
  }

  const backup::SavedAccount* saved_;
  const boost::json::object* in_force_;
  std::set<std::string> grantees_;
  std::map<std::string_view, std::vector<std::string>> lost_;  // By row of the table, with the addresses concerned.
};

}  // namespace

std::string_view KindOfRowOf(const store::AccountValue& row, store::AccountId account) {
  const std::string_view kind = std::string_view(row.name).substr(0, row.name.find('/') + 1);
  return row.name == std::string(kind) + accounts::KeyOf(account) ? kind : std::string_view();
}

std::vector<std::string> DescribeLostState(backup::AccountReader* reader, const boost::json::object& in_force) {
  LostState lost(&reader->account(), &in_force);
  for (const store::AccountValue& value : reader->account().values.values) lost.AddValue(value);
  if (const auto& rows = reader->ReadSettings().site_rows) {
    for (const store::AccountValue& row : *rows) lost.AddSiteRow(row);
  }
  return lost.Describe();
}

}  // namespace app
