#include "node/accounts/managed_domains.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace node {

void AddDomainTo(const NodeConfig& own, const std::string& domain, const std::string& alias_of, NodeConfig* config) {
  if (std::ranges::count(own.domains, domain) + std::ranges::count(own.relay_domains, domain) > 0) return;
  if (alias_of.empty()) {
    config->domains.push_back(domain);
  } else {
    config->domain_aliases.push_back(domain + " = " + alias_of);
  }
}

std::vector<std::string> KeysNamingDomain(const NodeConfig& config, const std::string& domain) {
  const auto names_it = [&domain](const std::string& value) {
    return value == domain || value.ends_with("@" + domain) || value.ends_with(" " + domain);
  };
  std::vector<std::string> keys;
  for (const ConfigKey& key : ConfigKeys()) {
    const auto* const text = std::get_if<std::string NodeConfig::*>(&key.member);
    const auto* const texts = std::get_if<std::vector<std::string> NodeConfig::*>(&key.member);
    if ((text != nullptr && names_it(config.**text)) ||
        (texts != nullptr && std::ranges::any_of(config.**texts, names_it)))
      keys.emplace_back(key.name);
  }
  return keys;
}

ManagedDomains::ManagedDomains(gateway::Client* mail, std::function<async::Task<void>()> on_change)
    : mail_(mail),
      on_change_(std::move(on_change)),
      for_discovery_([table = &mail->site_table()](std::string_view domain) -> std::optional<std::string> {
        const std::optional<accounts::Domain> row = accounts::FindRow<accounts::Domain>(*table, domain);
        if (!row || !row->is_served) return std::nullopt;
        return row->alias_of.empty() ? std::string(domain) : row->alias_of;
      }) {}

std::function<bool(std::string_view)> ManagedDomains::Test() const {
  // Queued mail and users' rules may still name addresses of a renamed domain.
  return [table = &mail_->site_table()](std::string_view domain) {
    return accounts::IsManagedDomain(*table, domain) || accounts::IsFormerDomain(*table, domain);
  };
}

NodeConfig ManagedDomains::AddTo(const NodeConfig& own) const {
  NodeConfig config = own;
  for (const auto& [name, row] : rows_) {
    if (row.is_served) AddDomainTo(own, name, row.alias_of, &config);
  }
  return config;
}

void ManagedDomains::SetConfigured(std::vector<std::string> domains) {
  configured_ = std::move(domains);
  served_ = configured_;
  for (const auto& [name, row] : rows_) {
    if (row.is_served && row.alias_of.empty() && std::ranges::count(configured_, name) == 0) served_.push_back(name);
  }
}

async::Task<base::Result<>> ManagedDomains::Read() {
  const std::uint64_t stamp = Stamp();
  if (stamp == read_stamp_) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(auto rows, co_await accounts::ListRows<accounts::Domain>(mail_, {.limit = kListedMax}));
  if (stamp != Stamp()) co_return base::Result<>();  // That change of the table causes another call.
  rows_ = std::move(rows);
  read_stamp_ = stamp;
  SetConfigured(configured_);
  co_return base::Result<>();
}

async::Task<base::Result<>> ManagedDomains::Follow() {
  base::Result<> read = co_await Read();
  const std::uint64_t stamp = Stamp();
  if (stamp == followed_stamp_) co_return read;
  co_await on_change_();
  if (read_stamp_ == stamp) followed_stamp_ = stamp;
  co_return read;
}

std::uint64_t ManagedDomains::Stamp() const {
  using accounts::DomainStamp;
  return accounts::FindRow<DomainStamp>(mail_->site_table(), DomainStamp::kKey).value_or(DomainStamp()).random;
}

}  // namespace node
